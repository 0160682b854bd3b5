package model

import "testing"

func TestPastReasonDescribesTheStateBeforeAChange(t *testing.T) {
	for _, row := range []struct{ resourceType, reason, want string }{
		{"file", "missing (changed outside)", "was missing (changed outside)"},
		{"file", "a: missing; b: content differs, mode 0600 → 0644", "a: was missing; b: content differed, mode 0600 → 0644"},
		{"file", "a file is there", "a file was there"},
		{"exec", "creates /what is missing/a is missing", "creates /what is missing/a was missing"},
		{"exec", "creates /a, /b are missing", "creates /a, /b were missing"},
		{"exec", "did not succeed in run 1: it runs again; `settle forget exec#a` keeps it as it is", "did not succeed in run 1"},
		{"exec", "refreshed by exec#it differs", "refreshed by exec#it differs"},
		{"service", "not enabled, inactive", "before: not enabled, inactive"},
		{"service", "is active (running)", "before: active (running)"},
		{"service", "", ""},
		{"package", "nano is not installed", "nano is not installed"}, // the state after the change
	} {
		if got := PastReason(row.resourceType, row.reason); got != row.want {
			t.Errorf("%s %q: got %q, want %q", row.resourceType, row.reason, got, row.want)
		}
	}
}
