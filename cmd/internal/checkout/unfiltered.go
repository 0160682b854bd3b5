package checkout

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// ListUnfiltered implements inputs.Memory.ListUnfiltered. git evaluates the attributes itself, because the places of the global
// and the system attributes depend on its configuration and on how it was built.
func ListUnfiltered(ctx context.Context, top string) string {
	out, err := git.In(top).Run(ctx, "ls-files", "-z", "--", ":(attr:!filter !ident !working-tree-encoding)")
	if err != nil { // as without git, or in a checkout of another user
		return ""
	}
	return string(out)
}
