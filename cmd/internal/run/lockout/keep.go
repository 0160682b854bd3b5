package lockout

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/guessed"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// An automatic undo must not give a leaver access again, nor close the way in that works. The first of
// these rules that applies gives the reason why an object stays.
var keepRules = []func(u *undoing, n int) string{
	(*undoing).keepAccessOfOthers,
	(*undoing).keepLaterLayers,
	(*undoing).keepWorkingLogin,
	(*undoing).keepMovedLogin,
	(*undoing).keepLeaversOut,
}

// undoing is one undo, with what the test or the guesses say of it. Numbers are indexes of its changes.
type undoing struct {
	undo.Situation
	layers  []undo.Layer   // of each change, if the order has a layer
	leavers map[int]string // see guessed.Leavers
}

// RuleOnUndo is the undo.LoginPolicy. The order has all that it needs, so a later run can continue a killed undo.
func RuleOnUndo(s undo.Situation) undo.Rulings {
	u := &undoing{Situation: s}
	if s.Order.Layer > 0 {
		u.layers = tested.ListLayers(s.Changes)
	} else if s.Order.IsGuessed() {
		leavers := guessed.FindLeavers(s.Order, s.Changes)
		u.Order.Login, u.leavers = leavers.Login, leavers.Kept
	}
	rulings := undo.Rulings{Login: u.Order.Login, Changes: make([]undo.Ruling, len(s.Changes))}
	for n := range s.Changes {
		rulings.Changes[n] = undo.Ruling{Stays: u.explainStay(n), EndsLockOut: u.mayEndLockOut(n), Readmits: u.readmits(n)}
	}
	return rulings
}

func (u *undoing) explainStay(n int) string {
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

const leavesAccessOf = "an automatic undo does not change the access of "

// keepAccessOfOthers keeps the account and the keys of each person but those who were locked out.
func (u *undoing) keepAccessOfOthers(n int) string {
	account := u.Changes[n].Subject.Account
	if account == "" || account == u.Order.Login || slices.Contains(u.Order.Admins, account) {
		return ""
	}
	return leavesAccessOf + account
}

// keepLaterLayers keeps what has to go back only if this layer lets nobody in.
func (u *undoing) keepLaterLayers(n int) string {
	if u.Order.Layer == 0 || u.layers[n] <= u.Order.Layer {
		return ""
	}
	return "the undo of a lock-out ends as soon as an admin gets in"
}

// keepWorkingLogin keeps sshd, PAM and sudo while an admin gets in, so that no leaver returns with them.
func (u *undoing) keepWorkingLogin(n int) string {
	isFaulty := func(id string) bool { return slices.Contains(u.Order.Faulty, id) }
	switch c := u.Changes[n]; {
	case !u.Order.KeepsLogin || tested.FindLayer(c.Subject) != tested.LayerLogin:
		return ""
	case u.Order.HasServerFailed && tested.IsOfSSHD(c), slices.ContainsFunc(c.Owners, isFaulty):
		return ""
	}
	return "while an admin gets in, an automatic undo leaves sshd, PAM and sudo alone"
}

// keepMovedLogin keeps the new way in, because the former one may be closed for good.
func (u *undoing) keepMovedLogin(n int) string {
	s := u.Changes[n].Subject
	if !u.Order.HasMoved || !s.IsGate {
		return ""
	}
	// Each command counts as a gate. Its undo is a risk only when a lasting command may have closed the former way.
	if s.Kind == model.ObjectCommand && !u.HasPins {
		return ""
	}
	return "the login has moved with this run"
}

// keepLeaversOut keeps a shared file of sudo or sshd whose return would change who has access.
func (u *undoing) keepLeaversOut(n int) string {
	if users := u.leavers[n]; users != "" {
		return leavesAccessOf + users
	}
	return ""
}

// mayEndLockOut reports whether the return of an object may let in the admin who is locked out.
func (u *undoing) mayEndLockOut(n int) bool {
	if u.Order.Layer > 0 {
		return true
	}
	s, isLockedOut := u.Changes[n].Subject, u.Order.Login != "" || u.Order.IsOfPort()
	return isLockedOut && s.IsGate && s.Kind != model.ObjectCommand
}

// readmits reports whether the undo of a layer may give somebody access again with an object.
func (u *undoing) readmits(n int) bool {
	c := u.Changes[n]
	if u.Order.Layer == 0 || c.WasAbsent {
		return false
	}
	return c.Subject.Account != "" || model.FindGrantor(c.Subject.Name) == "sudo"
}
