//go:build unix

package file_test

import (
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A query is a part of the URL, unless it has a secret, a token or a signature.
func TestNewURLWithTheOldChecksumIsDownloadedOnce(t *testing.T) {
	s, r := newFileServer(t), newRemembered(t)
	step := func(path string, act engine.Act, status model.Status, reason string, requests int32) {
		t.Helper()
		o := r.walk(strings.Replace(s.source("one"), "/x?", path+"?", 1), act)
		if n := s.requests.Swap(0); o.Status != status || !strings.Contains(o.Reason, reason) || n != requests {
			t.Errorf("%s: %v after %d requests: %s", path, o.Status, n, o.Reason)
		}
	}
	step("/v1", engine.Apply, model.Changed, "missing", 1)
	step("/mirror", engine.Preview, model.MayRun, "the url changed and the checksum did not", 0)
	step("/mirror", engine.Apply, model.Stable, "the same content", 1)
	step("/mirror", engine.Apply, model.Stable, "as declared", 0)
	s.text.Store("two")
	for range 2 {
		step("/v2", engine.Apply, model.Failed, "for another version, set its checksum too", 1)
	}
	step("/mirror", engine.Apply, model.Stable, "as declared", 0)

	// With its own checksum, a new version that is in place already needs no download.
	if err := os.WriteFile(r.path("path"), []byte("two"), 0o600); err != nil {
		t.Fatal(err)
	}
	if o := r.walk(s.source("two"), engine.Apply); o.Status != model.Stable || s.requests.Load() > 0 {
		t.Errorf("%v after %d requests: %s", o.Status, s.requests.Load(), o.Reason)
	}
}
