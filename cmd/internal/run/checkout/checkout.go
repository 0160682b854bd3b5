// Package checkout asks git which commits a project has, and finds the checkout of a CI job.
package checkout

import (
	"context"
	"errors"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
)

// Dir is the directory of the manifest, as git sees it.
type Dir struct {
	model.Checkout
	repository git.Repository
}

// Read finds the commit of a directory.
func Read(ctx context.Context, dir string) Dir {
	c := open(ctx, dir)
	host, _ := os.Hostname() // the user's name tells enough
	if me, err := user.Current(); err == nil {
		c.By = me.Username
	}
	c.By += "@" + host
	// A project that only lies below a repository, as in a home with dot files, has no commit.
	if tracked, _ := c.ask(ctx, "ls-tree", "--name-only", "HEAD"); tracked == "" {
		c.Doubt = "it is not in git, or git is not installed"
		return c
	}
	text, _ := c.ask(ctx, "rev-parse", "HEAD", "--is-shallow-repository", "--show-prefix") // without an answer it has no commit
	lines := append(strings.Split(text, "\n"), "", "")
	c.Commit, c.Prefix = lines[0], lines[2]
	if lines[1] == "true" {
		c.Doubt = "the clone is shallow; git fetch --unshallow completes it"
	}
	return c
}

func open(ctx context.Context, dir string) Dir { return Dir{repository: git.OfProject(ctx, dir)} }

func (c *Dir) ask(ctx context.Context, args ...string) (string, error) {
	out, err := c.repository.Run(ctx, args...)
	return strings.TrimSpace(string(out)), err
}

var commitName = model.Pattern(`^[0-9a-f]{40,64}$`)

// Has reports whether the checkout descends from a commit that a host has named.
func (c *Dir) Has(ctx context.Context, commit string) model.Certainty {
	if c.Commit == "" || !commitName().MatchString(commit) {
		return model.Maybe
	}
	_, err := c.ask(ctx, "merge-base", "--is-ancestor", commit, c.Commit)
	switch {
	case err == nil:
		return model.Yes
	case c.Doubt != "" || !errors.As(err, new(*git.Failure)):
		return model.Maybe
	}
	return model.No
}

// HasChanges is Has, but also accepts a copy of each commit that the checkout lacks, as after a rebase.
func (c *Dir) HasChanges(ctx context.Context, commit string) model.Certainty {
	if has := c.Has(ctx, commit); has != model.No {
		return has
	}
	// This is the test of git cherry. That command would pass over a merge, which may have changes of its own.
	lacking, _ := c.ask(ctx, "rev-list", "--count", "--cherry-pick", "--right-only", c.Commit+"..."+commit, "--") // empty for an unknown commit
	if lacking == "0" {
		return model.Yes
	}
	return model.No
}

// FindEdit returns the name of a file in the directory that differs from the commit, or "".
func (c *Dir) FindEdit(ctx context.Context) string {
	out, _ := c.repository.Run(ctx, "--no-optional-locks", "status", "--porcelain", "-z", "--untracked-files=normal", "--", ".") // without an answer none is known
	first, _, _ := strings.Cut(string(out), "\x00")
	name := first[min(len(first), len("XY ")):]
	return strings.TrimPrefix(name, c.Prefix)
}

// FindCommitTime returns when a file was committed as it is, or zero.
func FindCommitTime(ctx context.Context, file string) (at time.Time) {
	c, name := open(ctx, filepath.Dir(file)), "./"+filepath.Base(file)
	committed, err := c.ask(ctx, "rev-parse", "HEAD:"+name)
	present, _ := c.ask(ctx, "hash-object", name) // after an error the two differ
	if err == nil && committed == present {
		text, _ := c.ask(ctx, "log", "-1", "--format=%cI", "--", name)
		at, _ = time.Parse(time.RFC3339, text) // zero after either error
	}
	return at
}

// ListIgnored returns those of some files in a directory that git would not add.
func ListIgnored(ctx context.Context, dir string, names []string) []string {
	out, _ := git.OfProject(ctx, dir).Run(ctx, append([]string{"check-ignore", "--"}, names...)...) // it also fails when there is none
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' })
}
