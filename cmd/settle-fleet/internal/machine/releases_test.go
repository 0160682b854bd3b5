package machine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

// Only a source that does not answer may be asked again: every other error is a reason to
// refuse the release, and halts a rollout.
func TestAFetchThatFails(t *testing.T) {
	t.Parallel()
	r := &release.Release{Name: "web", Version: 2, Digest: "sha256:" + strings.Repeat("0", 64), Size: 3}
	for name, c := range map[string]struct {
		fetch       func(w io.Writer) error
		unreachable bool
		says        string
	}{
		"no answer":   {func(io.Writer) error { return errors.New("no answer in time") }, true, "fetch bundle of web@2: the source does not answer: no answer in time"},
		"missing":     {func(io.Writer) error { return fmt.Errorf("read x: %w", bundle.ErrMissing) }, false, "fetch bundle of web@2: read x: it is not there"},
		"too large":   {func(w io.Writer) error { _, err := w.Write([]byte("1234")); return err }, false, "fetch bundle of web@2: it is larger than the signed size"},
		"another one": {func(w io.Writer) error { _, err := w.Write([]byte("123")); return err }, false, "fetch bundle of web@2: its SHA-256 is a665a459"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _, err := Open(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			err = s.TakeUp(t.Context(), Candidate{Release: r, Fetch: func(_ context.Context, w io.Writer) error { return c.fetch(w) }})
			if errors.Is(err, ErrUnreachable) != c.unreachable || !strings.HasPrefix(fmt.Sprint(err), c.says) {
				t.Errorf("says %v", err)
			}
		})
	}
}
