package guessed

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// LockOutDetection implements Guesses. The result depends on whether the run was started over ssh, by a logged-in user, or unattended.
func (g *guesser) LockOutDetection() undo.LockOutDetection {
	switch {
	case !g.run.Rollout.IsZero():
		return undo.DetectByLogin
	case os.Getenv("SUDO_USER")+os.Getenv("SSH_CONNECTION") != "":
		return undo.DetectForCaller
	}
	return undo.DetectFromConfig
}

// StrictHold tightens the undo hold after a lockout, for a run that could not detect that lockout and so cannot tell a fix from
// the same mistake. Such a run changes no rolled-back object, under any resource id, and no sshd or sudo file. It still
// revokes a removed user's access.
type StrictHold struct {
	guesser       *guesser
	hold          *undo.Hold
	skipsSudoFile bool // ListHeld saw a pending sudoers write, which may replace another file
}

// FindStrictHold implements Guesses. It compares this run's ability to detect a lockout with the rolled-back run's.
func (g *guesser) FindStrictHold(hold *undo.Hold) *StrictHold {
	if !hold.IsUndetectableWith(g.LockOutDetection()) {
		return nil
	}
	return &StrictHold{guesser: g, hold: hold}
}

// Explain returns the note to show if the run skipped changes because of these rules.
func (*StrictHold) Explain() (message, suggestion string) {
	return "an undone run had locked its caller out, which this run might not notice, so it also leaves the files of sshd and sudo",
		"apply the correction in the same way as that run, from your own machine if it came from there"
}

// ListOwners returns the ids of the resources that manage a rolled-back login-related object, or a sudo or sshd file.
func (u *StrictHold) ListOwners(whole *model.Manifest) (ids []string) {
	isHeld := func(c model.Claim) bool {
		return c.IsExclusive() && (u.hold.HasLoginObject(c.Object) || model.FindGrantor(c.Name) != "")
	}
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if r.Off == nil && slices.ContainsFunc(r.Objects.Claims, isHeld) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// ListHeld returns the changes to block, in the format of undo.Hold.Changes, or nil if none is pending. planned must cover
// the resources of ListOwners. Call it before ClassifyRemoval.
func (u *StrictHold) ListHeld(ctx context.Context, planned []model.Result) map[string]string {
	u.skipsSudoFile = slices.ContainsFunc(planned, func(o model.Result) bool {
		return wouldAct(&o) && o.Action != model.ActionRemove && len(listFilesOf("sudo", &o)) > 0
	})
	changes, isAnyDue := map[string]string{}, false
	for n := range planned {
		o := &planned[n]
		switch isUndone := u.hold.Concerns(o); {
		case wouldAct(o) && (isUndone || u.changesRules(ctx, o)):
			changes[o.ID] = ""
			isAnyDue = true
		case isUndone && o.Status != model.Stable: // it may need a change later in the run
			changes[o.ID] = ""
		}
	}
	if !isAnyDue {
		return nil
	}
	return changes
}

func wouldAct(o *model.Result) bool {
	isLikely := o.Status == model.MayRun && o.Change.DiffSum != ""
	return o.Status == model.WouldRun || isLikely
}

// listFilesOf returns the files of grantor ("sshd" or "sudo") that a resource would change.
func listFilesOf(grantor string, o *model.Result) []model.UndoTarget {
	if o.Reversal == nil {
		return nil
	}
	isOther := func(s model.UndoTarget) bool { return model.FindGrantor(s.Name) != grantor }
	return slices.DeleteFunc(slices.Clone(o.Reversal.Targets), isOther)
}

// changesRules reports whether a resource would change an sshd or sudo file. Deleting a removed user's sudoers file does
// not count.
func (u *StrictHold) changesRules(ctx context.Context, o *model.Result) bool {
	if len(listFilesOf("sshd", o)) > 0 {
		return true
	}
	return slices.ContainsFunc(listFilesOf("sudo", o), func(file model.UndoTarget) bool {
		return o.Action != model.ActionRemove || u.mayBeNeeded(ctx, file)
	})
}

// mayBeNeeded reports whether a remaining admin may depend on a sudoers file.
func (u *StrictHold) mayBeNeeded(ctx context.Context, file model.UndoTarget) bool {
	now, err := u.guesser.machine.Reversers()[file.Reverser].Describe(ctx, file, "")
	if err != nil {
		return true
	}
	return slices.ContainsFunc(now.Grants, func(g model.Grant) bool {
		if !g.IsPersonal() {
			return true
		}
		return u.skipsSudoFile && !u.guesser.isRemovedUser(g.User)
	})
}

// Removal classifies how an undo hold treats a pending removal.
type Removal int

// The kinds of removals.
const (
	OtherRemoval       Removal = iota // waits while any change is blocked by an undo hold
	HeldRemoval                       // is itself blocked by the undo hold
	OffboardingRemoval                // revokes a removed user's access, and does not wait
)

// ClassifyRemoval classifies the pending removal of an orphaned object. skipsChanges means that the undo hold currently blocks
// declared resources.
func (u *StrictHold) ClassifyRemoval(ctx context.Context, left model.Object, checked *model.Result, skipsChanges bool) Removal {
	switch {
	case u.changesRules(ctx, checked):
		return HeldRemoval
	case skipsChanges && u.isInOrphanedGroup(left): // a blocked file may still use a renamed group's old name
		return HeldRemoval
	case left.Kind == model.ObjectUser || len(listFilesOf("sudo", checked)) > 0:
		return OffboardingRemoval
	}
	return OtherRemoval
}

func (u *StrictHold) isInOrphanedGroup(left model.Object) bool {
	_, group, _ := strings.Cut(left.Name, " in ")
	return left.Kind == model.ObjectMembership && u.guesser.isOrphaned(model.GroupObject(group))
}
