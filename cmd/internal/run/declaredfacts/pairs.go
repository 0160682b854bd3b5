package declaredfacts

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
)

// FailAfterCloser fails each fact in ids that is inside a pair of m whose closer is in done, because it would be read
// without the opener. That happens if the use of the fact became known only with a later fact. FailAfterCloser reports
// whether it has failed any.
func (f *Facts) FailAfterCloser(m *model.Manifest, ids []string, done map[string]model.Result) (hasFailed bool) {
	users := m.MapFactUsers()
	for _, fact := range f.Unread {
		if !fact.FollowsOpener || !slices.Contains(ids, fact.ID) || users[fact.ID] == nil || !f.isReadable(fact) {
			continue
		}
		for n := range m.Resources {
			r := &m.Resources[n]
			if _, isDone := done[r.ID()]; isDone && r.IsCloser() && slices.Contains(r.Pair.Facts, fact.ID) {
				f.note(fact, model.Reading{Err: fmt.Errorf("it is first needed after %s, but depends on %s; let the fact require %[1]s", r.ID(), r.Pair.Opener)})
				hasFailed = true
				break
			}
		}
	}
	return hasFailed
}
