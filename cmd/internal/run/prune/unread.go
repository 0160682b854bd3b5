package prune

import (
	"context"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// ListUnreadRemovals returns a problem for each removed file, line or block that a running daemon still has in force.
// removed maps the paths of this run's removals to their resource ids. The history keeps each path until the daemon has
// read its configuration, because no resource or ownership record refers to the path any more.
func (p *Records) ListUnreadRemovals(ctx context.Context, removed map[string]string) (list []model.Problem) {
	ids := map[string]string{}
	maps.Copy(ids, p.history.Unread)
	maps.Copy(ids, removed)
	p.history.Unread = map[string]string{}
	for _, path := range slices.Sorted(maps.Keys(ids)) {
		typ := p.findType(ids[path])
		if typ == nil || typ.Usage.FindUnread == nil {
			continue
		}
		message := typ.Usage.FindUnread(ctx, path)
		if message == "" {
			continue
		}
		list = append(list, model.Problem{ID: ids[path], Message: message})
		if !p.hasSecret(path) {
			p.history.Unread[path] = p.Options.Redact(ids[path])
		}
	}
	return list
}
