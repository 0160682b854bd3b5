package state

import "testing"

func TestPlansOfOldVersionsAreRefused(t *testing.T) {
	for version, want := range map[string]bool{
		"0.2.0": true, "0.10.1": true, "0.11.0": true, "v0.11.0-rc1": true,
		"0.12.0": false, "0.12.0-dev": false, "0.100.0": false, "1.0.0": false, "10.1.0": false,
	} {
		if got := CheckPlanVersion("plan.json", version) != nil; got != want {
			t.Errorf("%q: got %t", version, got)
		}
	}
}
