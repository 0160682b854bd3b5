package tested

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// ReturnedKey is a key that settle undo has given back. With others, it is a violation until it is gone, or an apply
// has carried out the resources that took it and has left it there.
type ReturnedKey struct {
	RevokedKey
	undo.Closure
}

// AddReturned remembers the keys among the ways in that an undo has opened.
func (m *Memory) AddReturned(reentries []undo.Reentry) {
	for _, r := range reentries {
		if r.Key == "" {
			continue
		}
		key := RevokedKey{r.Account, r.Key}
		m.Returned = slices.DeleteFunc(m.Returned, func(k ReturnedKey) bool { return k.RevokedKey == key })
		m.Returned = append(m.Returned, ReturnedKey{key, r.Closure})
	}
}

// AdviseClosing returns the command that closes again what an undone run had closed.
func AdviseClosing(c undo.Closure) string {
	if c.IsRemoval {
		return "to close that, correct the manifest and run settle apply --again, which repeats all undone changes; " +
			"add --prune unless the manifest has prune: true"
	}
	command := []string{"settle", "apply", "--again"}
	for _, id := range c.IDs {
		command = append(command, "--only", id)
	}
	return "to close that, run " + posix.Join(command)
}

// AcceptReturned forgets the keys whose resources an apply has carried out. If such a key is still there, the manifest wants it.
func (o *Outsiders) AcceptReturned(isCarriedOut func(id string) bool) {
	isUnfinished := func(id string) bool { return !isCarriedOut(id) }
	isAccepted := func(k ReturnedKey) bool { return !slices.ContainsFunc(k.IDs, isUnfinished) }
	o.Former.Returned = slices.DeleteFunc(slices.Clone(o.Former.Returned), isAccepted)
}

// listReturned returns the keys that settle undo has given back to an admin or to one of others, and that are still there.
func (o *Outsiders) listReturned() []ReturnedKey {
	isOver := func(k ReturnedKey) bool { return !slices.Contains(o.listAllowed(), k.Admin) || o.isLost(k.RevokedKey) }
	return slices.DeleteFunc(slices.Clone(o.Former.Returned), isOver)
}

// findReturned returns nil unless listReturned has a key of an account.
func (o *Outsiders) findReturned(account, key string) *ReturnedKey {
	for _, k := range o.listReturned() {
		if k.RevokedKey == (RevokedKey{account, key}) {
			return &k
		}
	}
	return nil
}

// listKeysInOtherFiles names the keys that the run has taken out of one file of an admin, and that another one still has.
func (o *Outsiders) listKeysInOtherFiles() (alerts []model.Advice) {
	earlier := o.findEarlierSurvey().Places
	for _, place := range o.Survey.Places {
		hasLeft := func(other model.KeyPlace) bool {
			return other.Account == place.Account && other.Key == place.Key && !slices.Contains(o.Survey.Places, other)
		}
		if slices.Contains(earlier, place) && slices.ContainsFunc(earlier, hasLeft) {
			alerts = append(alerts, model.Advice{
				Message:    "the removed key " + place.Key + " still opens " + place.Account + ": it is also in " + place.File,
				Suggestion: "take it out of that file too",
			})
		}
	}
	return alerts
}

// listRegainedKeys names the keys that an earlier run has taken and this one has given back, as a kept home does to a new account.
func (o *Outsiders) listRegainedKeys() (alerts []model.Advice) {
	earlier := o.findEarlierSurvey().Keys
	for _, place := range o.Survey.Places {
		if slices.Contains(o.Former.Revoked, RevokedKey{place.Account, place.Key}) && !slices.Contains(earlier[place.Account], place.Key) {
			alerts = append(alerts, model.Advice{
				Message:    "the former key " + place.Key + " opens " + place.Account + " again: it is in " + place.File,
				Suggestion: "unless you mean that, take it out of that file",
			})
		}
	}
	return alerts
}
