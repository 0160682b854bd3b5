package model

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"
)

// UndoMode says whether an apply records what it changes, and whether it takes itself back.
type UndoMode string

// The values of undo in a manifest.
const (
	UndoAuto   UndoMode = "auto"
	UndoManual UndoMode = "manual"
	UndoNever  UndoMode = "never"
)

// Reversal says how the change of a resource can be taken back. A change without one cannot. An empty
// one says that there is nothing to take back.
type Reversal struct {
	Subjects []Subject // each is described before the resource acts
	Lasting  string    // the part of the change that cannot be undone, such as "it upgrades nginx"
	Advice   string    // how to change that
	// Remainder is a part of the change that an undo leaves, such as a migration. Unlike Lasting, it pins nothing.
	Remainder string
	// Goal is a sum of what the resource declares, for a diff that does not show all of it. By it a later
	// run tells a correction from the change that was undone. "" where it is not known.
	Goal string
}

// Subject is an object that a resource is about to change, or a part of one.
type Subject struct {
	Object
	Part     string `json:"part,omitempty"`
	Reverser string `json:"reverser"`         // the name of the Reverser that describes it
	Detail   string `json:"detail,omitempty"` // what else the reverser needs, in its own form; may hold secrets
	// Account is the user whose way into the machine it is. An automatic undo returns it only for a login that was lost.
	Account string `json:"account,omitempty"`
	// Revokes says that the change takes the login of Account, or one of its groups.
	Revokes bool `json:"revokes,omitempty"`
	// HasSecret says that the change replaces a secret. No report shows the object's content.
	HasSecret bool `json:"has_secret,omitempty"`
	// IsGate says that a change of it can close a login.
	IsGate bool `json:"is_gate,omitempty"`
	// IsKey says that it is some of the ssh keys of Account.
	IsKey bool `json:"is_key,omitempty"`
	// IsForAnother says that the change does the work of another resource. When that one has reported it, the subject is its own.
	IsForAnother bool `json:"is_for_another,omitempty"`
}

// ObjectCommand is the kind of the subject of a command, whose name is the id of its resource. With the part
// Whole, its step is the command's own undo, and runs before anything else returns.
const ObjectCommand = "command"

// PartRefresh is the part of a subject whose step acts on a refresh: that of a service, or a command with undo: again.
const PartRefresh = "refresh"

// PartStarted is the part of a unit that says whether it runs.
const PartStarted = "started"

// Description is an object as it is at one moment.
type Description struct {
	IsAbsent bool   `json:"absent,omitempty"` // for a part of a unit: it is not started, or not enabled
	State    []byte `json:"state,omitempty"`  // what the reverser needs to bring it back, in its own form
	// Sum is equal for equal objects, also after one has been brought back. With "" the object is never compared.
	Sum     string `json:"sum,omitempty"`
	Lasting string `json:"lasting,omitempty"` // why it cannot be brought back, such as its size
	// Grants are the rules of a file that says who may log in or use sudo, in their order.
	Grants []Grant `json:"grants,omitempty"`
}

// Grant is a rule of sudo or sshd, as far as it concerns one user.
type Grant struct {
	Program string `json:"program"`
	User    string `json:"user,omitempty"` // "" for a setting, or Anyone
	Rule    string `json:"rule,omitempty"` // equal for equal rules: a name, a space, and the rest
	Denies  bool   `json:"denies,omitempty"`
}

// FindGrantor returns the program that reads grants from a file, "sudo" or "sshd", or "".
func FindGrantor(file string) string {
	switch name, dir := path.Base(file), path.Base(path.Dir(file)); {
	case name == "sshd_config" || dir == "sshd_config.d":
		return "sshd"
	case name == "sudoers" || dir == "sudoers.d":
		return "sudo"
	}
	return ""
}

// Anyone is the user of a grant whose users are not known, as for an alias or a pattern.
const Anyone = "*"

// IsPersonal reports whether the grant concerns one known user.
func (g Grant) IsPersonal() bool { return g.User != "" && g.User != Anyone }

// Reverser describes the objects of a kind, and brings them back. It needs no manifest.
type Reverser struct {
	// Describe reads the machine anew. What is too large for State goes into files of dir, a private directory that
	// exists, and is on the disk when Describe returns. With the dir "", only IsAbsent, Sum and Grants are asked for.
	Describe func(ctx context.Context, s Subject, dir string) (Description, error)
	// Return returns the step that makes an object as it was. Its Check does not act when it is so already,
	// and sets Decision.Keep when the object has to stay: a step destroys no data. An object that was absent goes by
	// the rules of pruning.
	Return func(Return) Spec
}

// Return is an object that has to become as it was.
type Return struct {
	ID string // of the resource that has changed it
	Subject
	Former Description
	Dir    string   // as given to Describe
	Proofs []string // of the present record of its creation
	// IsForeign says that the object may have been changed since the run. The step backs up what it replaces.
	IsForeign bool
	// IsMixed says that something else has changed a file during the run. The step backs up what it replaces.
	IsMixed     bool
	IsAutomatic bool
	IsForced    bool
	// Paths are the former descriptions of all whole paths that the undo brings back.
	Paths map[string]Description
}

