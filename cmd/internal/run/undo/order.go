package undo

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Order says what an undo takes back.
type Order struct {
	Only        []string `json:"only,omitempty"` // ids or names of resources and instances; nil for the run
	Force       bool     `json:"force,omitempty"`
	IsAutomatic bool     `json:"automatic,omitempty"`
	Worse       []string `json:"worse,omitempty"`
	Login       string   `json:"login,omitempty"` // the account that the run has locked out
	// HasMoved says that the run has moved the login. The former one may be closed for good.
	HasMoved bool `json:"moved,omitempty"`
	// Lost are the admins who have lost their access, with an account that is still open. When no admin is
	// left, one of them becomes Login.
	Lost []string `json:"lost,omitempty"`
	// Replaced are the admins who have lost their access in a run that has made a new one.
	Replaced []string `json:"replaced,omitempty"`
	// Selection is that of the run which an automatic undo takes back.
	Selection model.Selection `json:"selection,omitzero"`
	Sight     Sight           `json:"sight,omitempty"` // of that run
	// OnlyRefreshes repeats the refreshes that have failed in the last undo, and nothing else.
	OnlyRefreshes bool `json:"only_refreshes,omitempty"`

	// Layer is set after a lock-out that the test of the key access has found. The accounts of Admins then go back too.
	Layer  Layer    `json:"layer,omitempty"`
	Admins []string `json:"admins,omitempty"`
	// KeepsLogin is set when an admin still gets in. The undo then leaves the ssh server, PAM and sudo alone, because
	// their former files may admit a leaver. The Faulty resources, and an ssh server that has failed, are the exceptions.
	KeepsLogin      bool     `json:"keeps_login,omitempty"`
	Faulty          []string `json:"faulty,omitempty"`
	HasServerFailed bool     `json:"sshd_failed,omitempty"`
}

// Layer says how far the undo of a lock-out reaches. Package lockout/tested has the layers; any other undo has 0.
type Layer int

// IsLockOut reports whether the run has locked out its caller, or every admin.
func (o *Order) IsLockOut() bool { return o.Login != "" || slices.Contains(o.Worse, model.CheckAdmin) }

// IsGuessed reports whether an automatic undo has no test of the key access that tells whose access may return.
func (o *Order) IsGuessed() bool { return o.IsAutomatic && o.Layer == 0 && !o.KeepsLogin }

// IsOfPort reports whether the run has given the ssh server a port on which no one will reach it.
func (o *Order) IsOfPort() bool { return slices.Contains(o.Worse, model.CheckPort) }

// endsLockOut reports whether the undo has to let somebody in again, now or at the next start of the ssh server.
func (o *Order) endsLockOut() bool { return o.IsLockOut() || o.IsOfPort() || o.Layer > 0 }

// names reports whether the order is about a step.
func (o *Order) names(s *step) bool {
	_, name, _ := strings.Cut(s.ID, "#")
	isNamed := func(id string) bool { return slices.Contains(o.Only, id) }
	switch {
	case o.OnlyRefreshes:
		return false
	case o.Only == nil:
		return true
	case isNamed(s.ID) || isNamed(name) || slices.ContainsFunc(s.Instances, isNamed):
		return true
	}
	// A removal belongs to the resources that have waited for it.
	return o.IsAutomatic && slices.ContainsFunc(s.Followers, isNamed)
}

// Concerns reports whether the run has changed something that an order is about, beyond refreshing it.
func (r *Record) Concerns(o Order) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool { return o.names(s) && !r.onlyRefreshes(s) })
}

// Refreshes reports whether a change of the record has a subscriber with an id. A nil record has none.
func (r *Record) Refreshes(id string) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool { return slices.Contains(s.Subscribers, id) })
}

func (r *Record) onlyRefreshes(s *step) bool {
	if s.Lasting != "" || s.Stays {
		return false
	}
	return !slices.ContainsFunc(s.Items, func(n int) bool { return !r.items[n].isRefresh() })
}
