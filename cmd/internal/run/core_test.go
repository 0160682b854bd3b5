package run_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/testdata/executable"
	"github.com/settle-cm/settle/testdata/tier"
)

// optional matches the import paths of the folders that a reader of the core can skip.
var optional = regexp.MustCompile(`(?m)^github.com/settle-cm/settle/(.*/servers|cmd/internal/(undo|ansible)|manifests/catalogue|cmd/settle-fleet)(/.*)?$`)

func TestTheCoreImportsNoOptionalFolder(t *testing.T) {
	t.Parallel()
	listed, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".", "./testdata/core").Output()
	if err != nil || !strings.Contains(string(listed), "/settle/resources/exec\n") {
		t.Fatalf("go list: %v\n%s", err, listed)
	}
	for _, name := range optional.FindAllString(string(listed), -1) {
		t.Errorf("the core imports %s: pass it in through run.Supervisor or typetable.Shipped", name)
	}
}

func TestTheCoreAppliesTheManifestOfTheREADME(t *testing.T) {
	tier.SkipIfShort(t)
	t.Parallel()
	readme, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, manifest, _ := strings.Cut(string(readme), "<!-- file: settle.yaml -->\n```yaml\n")
	manifest, _, _ = strings.Cut(manifest, "```")
	dir := t.TempDir()
	if err := executable.Build(dir, "cmd/internal/run/testdata/core"); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		extra, want string
		code        int
	}{
		{want: "2 changed, 0 unchanged"},
		{want: "0 changed, 2 unchanged"},
		{extra: "checks: {up: 'false'}\n", code: int(exit.Usage)},
	} {
		if err := os.WriteFile(filepath.Join(dir, "settle.yaml"), []byte(manifest+step.extra), 0o600); err != nil {
			t.Fatal(err)
		}
		core := exec.CommandContext(t.Context(), "./core")
		core.Dir, core.Env = dir, []string{"PATH=/usr/bin:/bin", "HOME=" + dir}
		out, err := core.CombinedOutput()
		if _, hasExited := errors.AsType[*exec.ExitError](err); err != nil && !hasExited {
			t.Fatal(err)
		}
		if code := core.ProcessState.ExitCode(); code != step.code || !strings.Contains(string(out), step.want) {
			t.Fatalf("exit %d, want %d and %q:\n%s", code, step.code, step.want, out)
		}
	}
	if page, err := os.ReadFile(filepath.Join(dir, "index.html")); string(page) != "Hello\n" {
		t.Errorf("the build has written %q: %v", page, err)
	}
}
