//go:build linux

package crash

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/tier"
)

const archiveFiles = 120 // of each release

var archiveKills = flag.Int("archive-kills", tier.Choose(2, 12),
	"how often TestKilledArchiveIsFinishedByTheNextRun kills settle")

// releases serves archives by version, slowly enough to be killed in between.
type releases struct {
	*testing.T
	server *httptest.Server
	dir    string
}

// pack returns the archive of a version. Every file says which version it is of.
func (r *releases) pack(version int) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	archive := tar.NewWriter(w)
	for i := range archiveFiles {
		content := fmt.Sprintf("version %d\n", version) + strings.Repeat(fmt.Sprint(i), 2000)
		header := tar.Header{Name: fmt.Sprintf("top/d%d/f%d", i%7, i), Mode: 0o644, Size: int64(len(content))}
		if err := archive.WriteHeader(&header); err != nil {
			r.Fatal(err)
		}
		if _, err := archive.Write([]byte(content)); err != nil {
			r.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		r.Fatal(err)
	}
	if err := w.Close(); err != nil {
		r.Fatal(err)
	}
	return b.Bytes()
}

// write writes the manifest that declares a version, in both ways of unpacking.
func (r *releases) write(version int) {
	r.Helper()
	url := fmt.Sprintf("%s/%d.tar.gz", r.server.URL, version)
	common := fmt.Sprintf("url: %s, checksum: %x, strip: 1", url, sha256.Sum256(r.pack(version)))
	text := fmt.Sprintf(`
name: archives
parallel: 2
resources:
  - archive:
      - exchanged: {%s, extract_parent: exchanged, purge: true}
      - merged: {%s, extract_parent: merged, path: kept.tar.gz, creates: merged/d0/f0}
`, common, common)
	if err := os.WriteFile(filepath.Join(r.dir, "settle.yaml"), []byte(text), 0o600); err != nil {
		r.Fatal(err)
	}
}

func (r *releases) apply() *exec.Cmd {
	cmd := exec.Command("settle", "apply", "--state-dir", filepath.Join(r.dir, "state"), "settle.yaml")
	cmd.Dir = r.dir
	return cmd
}

// versions returns how many files of a directory are of each version.
func (r *releases) versions(name string) map[string]int {
	r.Helper()
	found := map[string]int{}
	files, err := filepath.Glob(filepath.Join(r.dir, name, "d*", "f*"))
	if err != nil {
		r.Fatal(err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			r.Fatal(err)
		}
		first, _, _ := strings.Cut(string(text), "\n")
		found[first]++
	}
	return found
}

// TestKilledArchiveIsFinishedByTheNextRun kills settle while it downloads, unpacks,
// exchanges and merges. A reader never meets half of an exchanged tree, and one more
// run ends in the declared state.
func TestKilledArchiveIsFinishedByTheNextRun(t *testing.T) {
	t.Parallel()
	r := &releases{T: t, dir: t.TempDir()}
	archives := [][]byte{r.pack(0), r.pack(1)}
	r.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		content := archives[0]
		if request.URL.Path == "/1.tar.gz" {
			content = archives[1]
		}
		for len(content) > 0 { // in pieces, so that some are there when settle is killed
			n := min(len(content), 4<<10)
			if _, err := w.Write(content[:n]); err != nil {
				return // it was killed
			}
			_ = http.NewResponseController(w).Flush() // the next write tells
			content = content[n:]
		}
	}))
	defer r.server.Close()
	r.write(0)
	begin := time.Now()
	if out, err := r.apply().CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	whole := time.Since(begin)
	random := rand.New(rand.NewPCG(21, 5))
	for round, kills := 1, 0; kills < *archiveKills && !t.Failed(); round++ {
		version := round % 2
		r.write(version)
		r.killWithin(whole, random, &kills)
		if found := r.versions("exchanged"); len(found) != 1 {
			t.Errorf("round %d: half a tree: %v", round, found)
		}
		if out, err := r.apply().CombinedOutput(); err != nil {
			t.Errorf("round %d: %v\n%s", round, err, out)
		}
		for _, name := range []string{"exchanged", "merged"} {
			if found := r.versions(name); len(found) != 1 || found[fmt.Sprint("version ", version)] != archiveFiles {
				t.Errorf("round %d: %s has %v, not all of version %d", round, name, found, version)
			}
		}
		if left, _ := filepath.Glob(filepath.Join(r.dir, ".*")); len(left) > 0 { // the pattern is ours
			t.Errorf("round %d: left: %q", round, left)
		}
	}
}

// killWithin starts an apply and kills it at a random instant of its usual time.
func (r *releases) killWithin(whole time.Duration, random *rand.Rand, kills *int) {
	r.Helper()
	cmd := r.apply()
	if err := cmd.Start(); err != nil {
		r.Fatal(err)
	}
	timer := time.AfterFunc(time.Duration(random.Int64N(int64(whole))), func() { _ = cmd.Process.Kill() }) // it may be over
	defer timer.Stop()
	if cmd.Wait() != nil {
		*kills++
	}
}
