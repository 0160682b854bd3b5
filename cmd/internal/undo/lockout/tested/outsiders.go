package tested

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// RevokedKey is an ssh key that a run removed from an admin.
type RevokedKey struct {
	Admin string `json:"admin"`
	Key   string `json:"key"` // its fingerprint
}

// OutsidersBaseline records who had access before a run's first change.
type OutsidersBaseline struct {
	Survey     model.AccessSurvey `json:"survey"`
	Violations model.Openings     `json:"violations,omitempty"`
}

// Outsiders determines which accounts, ssh keys and addresses must have no access after a run, and what to report if they
// do.
type Outsiders struct {
	Former    Memory
	List      *model.Access
	IsPartial bool               // the run has --only or tags, so it may not revoke anything
	Before    *OutsidersBaseline // nil if the run changed nothing
	Survey    model.AccessSurvey // current firewall rules, and keys of the ListSurveyed accounts
}

// maxRemovedAddresses limits the removed addresses to remember, because testing each one needs a copy of the firewall.
const maxRemovedAddresses = 20

// ListRemovedAddresses returns the addresses and networks that were removed from `from`, most recent first.
func (o *Outsiders) ListRemovedAddresses() []string {
	var former []string
	if o.Former.List != nil {
		former = o.Former.List.From
	}
	left := slices.DeleteFunc(join(former, o.Former.Left), func(text string) bool { return covers(o.List.From, text) })
	return left[:min(len(left), maxRemovedAddresses)]
}

func (o *Outsiders) listAllowed() []string { return join(o.List.Admins, o.List.Others) }

// ListSurveyed returns the accounts whose ssh keys must be read: current and previous admins, including earlier admins now
// listed under `others`.
func (o *Outsiders) ListSurveyed() []string {
	names := o.Former.Join(o.List).Admins
	for _, k := range o.addReturned(o.Former.Revoked) {
		if slices.Contains(o.List.Others, k.Admin) {
			names = join(names, []string{k.Admin})
		}
	}
	return names
}

// addReturned returns keys plus the ssh keys that `settle undo` restored.
func (o *Outsiders) addReturned(keys []RevokedKey) []RevokedKey {
	keys = slices.Clone(keys)
	for _, k := range o.Former.Returned {
		keys = append(keys, k.RevokedKey)
	}
	return keys
}

// listRemovedAdmins returns the users that this run removed from `admins`, unless they are in `others`.
// It returns nil if o.IsPartial.
func (o *Outsiders) listRemovedAdmins() []string {
	if o.Former.List == nil || o.IsPartial {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.Former.List.Admins), func(name string) bool { return slices.Contains(o.listAllowed(), name) })
}

func (o *Outsiders) findEarlierSurvey() model.AccessSurvey {
	if o.Before == nil {
		return o.Survey
	}
	return o.Before.Survey
}

// listNewlyRevoked returns the ssh keys that this run removed from admins.
func (o *Outsiders) listNewlyRevoked() (taken []RevokedKey) {
	earlier := o.findEarlierSurvey().Keys
	for _, admin := range slices.Sorted(slices.Values(o.Former.Join(o.List).Admins)) {
		for _, key := range earlier[admin] {
			if k := (RevokedKey{admin, key}); o.isLost(k) && !slices.Contains(slices.Concat(o.Former.Revoked, taken), k) {
				taken = append(taken, k)
			}
		}
	}
	return taken
}

// isLost reports whether k's admin no longer has the key. An admin removed from both `admins` and `others` has lost all
// keys.
func (o *Outsiders) isLost(k RevokedKey) bool {
	keys, isRead := o.Survey.Keys[k.Admin]
	return slices.Contains(o.listRemovedAdmins(), k.Admin) || isRead && !slices.Contains(keys, k.Key)
}

// listHolders returns the current admins who have key according to survey.
func (o *Outsiders) listHolders(survey model.AccessSurvey, key string) []string {
	return slices.DeleteFunc(slices.Clone(o.List.Admins), func(admin string) bool { return !slices.Contains(survey.Keys[admin], key) })
}

