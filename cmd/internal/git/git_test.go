package git

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// makeRepositories returns a directory with the work trees site and other, the bare repository
// site.git with its export live, and nested.git, whose work tree lies inside other. Each has
// the folder infra, and an .env there that the top ignores.
func makeRepositories(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	dir := Resolve(t.TempDir())
	for _, pair := range os.Environ() { // a hook may have started the test
		if name, _, _ := strings.Cut(pair, "="); isLocation(pair) {
			t.Setenv(name, "")
			_ = os.Unsetenv(name) // Setenv has accepted the name
		}
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	setUp := exec.Command("sh", "-euc", `
		for name in site other; do
			git init -q $name; mkdir $name/infra; echo .env >$name/.gitignore; touch $name/infra/settle.yaml $name/infra/.env
			git -C $name add .; git -C $name -c user.name=a -c user.email=a@example.org commit -qm $name
		done
		git clone -q --bare site site.git; mkdir live; git -C site.git --work-tree=../live checkout -qf; touch live/infra/.env
		cp -r live other/nested; cp -r site/.git nested.git; git --git-dir=nested.git config core.worktree ../other/nested
		mkdir site/new; touch site/new/.env`)
	setUp.Dir = dir
	if out, err := setUp.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

func TestWhichRepositoryAnswers(t *testing.T) {
	top := makeRepositories(t)
	ofProject := func(dir string) Repository { return OfProject(t.Context(), dir) }
	for _, row := range []struct {
		situation, from, environ, dir string
		open                          func(string) Repository
		commit, ignored               string
	}{
		{"no hook", ".", "", "site/infra", ofProject, "site", ".env"},
		{"the hook of a linked work tree sets only GIT_DIR", "site", "GIT_DIR=@/site/.git", "infra", ofProject, "site", ".env"},
		{"the hook is of another repository", "other", "GIT_DIR=@/other/.git GIT_INDEX_FILE=.git/index", "../site/infra", ofProject, "site", ".env"},
		{"the hook of a bare repository sets both", "live", "GIT_DIR=@/site.git GIT_WORK_TREE=@/live", "infra", ofProject, "site", ".env"},
		{"that hook keeps the GIT_DIR=. of git", "site.git", "GIT_DIR=. GIT_WORK_TREE=../live", "../live/infra", ofProject, "site", ".env"},
		{"the project is outside of GIT_WORK_TREE", "live", "GIT_DIR=@/site.git GIT_WORK_TREE=@/live", "../other/infra", ofProject, "other", ".env"},
		{"core.worktree names a work tree inside another one", "other/nested", "GIT_DIR=@/nested.git", "infra", ofProject, "site", ".env"},
		{"the checkout does not track the project yet", "site", "GIT_DIR=@/site/.git", "new", ofProject, "site", ".env"},
		{"nor does GIT_DIR lead anywhere from there", "site.git", "GIT_DIR=.", "../site/new", ofProject, "site", ".env"},
		{"a checkout lies inside GIT_WORK_TREE", ".", "GIT_DIR=@/site.git GIT_WORK_TREE=@", "other/infra", ofProject, "other", ".env"},
		{"GIT_WORK_TREE wins over a checkout that tracks the same files", ".", "GIT_DIR=@/site.git GIT_WORK_TREE=@/other", "other/infra", ofProject, "site", ".env"},
		{"only GIT_DIR knows the repository", "live", "GIT_DIR=@/site.git", ".", ofProject, "site", ""},
		{"a submodule is not the project", ".", "GIT_DIR=@/site.git GIT_WORK_TREE=@/other", "other/infra", In, "other", ".env"},
		{"a fetched repository is not the project", ".", "GIT_DIR=@/other/.git GIT_WORK_TREE=@/other", "other", func(dir string) Repository { return Bare(dir, top+"/site.git") }, "site", ""},
	} {
		t.Run(row.situation, func(t *testing.T) {
			t.Chdir(filepath.Join(top, row.from))
			for pair := range strings.FieldsSeq(row.environ) {
				name, path, _ := strings.Cut(pair, "=")
				t.Setenv(name, strings.Replace(path, "@", top, 1))
			}
			r := row.open(row.dir)
			if commit, err := r.Run(t.Context(), "log", "--format=%s"); strings.TrimSpace(string(commit)) != row.commit {
				t.Errorf("the commit is %q, want %q: %v", commit, row.commit, err)
			}
			if ignored, err := r.Run(t.Context(), "ls-files", "--others", "--ignored", "--exclude-standard"); strings.TrimSpace(string(ignored)) != row.ignored {
				t.Errorf("git ignores %q, want %q: %v", ignored, row.ignored, err)
			}
		})
	}
}

func TestAFailureDiffersFromAMissingGit(t *testing.T) {
	site := In(filepath.Join(makeRepositories(t), "site"))
	t.Setenv("LC_ALL", "C")
	if _, err := site.Run(t.Context(), "cat-file", "-t", "nothing"); !errors.As(err, new(*Failure)) || err.Error() != "Not a valid object name nothing" {
		t.Errorf("a failure is %v", err)
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := site.Run(t.Context(), "version"); err == nil || errors.As(err, new(*Failure)) || err.Error() != "git is not installed" {
		t.Errorf("a missing git is %v", err)
	}
}
