package declaredfacts

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// SetUnrequested stores manifests.Result.RequestedFacts. They stay out of Unread until Request adds them, so a run without their
// users does not read them, and is complete for pruning and holds.
func (f *Facts) SetUnrequested(facts []model.Fact) { f.unrequested = facts }

// Request adds the facts of the requested commands in selected to Unread. Call it after the facts that are read before the
// run, so that the commands which these facts require always get their turn first.
func (f *Facts) Request(selected *model.Manifest) {
	if len(f.unrequested) == 0 {
		return
	}
	users, unread := selected.MapFactUsers(), slices.Clone(f.Unread)
	var rest []model.Fact
	for _, fact := range f.unrequested {
		if users[fact.ID] != nil {
			unread = append(unread, fact)
		} else {
			rest = append(rest, fact)
		}
	}
	f.unrequested = rest
	f.SetUnread(selected, unread) // each added fact has a user, which reports its error
}

// FindUnnamed returns the id of a command with `on_request` that may get the given id once the values in its name are known,
// or "". A run that does not request such a command counts as complete without these values.
func FindUnnamed(m *model.Manifest, id string) string {
	for n := range m.Resources {
		r := &m.Resources[n]
		if _, waits := r.Spec.(*model.Waiting); waits && r.OnRequest && value.MayBecome(r.ID(), id) {
			return r.ID()
		}
	}
	return ""
}