// Reentry is a way into the machine that a step of an undo opens again. With only Account, it is the login of that account.
type Reentry struct {
	Account      string
	Key, Comment string // the fingerprint of a key that returns, and the comment of its line
	Group        string // of which the account is a member again
	File         string // whose rules of sudo or sshd admit the account
}

// UndoReport tells of the run that an undo has taken back.
type UndoReport struct {
	Run   string   `json:"run"`
	Worse []string `json:"worse,omitempty"` // ids of the checks and services that made settle undo it by itself
	// Broken are the ids of those that the undo of a part of the run has made fail, so that the rest has gone back too.
	Broken []string `json:"broken,omitempty"`
	// Resources are the steps of an automatic undo. Those of settle undo are the resources of the report.
	Resources []ResourceReport `json:"resources,omitempty"`
	Stayed    []Stayed         `json:"stayed,omitempty"`
	// Outside are the ids of the changed resources that an automatic undo has left, because no failure covers them.
	Outside []string `json:"outside,omitempty"`
	Secrets []string `json:"secrets,omitempty"` // ids of the restored resources that hold a secret
	// Readmitted are the ids of the resources whose account, keys or rules of sudo are back after a lock-out.
	Readmitted []string  `json:"readmitted,omitempty"`
	Rollout    time.Time `json:"rollout,omitzero"` // when the apply over ssh began that the run was part of
	// Held are the ids of the resources that are on hold because of this undo.
	Held []string `json:"held,omitempty"`
}

// IsUndone reports whether the run has taken itself back.
func (r *Report) IsUndone() bool { return r.Undo != nil && len(r.Undo.Worse) > 0 }

// ListLeft returns the ids of the resources of which the undo has left a change.
func (u *UndoReport) ListLeft() (ids []string) {
	for _, s := range u.Stayed {
		ids = addNew(ids, []string{s.ID})
	}
	return addNew(ids, u.Outside)
}

// Stayed is a change that an undo has left.
type Stayed struct {
	ID     string `json:"id"` // of the resource
	Object Object `json:"object,omitzero"`
	Reason string `json:"reason"`
	// NeedsForce says that settle undo --force would take it back.
	NeedsForce bool `json:"needs_force,omitempty"`
}

// Held lists the resources that an apply skips, because they would repeat what was undone.
type Held struct {
	Run       string   `json:"run"` // that was undone
	Resources []string `json:"resources"`
	// Worse are the ids of the checks and services for which that run was undone. It is empty after
	// settle undo and after a lock-out.
	Worse []string `json:"worse,omitempty"`
	Again int      `json:"again,omitempty"` // with Worse: the value of the key again that would end the hold
	// HasFailed says that nothing was undone: the change has failed in that run, and its type has asked for the hold.
	HasFailed bool `json:"failed,omitempty"`
	// Holds are the single holds, if there are several. The other fields then join them, under the newest run.
	Holds []SingleHold `json:"holds,omitempty"`
}

// SingleHold is one hold of a Held, with the same fields.
type SingleHold struct {
	Run       string   `json:"run"`
	Resources []string `json:"resources"`
	Worse     []string `json:"worse,omitempty"`
	Again     int      `json:"again,omitempty"`
	HasFailed bool     `json:"failed,omitempty"`
}

// ListHolds returns the single holds.
func (h *Held) ListHolds() []SingleHold {
	if len(h.Holds) == 0 {
		return []SingleHold{{Run: h.Run, Resources: h.Resources, Worse: h.Worse, Again: h.Again, HasFailed: h.HasFailed}}
	}
	return h.Holds
}

// JoinHolds returns one Held for some holds, or nil without any.
func JoinHolds(holds []SingleHold) *Held {
	if len(holds) == 0 {
		return nil
	}
	joined := &Held{HasFailed: true}
	for _, h := range holds {
		joined.Run, joined.Again, joined.HasFailed = max(joined.Run, h.Run), max(joined.Again, h.Again), joined.HasFailed && h.HasFailed
		joined.Resources, joined.Worse = addNew(joined.Resources, h.Resources), addNew(joined.Worse, h.Worse)
	}
	if slices.ContainsFunc(holds, func(h SingleHold) bool { return len(h.Worse) == 0 }) { // the key again does not end all
		joined.Worse, joined.Again = nil, 0
	}
	if len(holds) > 1 {
		joined.Holds = holds
	}
	return joined
}

func addNew(list, more []string) []string {
	return append(list, slices.DeleteFunc(slices.Clone(more), func(id string) bool { return slices.Contains(list, id) })...)
}

// AgeOfRun returns how long ago a run began, by the time in its id. An id without one is very old.
func AgeOfRun(run string, now time.Time) time.Duration {
	stamp, _, _ := strings.Cut(run, "-")
	began, _ := time.Parse("20060102T150405Z", stamp)
	return now.Sub(began)
}
