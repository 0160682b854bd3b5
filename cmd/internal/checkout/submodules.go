package checkout

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
)

// submodule is a git submodule of the project.
type submodule struct {
	name     string // its path from the top of the repository
	dir      string // absolute path, with symlinks resolved
	recorded string // the commit that git submodule update checks out
}

// listSubmodules returns the submodules of dir's repository that contain, or are inside, one of paths. It runs git only if
// the repository has submodules.
func listSubmodules(ctx context.Context, dir string, paths []string) (found []submodule) {
	top := git.FindTop(dir)
	if _, err := os.Stat(filepath.Join(top, ".gitmodules")); top == "" || err != nil {
		return nil
	}
	resolved := make([]string, len(paths))
	for i, path := range paths {
		resolved[i] = git.Resolve(path)
	}
	index, _ := git.OfProject(ctx, top).Run(ctx, "ls-files", "--stage", "-z") // on error, the list is empty
	for line := range strings.SplitSeq(string(index), "\x00") {
		rest, isSubmodule := strings.CutPrefix(line, "160000 ")
		commit, name, isMerged := strings.Cut(rest, " 0\t")
		if !isSubmodule || !isMerged {
			continue
		}
		if s := (submodule{name: name, dir: filepath.Join(top, name), recorded: commit}); slices.ContainsFunc(resolved, s.overlaps) {
			found = append(found, s)
		}
	}
	return found
}

func (s submodule) overlaps(path string) bool {
	const slash = string(filepath.Separator)
	return strings.HasPrefix(path+slash, s.dir+slash) || strings.HasPrefix(s.dir, path+slash)
}

// ListEmptySubmodules returns the submodules that overlap one of the needed directories but are not checked out.
func ListEmptySubmodules(ctx context.Context, dir string, needed []string) (names []string) {
	for _, s := range listSubmodules(ctx, dir, needed) {
		if entries, _ := os.ReadDir(s.dir); len(entries) == 0 { // a missing directory counts as empty
			names = append(names, s.name)
		}
	}
	return names
}

// NoteSubmodules returns a note for each submodule that the manifest reads from and that is behind the commit recorded in
// the project, as happens after a plain git pull.
func NoteSubmodules(ctx context.Context, manifest string, read []string) (notes model.Problems) {
	for _, s := range listSubmodules(ctx, filepath.Dir(manifest), read) {
		if git.FindTop(s.dir) != s.dir { // not checked out, so git would use the parent repository
			continue
		}
		own := Dir{repository: git.In(s.dir)}
		own.Commit, _ = own.ask(ctx, "rev-parse", "--verify", "--quiet", "HEAD") // if Commit is empty, Has returns Maybe
		if own.Commit == s.recorded || !own.lacks(ctx, s.recorded) {
			continue
		}
		notes = append(notes, model.Problem{
			File: manifest, Note: true, IsAlert: s.mayDiffer(ctx, read),
			Message:    fmt.Sprintf("the submodule %s is at %.7s and lacks the commit %.7s that the project records, so an apply may revert newer work", s.name, own.Commit, s.recorded),
			Suggestion: "run git submodule update",
		})
	}
	return notes
}

// lacks reports whether commit is definitely not an ancestor of HEAD.
func (c *Dir) lacks(ctx context.Context, commit string) bool {
	if isShallow, _ := c.ask(ctx, "rev-parse", "--is-shallow-repository"); isShallow == "true" { // the commit may be in the history that was cut off
		_, err := c.ask(ctx, "merge-base", "--is-ancestor", "HEAD", commit)
		return err == nil
	}
	return c.Has(ctx, commit) == model.No
}

// mayDiffer reports whether git submodule update may change the folder of a file that was read.
// It compares folders, because a role reads some of its files only during the apply.
func (s submodule) mayDiffer(ctx context.Context, read []string) bool {
	args := []string{"--literal-pathspecs", "diff-tree", "-r", "--quiet", "HEAD", s.recorded, "--"}
	for _, path := range read {
		if path = git.Resolve(path); s.overlaps(path) {
			args = append(args, filepath.Dir(path))
		}
	}
	_, err := git.In(s.dir).Run(ctx, args...) // also fails if the commit is missing or a path is outside the submodule
	return err != nil
}
