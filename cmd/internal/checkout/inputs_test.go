package checkout_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

func TestWhichSumsOfInputsChange(t *testing.T) {
	const (
		commit = "; git add -A; git -c user.name=a -c user.email=a@example.org commit -qm a"
		setup  = "git init -q; mkdir src deploy; echo '*.o' >.gitignore; touch src/a.c src/.hidden 'src/[id].c' deploy/x; ln -s src link"
		module = "git init -q lib; (cd lib; touch a.c" + commit + ")"
	)
	for _, c := range []struct{ name, pattern, edit, want string }{
		{"a commit", "src/**", "echo 1 >src/a.c" + commit, "tracked"},
		{"an edit", "src/a.c", "echo 1 >src/a.c", "tracked"},
		{"a deletion", "src/*.c", "rm src/a.c", "tracked"},
		{"a rename", "**/*.c", "mv src/a.c src/b.c" + commit, "tracked"},
		{"the first match", "db/*.sql", "mkdir db; touch db/1.sql" + commit, "tracked"},
		{"a new time", "src/**", "touch -t 200001010000 src/a.c", ""},
		{"an untracked file", "src/**", "touch 'src/new \"a\"\nb'", ""},
		{"an ignored file", "src/**", "touch src/a.o", ""},
		{"another file", "src/*.c", "touch src/README src.c" + commit, ""},
		{"a hidden file", "src/**", "echo 1 >src/.hidden" + commit, "unlisted"},
		{"an uncommitted edit of a hidden file", "src/**", "echo 1 >src/.hidden", "unlisted"},
		{"an untracked hidden file", "src/**", "touch src/.new", ""},
		{"a hidden file beside another pattern", "src/*", "echo 1 >src/.hidden" + commit, ""},
		{"an execute bit", "src/**", "chmod +x src/a.c" + commit, "unlisted"},
		{"an uncommitted execute bit", "src/a.c", "chmod +x src/a.c", "unlisted"},
		{"a hidden file that the pattern names", "src/**/.*", "echo 1 >src/.hidden" + commit, "tracked"},
		{"a name that looks like a pattern", "src/[id].c", "echo 1 >'src/[id].c'" + commit, "tracked"},
		{"a hidden file in a directory", "src", "echo 1 >src/.hidden" + commit, "tracked"},
		{"a file beside a directory", "src", "touch src.c" + commit, ""},
		{"a directory that looks like a pattern", "app/[slug]", "mkdir -p 'app/[slug]'; touch 'app/[slug]/page'" + commit, "tracked"},
		{"a file behind a symlink", "link/*.c", "echo 1 >src/a.c" + commit, "tracked"},
		{"a file in a submodule", "lib/a.c", module + commit, "tracked"},
		{"a pattern that enters a submodule", "**/*.c", module + commit, "tracked"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			top := t.TempDir()
			reads := []model.ReadPath{{Path: filepath.Join(top, c.pattern), By: model.ByInputs}}
			m := &model.Manifest{
				Dir: filepath.Join(top, "deploy"), Resources: []model.Resource{{Objects: model.Objects{Reads: reads}}},
			}
			sumAfter := func(script string) checkout.InputSums {
				cmd := exec.Command("sh", "-ec", script)
				cmd.Dir = top
				out, err := cmd.CombinedOutput()
				sums, ok := checkout.SumInputs(t.Context(), m, m.Dir).Inputs["../"+c.pattern]
				if err != nil || !ok {
					t.Fatalf("no sums: %v: %s", err, out)
				}
				return sums
			}
			before := sumAfter(setup + commit)
			after := sumAfter(c.edit)
			for name, differs := range map[string]bool{
				"tracked": before.Tracked != after.Tracked, "unlisted": before.Unlisted != after.Unlisted,
			} {
				if differs != strings.Contains(c.want, name) {
					t.Errorf("the sum %q differs: %v", name, differs)
				}
			}
		})
	}
}
