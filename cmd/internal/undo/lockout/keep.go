package lockout

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/guessed"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// keepRules exclude objects from an automatic rollback, which must neither restore a removed user's access nor break a
// working login. The first matching rule gives the reason.
var keepRules = []func(u *rollback, n int) string{
	(*rollback).keepAccessOfOthers,
	(*rollback).keepLaterLayers,
	(*rollback).keepWorkingLogin,
	(*rollback).keepMovedLogin,
	(*rollback).keepRemovedUsersOut,
}

// rollback is the input of keepRules for one rollback. Each n is an index into Changes.
type rollback struct {
	undo.LoginPolicyInput
	layers  []undo.Layer   // rollback stage of each change; nil unless Order.Layer is set
	leavers map[int]string // for the index of each change that is kept, the removed users whose access it affects

	keepsPassword bool // the new password of a database account is kept
}

// RuleOnUndo implements undo.LoginPolicy: it decides which login-related changes are rolled back. It depends only on its
// argument, so a later run can resume a killed rollback.
func RuleOnUndo(s undo.LoginPolicyInput) undo.Rulings {
	u := &rollback{LoginPolicyInput: s}
	u.keepsPassword = s.Order.KeepsAccess && slices.ContainsFunc(s.Changes, replacesDatabasePassword)
	if s.Order.Layer > 0 {
		u.layers = tested.ListLayers(s.Changes)
	} else if s.Order.UsesHeuristics() {
		leavers := guessed.FindLeavers(s.Order, s.Changes)
		u.Order.Login, u.leavers = leavers.Login, leavers.Kept
	}
	rulings := undo.Rulings{Login: u.Order.Login, Changes: make([]undo.Ruling, len(s.Changes))}
	for n := range s.Changes {
		rulings.Changes[n] = undo.Ruling{KeepReason: u.explainKept(n), EndsLockOut: u.mayEndLockOut(n), Readmits: u.readmits(n)}
	}
	return rulings
}

func (u *rollback) explainKept(n int) string {
	if u.Order.KeepsAccess && isAccess(u.Changes[n]) {
		return "this run or a later run ended somebody's access, so changes of access are rolled back only with --only"
	}
	if u.keepsPassword && isSecretFile(u.Changes[n]) {
		return "it contains a secret, and may have to match the new password of a database account"
	}
	if !u.Order.IsAutomatic {
		return ""
	}
	for _, rule := range keepRules {
		if reason := rule(u, n); reason != "" {
			return reason
		}
	}
	return ""
}

// isAccess reports whether c decides who may log in or become root. Of sshd's settings, only the Allow and Deny lists
// count. A firewall rule counts only if its sources were narrowed: any other rule has to go back with the program behind it.
func isAccess(c undo.Change) bool {
	switch layer := tested.FindLayer(c.Subject); {
	case layer == tested.LayerAccounts, layer == tested.LayerKeys, revokesInDatabase(c), c.Narrows:
		return true
	case layer == tested.LayerLogin && c.Subject.Kind == model.ObjectPackage: // a new admin may need sudo
		return c.WasAbsent
	}
	return model.FindGrantor(c.Subject.Name) == "sudo" || guessed.ChangesAdmission(c)
}

// revokesInDatabase reports whether c replaces the password of a database account, or revokes one of its privileges.
func revokesInDatabase(c undo.Change) bool { return c.Subject.Revokes && !c.Subject.IsGate }

func replacesDatabasePassword(c undo.Change) bool { return revokesInDatabase(c) && c.Subject.HasSecret }

func isSecretFile(c undo.Change) bool {
	return c.Subject.Kind == model.ObjectPath && c.Subject.HasSecret && !c.WasAbsent
}

const leavesAccessOf = "an automatic undo does not change the access of "

// keepAccessOfOthers excludes people's accounts and ssh keys from the rollback, except for the users who were locked out.
func (u *rollback) keepAccessOfOthers(n int) string {
	account := u.Changes[n].Subject.Account
	if account == "" || account == u.Order.Login || slices.Contains(u.Order.Admins, account) {
		return ""
	}
	return leavesAccessOf + account
}

// keepLaterLayers excludes changes that belong to a later stage of the lockout rollback.
func (u *rollback) keepLaterLayers(n int) string {
	if u.Order.Layer == 0 || u.layers[n] <= u.Order.Layer {
		return ""
	}
	return "the undo of a lock-out ends as soon as an admin gets in"
}

// keepWorkingLogin excludes sshd, PAM and sudo from the rollback while an admin can log in, because their old configuration
// may admit a removed user.
func (u *rollback) keepWorkingLogin(n int) string {
	isFaulty := func(id string) bool { return slices.Contains(u.Order.Faulty, id) }
	switch c := u.Changes[n]; {
	case !u.Order.KeepsLogin || tested.FindLayer(c.Subject) != tested.LayerLogin:
		return ""
	case u.Order.HasServerFailed && tested.IsOfSSHD(c), slices.ContainsFunc(c.Owners, isFaulty):
		return ""
	}
	return "while an admin gets in, an automatic undo leaves sshd, PAM and sudo alone"
}

// keepMovedLogin excludes login-related changes from the rollback if the run switched to a new ssh login, because the old
// login may no longer work.
func (u *rollback) keepMovedLogin(n int) string {
	s := u.Changes[n].Subject
	if !u.Order.HasMoved || !s.IsGate {
		return ""
	}
	// Every command is marked IsGate, but rolling one back is risky only if an irreversible change may have disabled the
	// old login.
	if s.Kind == model.ObjectCommand && !u.HasPins {
		return ""
	}
	return "the login has moved with this run"
}

// keepRemovedUsersOut excludes a shared sudo or sshd file from the rollback if restoring it would change who has access.
func (u *rollback) keepRemovedUsersOut(n int) string {
	if users := u.leavers[n]; users != "" {
		return leavesAccessOf + users
	}
	return ""
}

// mayEndLockOut reports whether rolling back change n may let a locked-out admin log in again.
func (u *rollback) mayEndLockOut(n int) bool {
	if u.Order.Layer > 0 {
		return true
	}
	s, isLockedOut := u.Changes[n].Subject, u.Order.Login != "" || u.Order.HasUnreachablePort()
	return isLockedOut && s.IsGate && s.Kind != model.ObjectCommand
}

// readmits reports whether rolling back change n after a lockout may restore someone's revoked access.
func (u *rollback) readmits(n int) bool {
	c := u.Changes[n]
	if u.Order.Layer == 0 || c.WasAbsent {
		return false
	}
	return c.Subject.Account != "" || model.FindGrantor(c.Subject.Name) == "sudo"
}
