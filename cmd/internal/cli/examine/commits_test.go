package examine

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

func TestHowFarAHostIsBehind(t *testing.T) {
	project := t.TempDir()
	git := func(args ...string) string {
		cmd := exec.Command("git", append([]string{"-c", "user.name=ana", "-c", "user.email=ana@example.org"}, args...)...)
		cmd.Dir = project
		cmd.Env = []string{"GIT_CONFIG_NOSYSTEM=1"}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("git %s: %v: %s", args[0], err, out)
		}
		return strings.TrimSpace(string(out))
	}
	if err := os.WriteFile(filepath.Join(project, "settle.yaml"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	git("init")
	git("add", ".")
	git("commit", "-m", "first")
	git("commit", "--allow-empty", "-m", "second")
	other := strings.Repeat("a", 40)
	for _, c := range []struct {
		rule, dir, commit string
		behind            int
		lacks             bool
	}{
		{"the host has the commit of the checkout", project, git("rev-parse", "HEAD"), 0, false},
		{"the checkout is a commit ahead", project, git("rev-parse", "HEAD~"), 1, false},
		{"the host is on a newer commit or on another branch", project, other, 0, true},
		{"the apply has recorded no commit", project, "", 0, false},
		{"the project is not in git", t.TempDir(), other, 0, false},
	} {
		hosts := []health.Status{{Last: &model.RunRecord{Commit: c.commit}}, {}}
		CompareCommits(t.Context(), hosts, c.dir)
		if h := hosts[0]; h.Behind != c.behind || h.LacksCommit != c.lacks {
			t.Errorf("%s: got %d behind, not in the checkout: %t", c.rule, h.Behind, h.LacksCommit)
		}
	}
}
