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

// submodule is a repository inside that of the project.
type submodule struct {
	name     string // its path from the top of the repository
	dir      string // absolute, without links
	recorded string // the commit that git submodule update checks out
}

// listSubmodules returns the submodules of the repository around a directory that lie above or below
// one of some paths. It starts git only if the repository has submodules.
func listSubmodules(ctx context.Context, dir string, paths []string) (found []submodule) {
	top := git.FindTop(dir)
	if _, err := os.Stat(filepath.Join(top, ".gitmodules")); top == "" || err != nil {
		return nil
	}
	resolved := make([]string, len(paths))
	for i, path := range paths {
		resolved[i] = git.Resolve(path)
	}
	index, _ := git.OfProject(ctx, top).Run(ctx, "ls-files", "--stage", "-z") // without git nothing is known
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

// ListEmptySubmodules returns the submodules that are not checked out, and that some directories of the project in dir need.
func ListEmptySubmodules(ctx context.Context, dir string, needed []string) (names []string) {
	for _, s := range listSubmodules(ctx, dir, needed) {
		if entries, _ := os.ReadDir(s.dir); len(entries) == 0 { // a missing directory needs the same command
			names = append(names, s.name)
		}
	}
	return names
}

// NoteSubmodules returns a note for each submodule that a manifest reads from, and that lacks the commit
// that the project records. A plain git pull leaves a submodule like that.
func NoteSubmodules(ctx context.Context, manifest string, read []string) (notes model.Problems) {
	for _, s := range listSubmodules(ctx, filepath.Dir(manifest), read) {
		if git.FindTop(s.dir) != s.dir { // git would answer for the project
			continue
		}
		own := Dir{repository: git.In(s.dir)}
		own.Commit, _ = own.ask(ctx, "rev-parse", "--verify", "--quiet", "HEAD") // without a commit, Has says maybe
		if own.Commit == s.recorded || !own.lacks(ctx, s.recorded) {
			continue
		}
		notes = append(notes, model.Problem{Pos: model.Pos{File: manifest}, Note: true, IsAlert: s.mayDiffer(ctx, read), Advice: model.Advice{
			Message:    fmt.Sprintf("the submodule %s is at %.7s and lacks the commit %.7s that the project records, so an apply may revert newer work", s.name, own.Commit, s.recorded),
			Suggestion: "run git submodule update",
		}})
	}
	return notes
}

// lacks reports whether the checkout is known not to descend from a commit.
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
	_, err := git.In(s.dir).Run(ctx, args...) // it also fails without the commit, and for a folder above the submodule
	return err != nil
}
