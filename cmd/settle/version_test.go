package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// A build in a checkout says what commit it is of, without being told.
func TestABuildSaysWhatItIsOf(t *testing.T) {
	tier.RequireLong(t, "it compiles the program with the flags of a release")
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Parallel()
	tree := t.TempDir()
	for _, dir := range []string{"cmd", "manifests", "model", "providers", "resources"} {
		if err := os.CopyFS(filepath.Join(tree, dir), os.DirFS(filepath.Join(top, dir))); err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(top, file))
		if err == nil {
			err = os.WriteFile(filepath.Join(tree, file), text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	do := func(words ...string) string {
		t.Helper()
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir = tree
		cmd.Env = append(os.Environ(), "GOFLAGS=-trimpath -buildvcs=true", "CGO_ENABLED=0", "GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_DATE=2026-01-02T03:04:05Z", "GIT_COMMITTER_DATE=2026-01-02T03:04:05Z",
			"GIT_AUTHOR_NAME=x", "GIT_AUTHOR_EMAIL=x", "GIT_COMMITTER_NAME=x", "GIT_COMMITTER_EMAIL=x")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%q: %v\n%s", words, err, out)
		}
		return string(out)
	}
	do("git", "init", "-q")
	do("git", "add", ".")
	do("git", "commit", "-q", "-m", "x")
	commit := strings.TrimSpace(do("git", "rev-parse", "HEAD"))
	program := filepath.Join(t.TempDir(), "settle")
	do("go", "build", "-ldflags", "-s -X main.version=9.8.7", "-o", program, "./cmd/settle")
	var b buildInfo
	if err := json.Unmarshal([]byte(do(program, "version", "--json")), &b); err != nil {
		t.Fatal(err)
	}
	if b.Version != "9.8.7" || b.Commit != commit || b.Date != "2026-01-02T03:04:05Z" {
		t.Errorf("a release is %+v, want commit %s", b, commit)
	}
	if page := do(program, "man"); !strings.HasPrefix(page, `.TH SETTLE 1 "2026-01-02" "settle 9.8.7"`) {
		t.Errorf("its manual begins with %.60q", page)
	}
}
