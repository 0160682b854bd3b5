package tested

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// RestoredKey is a revoked ssh key that `settle undo` restored. With `others`, it is a violation until it is removed, or
// until the resources that revoked it are applied again and keep it.
type RestoredKey struct {
	RevokedKey
	undo.Closure
}

// AddReturned records the ssh keys among the access that `settle undo` restored.
func (m *Memory) AddReturned(reentries []undo.Reentry) {
	for _, r := range reentries {
		if r.Key == "" {
			continue
		}
		key := RevokedKey{r.Account, r.Key}
		m.Returned = slices.DeleteFunc(m.Returned, func(k RestoredKey) bool { return k.RevokedKey == key })
		m.Returned = append(m.Returned, RestoredKey{key, r.Closure})
	}
}

// AdviseClosing suggests the command that revokes restored access again.
func AdviseClosing(c undo.Closure) string {
	if c.IsRemoval {
		return "to close that, correct the manifest and run settle apply --again, which repeats all undone changes"
	}
	command := []string{"settle", "apply", "--again"}
	for _, id := range c.IDs {
		command = append(command, "--only", id)
	}
	return "to close that, run " + posix.Join(command)
}

// AcceptReturned forgets each restored ssh key whose resources have been applied since. If the key still exists, the
// manifest declares it.
func (o *Outsiders) AcceptReturned(isCarriedOut func(id string) bool) {
	isUnfinished := func(id string) bool { return !isCarriedOut(id) }
	isAccepted := func(k RestoredKey) bool { return !slices.ContainsFunc(k.IDs, isUnfinished) }
	o.Former.Returned = slices.DeleteFunc(slices.Clone(o.Former.Returned), isAccepted)
}

// listReturned returns the ssh keys restored by `settle undo` that an account in `admins` or `others` still has.
func (o *Outsiders) listReturned() []RestoredKey {
	isOver := func(k RestoredKey) bool { return !slices.Contains(o.listAllowed(), k.Admin) || o.isLost(k.RevokedKey) }
	return slices.DeleteFunc(slices.Clone(o.Former.Returned), isOver)
}

// findReturned returns the entry of listReturned for account and key, or nil.
func (o *Outsiders) findReturned(account, key string) *RestoredKey {
	for _, k := range o.listReturned() {
		if k.RevokedKey == (RevokedKey{account, key}) {
			return &k
		}
	}
	return nil
}

// listKeysInOtherFiles warns about ssh keys that the run removed from one of an admin's key files but that remain in
// another.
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

// listRegainedKeys warns about previously revoked ssh keys that this run made valid again, as when a new account inherits
// an old home directory.
func (o *Outsiders) listRegainedKeys() (alerts []model.Advice) {
	earlier := o.findEarlierSurvey().Keys
	for _, place := range o.Survey.Places {
		if slices.Contains(o.Former.Revoked, RevokedKey{place.Account, place.Key}) && !slices.Contains(earlier[place.Account], place.Key) {
			alerts = append(alerts, model.Advice{
				Message:    "the previous key " + place.Key + " opens " + place.Account + " again: it is in " + place.File,
				Suggestion: "unless you mean that, take it out of that file",
			})
		}
	}
	return alerts
}
