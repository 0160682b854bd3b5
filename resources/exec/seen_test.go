package exec

import (
	"strconv"
	"strings"
	"testing"
)

func TestSeenVersionsKeepOnlyTheLatest(t *testing.T) {
	key, version := []byte("key"), []string{"make"}
	var seen seenVersions
	for n := range maxSeen + 1 {
		seen, _ = seen.add(key, []string{"/job/" + strconv.Itoa(n)}, version)
	}
	if got := len(strings.Fields(string(seen))); got != maxSeen {
		t.Errorf("got %d entries, want %d", got, maxSeen)
	}
	for subject, want := range map[string]bool{"/job/0": false, "/job/1": true} {
		if _, isEdit := seen.add(key, []string{subject}, []string{"make all"}); isEdit != want {
			t.Errorf("%s: isEdit is %t, want %t", subject, isEdit, want)
		}
	}
}
