package checkout_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

func TestWhenTheSumOfAScriptChanges(t *testing.T) {
	const commit = "; git add -A; git -c user.name=a -c user.email=a@example.org commit -qm a"
	for _, c := range []struct{ name, script, edit, want string }{
		{"a commit", "deploy.sh", "echo 1 >deploy.sh" + commit, "differs"},
		{"an uncommitted edit", "deploy.sh", "echo 1 >deploy.sh", "differs"},
		{"an execute bit", "deploy.sh", "chmod +x deploy.sh", "differs"},
		{"the target of a symlink", "link", "echo 1 >deploy.sh", "differs"},
		{"another file", "deploy.sh", "touch README" + commit, "same"},
		{"an untracked script", "new.sh", "touch new.sh", "none"},
		{"a directory", "bin", "echo 1 >bin/a", "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			top := t.TempDir()
			list := func() []string { return []string{filepath.Join(top, c.script)} }
			m := &model.Manifest{Dir: top, Resources: []model.Resource{{Hooks: model.Hooks{ListScripts: list}}}}
			sumAfter := func(script string) string {
				cmd := exec.Command("sh", "-ec", script)
				cmd.Dir = top
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
				return checkout.SumInputs(t.Context(), m, top).Scripts[c.script]
			}
			before := sumAfter("git init -q; mkdir bin; touch deploy.sh bin/a; ln -s deploy.sh link" + commit)
			got := "differs"
			switch sumAfter(c.edit) {
			case "":
				got = "none"
			case before:
				got = "same"
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