// isAdminKey reports whether a current admin has key, not counting keys restored by `settle undo`.
func (o *Outsiders) isAdminKey(key string) bool {
	return slices.ContainsFunc(o.listHolders(o.Survey, key), func(admin string) bool { return o.findReturned(admin, key) == nil })
}

// hasMoved reports whether this run gave key to an admin, as when an account is renamed.
func (o *Outsiders) hasMoved(key string) bool {
	earlier := o.listHolders(o.findEarlierSurvey(), key)
	return slices.ContainsFunc(o.listHolders(o.Survey, key), func(admin string) bool { return !slices.Contains(earlier, admin) })
}

// listRevoked returns the ssh keys that any run removed from an admin who has not regained them.
func (o *Outsiders) listRevoked() []RevokedKey {
	isBack := func(k RevokedKey) bool {
		return slices.Contains(o.listAllowed(), k.Admin) && slices.Contains(o.Survey.Keys[k.Admin], k.Key)
	}
	return slices.DeleteFunc(slices.Concat(o.Former.Revoked, o.listNewlyRevoked()), isBack)
}

// listKeys returns the ssh keys to test: those that this run revoked. With `others`, it adds earlier revoked keys that no
// admin has, and keys restored by `settle undo`.
func (o *Outsiders) listKeys() (keys []string) {
	taken := o.listNewlyRevoked()
	for _, k := range o.listRevoked() {
		isNews := slices.Contains(taken, k) && !o.hasMoved(k.Key)
		if isNews || o.List.Others != nil && !o.isAdminKey(k.Key) {
			keys = join(keys, []string{k.Key})
		}
	}
	if o.List.Others == nil {
		return keys
	}
	for _, k := range o.listReturned() {
		keys = join(keys, []string{k.Key})
	}
	return keys
}

// hasNarrowed reports whether the run added a firewall rule that opens sshd to specific addresses.
func (o *Outsiders) hasNarrowed() bool {
	earlier := o.findEarlierSurvey().NarrowRules
	return slices.ContainsFunc(o.Survey.NarrowRules, func(rule string) bool { return !slices.Contains(earlier, rule) })
}

// Query returns the access to probe for: everything that `access` forbids, and whatever this run tried to revoke.
func (o *Outsiders) Query() model.OpeningQuery {
	q := model.OpeningQuery{
		From: o.List.From, Accounts: o.listRemovedAdmins(), TriesAllLocal: o.List.Others != nil, Allowed: o.listAllowed(),
		Keys: o.listKeys(), TriesInternet: o.List.OnlyFrom || o.hasNarrowed(),
	}
	if o.List.OnlyFrom {
		q.Addresses = o.ListRemovedAddresses()
	}
	return q
}

// ListViolations returns the openings that the `access` section forbids or may forbid, with each Reason expanded to a full
// message.
func (o *Outsiders) ListViolations(openings model.Openings) model.Openings {
	violations := openings.Filter(o.isForbidden)
	for i, v := range violations {
		violations[i].Reason = o.describe(v)
		if v.IsOpen() && v.Account != "" && v.Key == "" {
			violations[i].Suggestion = "list it under others, or " + v.Suggestion
		}
		if k := o.findReturned(v.Account, v.Key); k != nil {
			violations[i].Suggestion = AdviseClosing(k.Closure) + "; to keep the key, declare it"
		}
	}
	return violations
}

func (o *Outsiders) isForbidden(v model.Opening) bool {
	switch {
	case v.From != "":
		return o.List.OnlyFrom
	case v.Key != "" && o.findReturned(v.Account, v.Key) == nil:
		return slices.Contains(o.List.Others, v.Account) && !o.isAdminKey(v.Key)
	}
	return o.List.Others != nil
}

