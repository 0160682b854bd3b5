package checkout

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// MayBeInGit reports whether dir is inside a git work tree. It does not run git.
func MayBeInGit(dir string) bool { return git.FindTop(dir) != "" }

// CountBehind returns how many commits a host's commit is behind HEAD. descends is false if that commit is not an ancestor
// of HEAD.
func (c *Dir) CountBehind(ctx context.Context, commit string) (behind int, descends bool) {
	if commit == c.Commit {
		return 0, true
	}
	if !commitName().MatchString(commit) {
		return 0, false
	}
	var ahead int
	counts, _ := c.ask(ctx, "rev-list", "--count", "--left-right", commit+"..."+c.Commit) // empty for an unknown commit
	if _, err := fmt.Sscan(counts, &ahead, &behind); err != nil || ahead > 0 {
		return 0, false
	}
	return behind, true
}
