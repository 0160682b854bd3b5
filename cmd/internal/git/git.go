// Package git runs the user's git. It is the only place in settle's Go code that does so.
//
// git points its hooks to their repository with GIT_DIR and other variables, and settle may be started
// by a hook. With GIT_DIR alone, git takes any directory for the top of the work tree, and so misses the
// .gitignore files above it. A [Repository] says which of these variables git gets.
package git

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// Repository is a repository, together with the directory in which git runs.
type Repository struct {
	dir      string
	location []string // the variables that lead git to the repository; without them it searches upwards from dir
}

// In returns the repository that a directory lies in, whatever the environment says.
func In(dir string) Repository { return Repository{dir: dir} }

// Bare returns the repository in gitDir. Relative paths in git's arguments start at dir.
func Bare(dir, gitDir string) Repository {
	return Repository{dir: dir, location: []string{"GIT_DIR=" + gitDir}}
}

// OfProject returns the repository of a directory of the project: the checkout that tracks the directory.
// The environment decides if there is no such checkout, or if GIT_WORK_TREE is the nearest work tree.
func OfProject(ctx context.Context, dir string) Repository {
	inherited := slices.DeleteFunc(os.Environ(), func(pair string) bool { return !isLocation(pair) })
	around, named := In(dir), Repository{dir: dir, location: inherited}
	switch {
	case len(inherited) == 0:
		return around
	case isInNamedWorkTree(dir):
		return Repository{dir: dir, location: makeAbsolute(inherited)}
	case around.tracksFiles(ctx):
		return around
	}
	if gitDir := named.findGitDir(ctx); gitDir == "" || gitDir == around.findGitDir(ctx) { // the environment has no other repository
		return around
	}
	return named
}

// tracksFiles reports whether the index has a file below the directory in which git runs.
func (r Repository) tracksFiles(ctx context.Context) bool {
	out, _ := r.Run(ctx, "ls-files") // outside of a checkout it prints nothing
	return len(out) > 0
}

// findGitDir returns the absolute path of the repository, or "" if git finds none.
func (r Repository) findGitDir(ctx context.Context) string {
	out, _ := r.Run(ctx, "rev-parse", "--absolute-git-dir") // after an error it has printed nothing
	return strings.TrimSpace(string(out))
}

var locationVariable = model.Pattern(`^GIT_(DIR|WORK_TREE|INDEX_FILE|OBJECT_DIRECTORY|COMMON_DIR)=`)

func isLocation(pair string) bool {
	return strings.HasPrefix(pair, "GIT_") && locationVariable().MatchString(pair)
}

// makeAbsolute keeps paths valid in another directory. A hook of a bare repository gets GIT_DIR=. from git.
func makeAbsolute(pairs []string) (absolute []string) {
	for _, pair := range pairs {
		name, path, _ := strings.Cut(pair, "=")
		absolute = append(absolute, name+"="+Resolve(path))
	}
	return absolute
}

// Run returns the output of git. If git has started and failed, the error is a [*Failure].
func (r Repository) Run(ctx context.Context, args ...string) ([]byte, error) {
	return r.RunWithInput(ctx, "", args...)
}

// RunWithInput is Run with a text on git's standard input.
func (r Repository) RunWithInput(ctx context.Context, input string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", r.dir}, args...)...)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), isLocation), r.location...)
	cmd.Stdin = strings.NewReader(input)
	cmd.WaitDelay = time.Second // a shared ssh connection keeps the pipes open
	out, err := cmd.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		return out, &Failure{failed}
	}
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return nil, errors.New("git is not installed")
	case errors.Is(err, exec.ErrWaitDelay):
		return out, nil
	}
	return out, err
}

// Failure is an exit code of git other than 0.
type Failure struct{ exit *exec.ExitError }

// Error returns the first paragraph of git's message, in one line.
func (f *Failure) Error() string {
	paragraph, _, _ := strings.Cut(strings.TrimSpace(string(f.exit.Stderr)), "\n\n")
	return cmp.Or(strings.NewReplacer("fatal: ", "", "\r", "", "\n", "; ").Replace(paragraph), f.exit.Error())
}
