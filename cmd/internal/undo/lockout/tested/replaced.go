package tested

import (
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
)

// HasReplacedAllKeys reports whether the admins had ssh keys before the run, and have none of these keys now.
func (o *Outsiders) HasReplacedAllKeys() bool {
	previous := o.listAdminKeys(o.findEarlierSurvey())
	isPrevious := func(key string) bool { return slices.Contains(previous, key) }
	return len(previous) > 0 && !slices.ContainsFunc(o.listRemainingAdmins(), func(admin string) bool {
		keys, isRead := o.Survey.Keys[admin]
		return !isRead || slices.ContainsFunc(keys, isPrevious)
	})
}

// WouldReplaceAllKeys is like HasReplacedAllKeys for the state that a plan predicts.
func (o *Outsiders) WouldReplaceAllKeys(ahead *model.PlannedState) bool {
	admins, previous := o.listRemainingAdmins(), o.listAdminKeys(o.Survey)
	isUnread := func(admin string) bool {
		_, isRead := o.Survey.Keys[admin]
		return !isRead
	}
	isUntouched := func(place model.KeyPlace) bool {
		file, _ := ahead.Of(model.PathObject(place.File))
		return slices.Contains(admins, place.Account) && !file.Absent && file.Content == nil
	}
	if len(previous) == 0 || slices.ContainsFunc(admins, isUnread) || slices.ContainsFunc(o.Survey.Places, isUntouched) {
		return false
	}
	// Search all planned files, because a key may move to an account whose key file is not known yet.
	return !slices.ContainsFunc(ahead.ListBelow(""), func(file model.Outcome) bool {
		return hasAnyKey(file, previous)
	})
}

// listAdminKeys returns the fingerprints of the keys that current and previous admins have according to survey.
func (o *Outsiders) listAdminKeys(survey model.AccessSurvey) (keys []string) {
	for _, admin := range o.Former.Join(o.List).Admins {
		keys = append(keys, survey.Keys[admin]...)
	}
	return keys
}

func (o *Outsiders) listRemainingAdmins() []string {
	if o.IsPartial {
		return o.Former.Join(o.List).Admins
	}
	return o.List.Admins
}

// hasAnyKey reports whether the predicted content of a file authorizes a key with one of the fingerprints.
func hasAnyKey(file model.Outcome, fingerprints []string) bool {
	if file.Content == nil {
		return false
	}
	text, _ := file.Content() // an unreadable file has no keys
	for rest := []byte(text); ; {
		key, _, _, next, err := ssh.ParseAuthorizedKey(rest)
		if err != nil {
			return false
		}
		if slices.Contains(fingerprints, ssh.FingerprintSHA256(key)) {
			return true
		}
		rest = next
	}
}
