// Package checkout inspects the git checkout that contains a manifest, and detects the checkout of a CI job.
//
// Packages project, remote and health use it to compare the checkout with the commit last applied to a host. Start reading
// at [Read] and [Dir.Has]. Saved plans and undo holds use [SumInputs] to detect edited inputs of commands.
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

// Dir is the git checkout that contains the manifest's directory.
type Dir struct {
	model.Checkout
	repository git.Repository
}

// Read returns the git checkout at dir, with its current commit.
func Read(ctx context.Context, dir string) Dir {
	c := open(ctx, dir)
	host, _ := os.Hostname() // on error, the user name alone is enough
	if me, err := user.Current(); err == nil {
		c.By = me.Username
	}
	c.By += "@" + host
	// A directory without tracked files has no commit, even inside a repository such as a home directory with dotfiles.
	if tracked, _ := c.ask(ctx, "ls-tree", "--name-only", "HEAD"); tracked == "" {
		c.Doubt = "it is not in git, or git is not installed"
		return c
	}
	text, _ := c.ask(ctx, "rev-parse", "HEAD", "--is-shallow-repository", "--show-prefix") // on error, Commit stays empty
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

// Has reports whether commit is HEAD or an ancestor of HEAD. The commit name comes from a host, so it is validated first.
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

// HasChanges is like Has, but also accepts an equivalent patch for each missing commit, as after a rebase.
func (c *Dir) HasChanges(ctx context.Context, commit string) model.Certainty {
	if has := c.Has(ctx, commit); has != model.No {
		return has
	}
	// This is the comparison of git cherry, except that git cherry skips merges, which may contain changes of their own.
	lacking, _ := c.ask(ctx, "rev-list", "--count", "--cherry-pick", "--right-only", c.Commit+"..."+commit, "--") // empty for an unknown commit
	if lacking == "0" {
		return model.Yes
	}
	return model.No
}

// Edit is a file with uncommitted changes.
type Edit struct {
	File      string `json:"file"` // "" if there is none
	IsTracked bool   `json:"tracked,omitempty"`
}

// FindEdit returns a modified file of the repository or, if there is none, an untracked file in the directory. A modified
// file outside the directory counts, because the manifest may include it.
func (c *Dir) FindEdit(ctx context.Context) Edit {
	out, _ := c.repository.Run(ctx, "--no-optional-locks", "status", "--porcelain", "-z", // on error, report no edit
		"--untracked-files=normal", "--ignore-submodules=untracked")
	for entry := range strings.SplitSeq(string(out), "\x00") { // git lists the untracked files last
		if len(entry) < len("XY ") {
			break
		}
		file, isInside := strings.CutPrefix(entry[len("XY "):], c.Prefix)
		if !isInside {
			file = strings.Repeat("../", strings.Count(c.Prefix, "/")) + file
		}
		if isTracked := entry[0] != '?'; isTracked || isInside {
			return Edit{File: file, IsTracked: isTracked}
		}
	}
	return Edit{}
}

// FindCommitTime returns when file was last committed, or the zero time if it has uncommitted changes.
func FindCommitTime(ctx context.Context, file string) (at time.Time) {
	c, name := open(ctx, filepath.Dir(file)), "./"+filepath.Base(file)
	committed, err := c.ask(ctx, "rev-parse", "HEAD:"+name)
	present, _ := c.ask(ctx, "hash-object", name) // on error, the hashes differ
	if err == nil && committed == present {
		text, _ := c.ask(ctx, "log", "-1", "--format=%cI", "--", name)
		at, _ = time.Parse(time.RFC3339, text) // zero after either error
	}
	return at
}

// ListIgnored returns the names in dir that git ignores.
func ListIgnored(ctx context.Context, dir string, names []string) []string {
	out, _ := git.OfProject(ctx, dir).Run(ctx, append([]string{"check-ignore", "--"}, names...)...) // also fails if nothing is ignored
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' })
}
