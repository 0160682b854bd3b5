package undo

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Order is a rollback request: which changes to roll back, and why.
type Order struct {
	Only        []string `json:"only,omitempty"` // ids or names of resources and role instances; nil means all
	Force       bool     `json:"force,omitempty"`
	IsAutomatic bool     `json:"automatic,omitempty"`
	Worse       []string `json:"worse,omitempty"`
	Login       string   `json:"login,omitempty"` // the account that the run locked out
	// Stop is the value for Cause.Stop.
	Stop
	// IsCutShort is set if a signal has ended the `patience`. The release might still have started, so it is not held.
	IsCutShort bool `json:"cut_short,omitempty"`
	// HasMoved is set if the run switched to a new ssh login. The old login may no longer work.
	HasMoved bool `json:"moved,omitempty"`
	// Lost lists the admins who lost access, but whose accounts are still enabled. If no admin is left, one of them becomes
	// Login.
	Lost []string `json:"lost,omitempty"`
	// Replaced lists the admins who lost access in a run that also added a new admin.
	Replaced []string `json:"replaced,omitempty"`
	// Selection is the --only and tag filter of the run that is rolled back automatically.
	Selection model.Selection  `json:"selection,omitzero"`
	Detection LockOutDetection `json:"sight,omitempty"` // how well that run could detect a lockout
	// IsRepeated runs an `undo` command once more, if its command has run more often. See executions.go.
	IsRepeated bool `json:"repeated,omitempty"`
	// OnlyRefreshes restores nothing, and only retries the refreshes that failed in the last rollback.
	OnlyRefreshes bool `json:"only_refreshes,omitempty"`
	// KeepsAccess excludes accounts, ssh keys, sudo rules and narrowed firewall rules from `settle undo`. See ReviewAccess.
	KeepsAccess bool `json:"keeps_access,omitempty"`

	// Layer is set if the `access` login test found a lockout. The accounts in Admins may then be restored too.
	Layer  Layer    `json:"layer,omitempty"`
	Admins []string `json:"admins,omitempty"`
	// KeepsLogin is set if an admin can still log in. The ssh server, PAM and sudo are then not rolled back, because their old files
	// may admit a removed user. The exceptions are the resources in Faulty, and the ssh server if HasServerFailed.
	KeepsLogin      bool     `json:"keeps_login,omitempty"`
	Faulty          []string `json:"faulty,omitempty"`
	HasServerFailed bool     `json:"sshd_failed,omitempty"`
}

// Layer is a stage of a lockout rollback, as defined in package lockout/tested. It is 0 for any other rollback.
type Layer int

// IsLockOut reports whether the run locked out the user who started it, or every admin.
func (o *Order) IsLockOut() bool { return o.Login != "" || slices.Contains(o.Worse, model.CheckAdmin) }

// UsesHeuristics reports whether this is an automatic rollback without an `access` test result, so that heuristics decide whose
// access is restored.
func (o *Order) UsesHeuristics() bool { return o.IsAutomatic && o.Layer == 0 && !o.KeepsLogin }

// HasUnreachablePort reports whether the run configured the ssh server with an unreachable port.
func (o *Order) HasUnreachablePort() bool { return slices.Contains(o.Worse, model.CheckPort) }

// EndsLockOut reports whether the rollback is for a lockout, including one that would begin when the ssh server next starts.
func (o *Order) EndsLockOut() bool { return o.IsLockOut() || o.HasUnreachablePort() || o.Layer > 0 }

// includes reports whether step s is within the scope of the rollback.
func (o *Order) includes(s *step) bool {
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
	if o.IsAutomatic { // a removal is rolled back together with the resources that depended on it
		return slices.ContainsFunc(s.Followers, isNamed)
	}
	owner, _, _ := strings.Cut(s.ID, " (") // a further removal of a resource has an id such as "user#ben (login)"
	_, ownerName, _ := strings.Cut(owner, "#")
	return s.IsRemoval && (isNamed(owner) || isNamed(ownerName))
}

// Concerns reports whether the record has a change, other than a refresh, within the scope of o.
func (r *Record) Concerns(o Order) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool { return o.includes(s) && !r.onlyRefreshes(s) })
}

// CanRestore reports whether the record has a reversible change within the scope of o. r may be nil.
func (r *Record) CanRestore(o Order) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return o.includes(s) && slices.ContainsFunc(s.Items, func(n int) bool { return r.items[n].canRestore() })
	})
}

// Refreshes reports whether the resource id subscribes to any recorded change. r may be nil.
func (r *Record) Refreshes(id string) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool { return slices.Contains(s.Subscribers, id) })
}

func (r *Record) onlyRefreshes(s *step) bool {
	if s.Irreversible != "" || s.HasUndoFalse {
		return false
	}
	return !slices.ContainsFunc(s.Items, func(n int) bool { return !r.items[n].isRefresh() })
}
