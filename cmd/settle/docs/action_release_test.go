//go:build unix

package docs

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/executable"
)

// releasedProgram stands in for the settle of a release.
const releasedProgram = "#!/bin/sh\necho released settle: $*\n"

// serveRelease serves a release 1.2.3 for this machine on the loopback interface. It
// returns its address and the checksum of the archive. sums changes SHA256SUMS.
func serveRelease(t *testing.T, sums func(string) string) (address, checksum string) {
	t.Helper()
	name := fmt.Sprintf("settle_1.2.3_%s_%s", runtime.GOOS, runtime.GOARCH)
	var archive bytes.Buffer
	z := gzip.NewWriter(&archive)
	w := tar.NewWriter(z)
	for _, err := range []error{
		w.WriteHeader(&tar.Header{Name: name + "/bin/settle", Mode: 0o755, Size: int64(len(releasedProgram))}),
		func() error { _, err := w.Write([]byte(releasedProgram)); return err }(), w.Close(), z.Close(),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	checksum = fmt.Sprintf("%x", sha256.Sum256(archive.Bytes()))
	files := map[string]string{
		"/v1.2.3/" + name + ".tar.gz": archive.String(),
		"/v1.2.3/SHA256SUMS":          sums(checksum + "  " + name + ".tar.gz\n"),
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := files[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		_, _ = w.Write([]byte(text)) // a client that went away fails the test by itself
	}))
	t.Cleanup(server.Close)
	return server.URL, checksum
}

// withoutSettle returns directories for PATH that hold the programs that the action
// needs, and no settle.
func withoutSettle(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"bash", "sh", "curl", "uname", "mktemp", "rm", "awk", "sha256sum", "shasum", "tar", "gzip", "mkdir", "chmod", "mv", "cat"} {
		path, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(path, filepath.Join(dir, name))
		}
		if err != nil && name != "sha256sum" && name != "shasum" {
			t.Skipf("the action needs %s: %v", name, err)
		}
	}
	return dir
}

// The action uses the settle of a release only after comparing its checksum, and
// builds settle where there is no release.
func TestActionGetsSettle(t *testing.T) {
	same := func(text string) string { return text }
	for _, tt := range []struct {
		name         string
		version, ref string
		checksum     func(right string) string
		sums         func(string) string
		settleInPath bool
		failure      string // what the log has in it
		local, built bool   // the settle in PATH, or a built one, is used
	}{
		{name: "a version", version: "1.2.3"},
		{name: "a version with v, over the settle in PATH", version: "v1.2.3", settleInPath: true},
		{name: "the version of the action", ref: "v1.2.3"},
		{name: "a version with its checksum", version: "1.2.3", checksum: same, sums: func(string) string { return "" }},
		{name: "a wrong checksum", version: "1.2.3", checksum: func(string) string { return strings.Repeat("0", 64) }, failure: "has the checksum"},
		{name: "a checksum with a prefix, in upper case", version: "1.2.3", checksum: func(sum string) string { return "sha256:" + strings.ToUpper(sum) }},
		{name: "a checksum without digits", version: "1.2.3", checksum: func(string) string { return "sha256:" }, failure: "not a SHA-256"},
		{name: "a checksum, over the settle in PATH", ref: "v1.2.3", checksum: same, settleInPath: true},
		{name: "a checksum and a tag without a release", ref: "v1.2.4", checksum: same, failure: "there is no release 1.2.4"},
		{name: "a checksum and a branch", ref: "main", checksum: same, failure: "checksum needs a release"},
		{name: "a checksum and source", version: "source", checksum: same, failure: "checksum needs a release"},
		{name: "a wrong SHA256SUMS", version: "1.2.3", sums: func(text string) string { return "0" + text[1:] }, failure: "has the checksum"},
		{name: "a SHA256SUMS without the archive", version: "1.2.3", sums: func(string) string { return "abc  other\n" }, failure: "does not name"},
		{name: "a version without a release", version: "1.2.4", failure: "there is no release 1.2.4"},
		{name: "a version that is none", version: "main", failure: `version "main" is neither`},
		{name: "the settle in PATH", ref: "v1.2.3", settleInPath: true, local: true},
		{name: "a tag without a release", ref: "v1.2.4", built: true},
		{name: "a branch", ref: "main", built: true},
		{name: "source, when told to", version: "source", ref: "v1.2.3", settleInPath: true, built: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.sums == nil {
				tt.sums = same
			}
			address, checksum := serveRelease(t, tt.sums)
			values := map[string]string{"inputs.version": tt.version, "github.action_ref": tt.ref}
			if tt.checksum != nil {
				values["inputs.checksum"] = tt.checksum(checksum)
			}
			step := actionStep(t, "get", values)
			step.Env = append(step.Env, "SETTLE_RELEASES="+address)
			if !tt.settleInPath {
				step.Env = append(step.Env, "PATH="+withoutSettle(t))
			}
			log, err := step.CombinedOutput()
			if (err != nil) != (tt.failure != "") || !strings.Contains(string(log), tt.failure) {
				t.Fatalf("%v, want %q in\n%s", err, tt.failure, log)
			}
			if tt.failure != "" {
				return
			}
			want := "from=release\n"
			switch {
			case tt.local:
				want = "from=path\n"
			case tt.built:
				want = "from=source\n"
			default:
				dir := strings.TrimSpace(readFile(t, step.Dir, "github-path"))
				if out, err := exec.Command(filepath.Join(dir, "settle"), "plan").Output(); string(out) != "released settle: plan\n" {
					t.Errorf("the settle of later steps prints %q, %v", out, err)
				}
			}
			if got := readFile(t, step.Dir, "github-output"); got != want {
				t.Errorf("the output is %q, want %q", got, want)
			}
		})
	}
}

// The page of a release gets the section of its version, and a release without a
// section is not made.
func TestReleaseNotesAreTheSectionOfTheVersion(t *testing.T) {
	script, err := os.ReadFile(filepath.Join(top, ".packaging", "notes"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	put := func(name, text string) {
		if err := executable.Write(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, ".packaging"), 0o755); err != nil {
		t.Fatal(err)
	}
	put(".packaging/notes", string(script))
	put("CHANGELOG.md", "# Changelog\n\n## Unreleased\n\n- new\n\n## 1.2.3 (2026-12-01)\n\n### Added\n\n- a thing\n\n## 1.2.2\n\n## 1.2.1\n\n- old\n"+
		"\n## 0.10.0\n\n- ten\n\n## 0.1.0\n\n- one\n")
	for version, want := range map[string]string{
		"v1.2.3": "### Added\n\n- a thing\n", "1.2.1": "- old\n", "1.2.2": "", "1.2": "", "0.10.0": "- ten\n", "0.1.0": "- one\n", "0.1": "",
	} {
		got, err := exec.Command(filepath.Join(dir, ".packaging", "notes"), version).Output()
		if string(got) != want || (err == nil) != (want != "") {
			t.Errorf("notes %s prints %q, %v; want %q", version, got, err, want)
		}
	}
	if out, err := exec.Command("sh", "-c", `"$0" "$(settle version | cut -d' ' -f2)"`, filepath.Join(top, ".packaging", "notes")).CombinedOutput(); err != nil {
		t.Errorf("the changelog: %v\n%s", err, out)
	}
}
