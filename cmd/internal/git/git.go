// Package git runs the git binary; no other Go code in settle does so. It is used by servers/origins, remote/site and checkout.
// Start with [OfProject] and [Repository.Run].
//
// settle may be started by a git hook, and then inherits GIT_DIR and related variables. With only GIT_DIR set, git treats
// the current directory as the top of the work tree, and misses the .gitignore files above it. A [Repository] therefore
// controls which of these variables git receives.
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

// Repository is a git repository and the directory in which to run git.
type Repository struct {
	dir      string
	location []string // GIT_DIR and related variables; if empty, git searches upwards from dir
}

// In returns the repository that contains dir, ignoring GIT_DIR and related variables.
func In(dir string) Repository { return Repository{dir: dir} }

// Bare returns the repository in gitDir. Relative paths in git's arguments start at dir.
func Bare(dir, gitDir string) Repository {
	return Repository{dir: dir, location: []string{"GIT_DIR=" + gitDir}}
}

// OfProject returns the repository for a project directory, normally the checkout that tracks dir. The inherited GIT_DIR
// and related variables are used instead if no checkout tracks dir, or if GIT_WORK_TREE is the nearest work tree.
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
	if gitDir := named.findGitDir(ctx); gitDir == "" || gitDir == around.findGitDir(ctx) { // the environment names no other repository
		return around
	}
	return named
}

// tracksFiles reports whether git tracks any file under r.dir.
func (r Repository) tracksFiles(ctx context.Context) bool {
	out, _ := r.Run(ctx, "ls-files") // prints nothing outside a checkout
	return len(out) > 0
}

// findGitDir returns the absolute path of the repository, or "" if git finds none.
func (r Repository) findGitDir(ctx context.Context) string {
	out, _ := r.Run(ctx, "rev-parse", "--absolute-git-dir") // prints nothing on error
	return strings.TrimSpace(string(out))
}

var locationVariable = model.Pattern(`^GIT_(DIR|WORK_TREE|INDEX_FILE|OBJECT_DIRECTORY|COMMON_DIR)=`)

func isLocation(pair string) bool {
	return strings.HasPrefix(pair, "GIT_") && locationVariable().MatchString(pair)
}

// makeAbsolute makes the paths in NAME=PATH pairs absolute, so that they work from another directory. For example, git sets
// GIT_DIR=. for the hooks of a bare repository.
func makeAbsolute(pairs []string) (absolute []string) {
	for _, pair := range pairs {
		name, path, _ := strings.Cut(pair, "=")
		absolute = append(absolute, name+"="+Resolve(path))
	}
	return absolute
}

// Run runs git and returns its standard output. If git exits with an error, the error is a [*Failure].
func (r Repository) Run(ctx context.Context, args ...string) ([]byte, error) {
	return r.RunWithInput(ctx, "", args...)
}

// RunWithInput is like Run, but passes input on git's standard input.
func (r Repository) RunWithInput(ctx context.Context, input string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", r.dir}, args...)...)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), isLocation), r.location...)
	cmd.Stdin = strings.NewReader(input)
	cmd.WaitDelay = time.Second // an ssh ControlMaster can keep the pipes open after git exits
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

// Failure is the error for a non-zero exit status of git.
type Failure struct{ exit *exec.ExitError }

// Error returns the first paragraph of git's message, in one line.
func (f *Failure) Error() string {
	paragraph, _, _ := strings.Cut(strings.TrimSpace(string(f.exit.Stderr)), "\n\n")
	return cmp.Or(strings.NewReplacer("fatal: ", "", "\r", "", "\n", "; ").Replace(paragraph), f.exit.Error())
}
