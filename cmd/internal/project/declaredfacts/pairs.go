package declaredfacts

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
)

// FailIfClosed fails each fact in ids that is inside a closed pair of m, and reports whether there was any. done has the
// results so far.
func (f *Facts) FailIfClosed(m *model.Manifest, ids []string, done map[string]model.Result) (hasFailed bool) {
	if !slices.ContainsFunc(f.Unread, func(fact model.Fact) bool { return fact.FollowsOpener }) {
		return false
	}
	users := m.MapFactUsers()
	for _, fact := range f.Unread {
		if !fact.FollowsOpener || !slices.Contains(ids, fact.ID) || users[fact.ID] == nil || !f.isReadable(fact) {
			continue
		}
		for n := range m.Resources {
			if err := checkOpen(m.Resources[n].Pair, fact.ID, done); err != nil {
				f.note(fact, model.Reading{Err: err})
				hasFailed = true
				break
			}
		}
	}
	return hasFailed
}

// checkOpen returns an error if the fact is inside p, and p is closed. p may be nil.
func checkOpen(p *model.CommandPair, fact string, done map[string]model.Result) error {
	if p == nil || !slices.Contains(p.Facts, fact) {
		return nil
	}
	if _, isDone := done[p.Closer]; isDone { // the use of the fact became known only with a later fact
		return fmt.Errorf("it is first needed after %s, but depends on %s; "+
			"save the value to a file before %[1]s; then let the fact read that file, and give the fact require: %[1]s", p.Closer, p.Opener)
	}
	if model.HasCause(done[p.Opener].Causes, model.CauseNotNeeded) { // all users of the fact are skipped
		return fmt.Errorf("it depends on %s, which has not run", p.Opener)
	}
	return nil
}
