package exec

import "testing"

func TestIsClock(t *testing.T) {
	for text, want := range map[string]bool{
		"date": true, "date -u +%Y%m%d": true, "TZ=UTC date +%s": true, "date -d '+30 days' +%s": true, "date --rfc-3339=seconds": true,
		`echo "build-$(date +%s)"`: true,

		"date -r VERSION": false, `echo "$(git describe)-$(date +%s)"`: false, "date | cat - VERSION": false, "echo v1": false, "dateutil": false,
	} {
		if got := isClock(text); got != want {
			t.Errorf("isClock(%q) = %v", text, got)
		}
	}
}
