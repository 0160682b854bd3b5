package checkout

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// history makes the commit base, and the commits one and two after it. A row tags the commit of the host as host.
const history = `
	commit() { echo "${2:-$1}" >"$1"; git add .; git commit -qm "$1"; }
	go() { git checkout -q --detach "$1"; }
	git init -q
	commit base; git tag base
	commit one; git tag one
	commit two; git tag two; git tag host
`

func TestWhichCheckoutHasTheChangesOfACommit(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	for _, pair := range os.Environ() { // a hook may have started the test
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "GIT_") {
			t.Setenv(name, "")
			_ = os.Unsetenv(name) // Setenv has accepted the name
		}
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		t.Setenv("GIT_"+role+"_NAME", "ana")
		t.Setenv("GIT_"+role+"_EMAIL", "ana@example.net")
	}
	const rebase = "go base; commit other; git cherry-pick one two; "
	for _, c := range []struct {
		name, script string
		want         model.Certainty
	}{
		{"a later commit", "commit three", model.Yes},
		{"a rebase", rebase, model.Yes},
		{"another message", "git commit --amend -m reworded", model.Yes},
		{"other white space, which git does not compare", "go one; commit two '  two'", model.Yes},
		{"not a checkout that is behind", "go one", model.No},
		{"not a copy of only the last commit", "go base; git cherry-pick two", model.No},
		{"not an amended change", "go one; commit two other", model.No},
		{"not a squash", "git reset --soft HEAD~2; git commit -m both", model.No},
		{"not without an empty commit", "git commit --allow-empty -m empty; git tag -f host; go two", model.No},
		{"not without a merge, which may have changes of its own", "go base; git merge --no-ff --no-commit two; commit own; git tag -f host; go two", model.No},
		{"not a clone that never had the commit", rebase + "git branch new; git clone --no-local --no-tags --single-branch -b new . clone", model.No},
		{"a shallow clone cannot tell", rebase + "git clone --no-local --depth 1 . clone", model.Maybe},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			setUp := exec.Command("sh", "-euc", "{"+history+c.script+"\n} >&2; git rev-parse host")
			setUp.Dir = dir
			var log strings.Builder
			setUp.Stderr = &log
			host, err := setUp.Output()
			if err != nil {
				t.Fatalf("%v: %s", err, &log)
			}
			if _, err := os.Stat(dir + "/clone"); err == nil {
				dir += "/clone"
			}
			checkout := Read(t.Context(), dir)
			if got := checkout.HasChanges(t.Context(), strings.TrimSpace(string(host))); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}
