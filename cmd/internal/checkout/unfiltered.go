package checkout

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// ListUnfiltered implements inputs.Memory.ListUnfiltered. git evaluates the attributes itself, because the places of the global
// and the system attributes depend on its configuration and on how it was built.
func ListUnfiltered(ctx context.Context, top string) string {
	if hasOwnFilter(ctx, top) {
		return ""
	}
	out, err := git.In(top).Run(ctx, "ls-files", "-z", "--", ":(attr:!filter !ident !working-tree-encoding)")
	if err != nil { // as without git, or in a checkout of another user
		return ""
	}
	return string(out)
}

// hasOwnFilter reports whether git's configuration has a filter other than LFS. A filter that keeps the size may have written a
// file under another commit's attributes, and the index does not show that.
func hasOwnFilter(ctx context.Context, top string) bool {
	names, _ := git.In(top).Run(ctx, "config", "--name-only", "--get-regexp", `^filter\.`) // git exits 1 without a match
	return slices.ContainsFunc(strings.Fields(string(names)), func(name string) bool { return !strings.HasPrefix(name, "filter.lfs.") })
}
