package checkout

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// MayBeInGit reports whether a directory lies in a work tree. It starts no program.
func MayBeInGit(dir string) bool { return git.FindTop(dir) != "" }

// CountBehind returns how many commits of the checkout follow a commit that a host has named. It returns
// false if the checkout does not descend from that commit.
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
