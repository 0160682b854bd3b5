package declaredfacts

import (
	"slices"

	"github.com/settle-cm/settle/model"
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
