package site

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

func TestOnlyTrackedDotFilesAreSent(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	dir := t.TempDir()
	setup := exec.CommandContext(t.Context(), "sh", "-ec", `
		mkdir -p site/.github/workflows site/.aws site/logs site/nested
		git init -q && cd site && git init -q nested
		touch .tracked .env .github/workflows/a .github/.token .aws/key logs/.keep nested/.tracked nested/.env
		git add .tracked .github/workflows && git -C nested add .tracked`)
	setup.Dir, setup.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	noInventory := func(string, bool) ([]string, bool) { return nil, false }
	s, err := Open(t.Context(), filepath.Join(dir, "site"), Options{ReadInventory: noInventory})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{".aws", ".env", ".github/.token", "logs/.keep", "nested/.env"}
	if got := s.Held(Hidden); !slices.Equal(got, want) {
		t.Errorf("withheld %q, want %q", got, want)
	}
}
