package source

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

// Two commands that read the same last version sign the same next one.
func TestAVersionIsPublishedOnce(t *testing.T) {
	t.Parallel()
	target := Target(t.TempDir())
	r := &release.Release{Schema: release.Schema, Fleet: "demo", Name: "web", Version: 4, Size: 1, Expires: time.Now()}
	for i, want := range []error{nil, ErrPublished} {
		r.Digest = "sha256:" + strings.Repeat(string(rune('a'+i)), 64)
		if err := target.PutRelease(t.Context(), r, &release.Signed{Text: string(r.Encode())}, []byte("x")); !errors.Is(err, want) {
			t.Errorf("command %d: %v, want %v", i+1, err, want)
		}
	}
	if last, err := target.Last(t.Context(), "web"); err != nil || !strings.Contains(last.Text, "sha256:a") {
		t.Errorf("the last release is %v, %v", last, err)
	}
}
