package examine

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/health"
)

// CompareCommits sets how many commits each host is behind the git checkout in dir. It queries git once per distinct
// commit.
func CompareCommits(ctx context.Context, all []health.Status, dir string) {
	byCommit := map[string][]*health.Status{}
	for i := range all {
		if h := &all[i]; h.Last != nil && h.Last.Commit != "" {
			byCommit[h.Last.Commit] = append(byCommit[h.Last.Commit], h)
		}
	}
	if len(byCommit) == 0 {
		return
	}
	project := checkout.Read(ctx, dir)
	if project.Commit == "" {
		return
	}
	for commit, hosts := range byCommit {
		behind, descends := project.CountBehind(ctx, commit)
		for _, h := range hosts {
			h.Behind, h.LacksCommit = behind, !descends
		}
	}
}