func (o *Outsiders) describe(v model.Opening) string {
	switch {
	case v.From != "" && v.IsOpen():
		return v.From + " reaches sshd: " + v.Reason
	case v.From != "":
		return "it is unknown whether " + v.From + " reaches sshd: " + v.Reason
	case v.IsOpen() && o.findReturned(v.Account, v.Key) != nil:
		return "settle undo has brought back the key " + v.Key + ", which opens " + v.Account + " and gives root: " + v.Reason
	case v.Key != "" && v.IsOpen():
		return o.nameKey(v.Key) + " still opens " + v.Account + " and gives root: " + v.Reason
	case v.Key != "":
		return "it is unknown whether " + o.nameKey(v.Key) + " still opens " + v.Account + ": " + v.Reason
	case v.IsOpen():
		return v.Account + " can become root over ssh " + v.Reason
	}
	return "it is unknown whether " + v.Account + " can become root over ssh: " + v.Reason
}

func (o *Outsiders) nameKey(key string) string {
	var admins []string
	for _, k := range o.addReturned(o.listRevoked()) {
		if k.Key == key {
			admins = join(admins, []string{k.Admin})
		}
	}
	return "the previous key " + key + " of " + strings.Join(admins, " and ")
}

// Fails reports whether violation v fails the run. It does if the run caused v or edited the `access` section.
func (o *Outsiders) Fails(v model.Opening) bool {
	if !v.IsOpen() {
		return false
	}
	isSame := func(earlier model.Opening) bool {
		return earlier.IsOpen() && earlier.Account == v.Account && earlier.Key == v.Key && earlier.From == v.From
	}
	if o.Former.IsEdited(o.List) && !o.IsPartial {
		return true
	}
	return o.Before != nil && !slices.ContainsFunc(o.Before.Violations, isSame)
}

// ListAlerts returns warnings about access that the run tried to revoke but left open. Violations are reported separately.
func (o *Outsiders) ListAlerts(openings model.Openings) (alerts []model.Advice) {
	for _, v := range openings.Filter(model.Opening.IsOpen) {
		alert := model.Advice{Message: o.describeAlert(v), Suggestion: v.Suggestion}
		if alert.Message != "" && !slices.Contains(alerts, alert) {
			alerts = append(alerts, alert)
		}
	}
	return slices.Concat(alerts, o.listSharedKeys(), o.listKeysInOtherFiles(), o.listRegainedKeys())
}

// describeAlert returns the warning for v, or "" if a violation or another warning covers it.
func (o *Outsiders) describeAlert(v model.Opening) string {
	switch {
	case o.isForbidden(v):
		return ""
	case v.From != "":
		return "this run has limited a rule for ssh, but all addresses still reach sshd: " + v.Reason
	case v.Key == "":
		return v.Account + " has left admins, and can still become root over ssh " + v.Reason
	case slices.Contains(o.List.Admins, v.Account), slices.Contains(o.listRemovedAdmins(), v.Account):
		return ""
	case o.List.Others != nil && !slices.Contains(o.List.Others, v.Account):
		return ""
	}
	return o.describe(v)
}

// listSharedKeys warns about ssh keys that were removed from one admin but that another admin already had and still has.
func (o *Outsiders) listSharedKeys() (alerts []model.Advice) {
	for _, k := range o.listNewlyRevoked() {
		for _, admin := range o.listHolders(o.Survey, k.Key) {
			if slices.Contains(o.findEarlierSurvey().Keys[admin], k.Key) {
				alerts = append(alerts, model.Advice{
					Message: o.nameKey(k.Key) + " still opens " + admin + " and gives root", Suggestion: "if it is meant to end, take it from " + admin + " too",
				})
			}
		}
	}
	return alerts
}

// Remember stores in next the revoked keys, removed addresses and violation status for the next run.
func (o *Outsiders) Remember(next *Memory, violations model.Openings) {
	next.Revoked, next.Left, next.Exposure = o.listRevoked(), o.ListRemovedAddresses(), nil
	next.Returned = o.listReturned()
	next.IsViolated = slices.ContainsFunc(violations, model.Opening.IsOpen)
}
