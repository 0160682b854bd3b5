package guessed

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// Sight implements Guesses. The result depends on whether the run was started over ssh, by a logged-in user, or unattended.
func (g *guesser) Sight() undo.Sight {
	switch {
	case !g.run.Rollout.IsZero():
		return undo.SeesLogin
	case os.Getenv("SUDO_USER")+os.Getenv("SSH_CONNECTION") != "":
		return undo.SeesCaller
	}
	return undo.SeesFiles
}

// Unseen tightens the undo hold after a lockout, for a run that could not detect that lockout and so cannot tell a fix from
// the same mistake. Such a run changes no rolled-back object, under any resource id, and no sshd or sudo file. It still
// revokes a removed user's access.
type Unseen struct {
	guesser       *guesser
	hold          *undo.Hold
	skipsSudoFile bool // ListHeld saw a pending sudoers write, which may replace another file
}

// FindUnseen implements Guesses. It compares this run's ability to detect a lockout with the rolled-back run's.
func (g *guesser) FindUnseen(hold *undo.Hold) *Unseen {
	if !hold.Escapes(g.Sight()) {
		return nil
	}
	return &Unseen{guesser: g, hold: hold}
}

// Explain returns the note to show if the run skipped changes because of these rules.
func (*Unseen) Explain() (message, suggestion string) {
	return "an undone run had locked its caller out, which this run might not notice, so it also leaves the files of sshd and sudo",
		"apply the correction in the same way as that run, from your own machine if it came from there"
}

// ListOwners returns the ids of the resources that manage a rolled-back login-related object, or a sudo or sshd file.
func (u *Unseen) ListOwners(whole *model.Manifest) (ids []string) {
	isHeld := func(c model.Claim) bool {
		return c.IsExclusive() && (u.hold.HasGate(c.Object) || model.FindGrantor(c.Name) != "")
	}
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if r.Off == "" && slices.ContainsFunc(r.Objects, isHeld) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// ListHeld returns the changes to block, in the format of undo.Hold.Changes, or nil if none is pending. planned must cover
// the resources of ListOwners. Call it before JudgeRemoval.
func (u *Unseen) ListHeld(ctx context.Context, planned []model.Result) map[string]string {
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
func listFilesOf(grantor string, o *model.Result) []model.Subject {
	if o.Reversal == nil {
		return nil
	}
	isOther := func(s model.Subject) bool { return model.FindGrantor(s.Name) != grantor }
	return slices.DeleteFunc(slices.Clone(o.Reversal.Subjects), isOther)
}

// changesRules reports whether a resource would change an sshd or sudo file. Deleting a removed user's sudoers file does
// not count.
func (u *Unseen) changesRules(ctx context.Context, o *model.Result) bool {
	if len(listFilesOf("sshd", o)) > 0 {
		return true
	}
	return slices.ContainsFunc(listFilesOf("sudo", o), func(file model.Subject) bool {
		return o.Action != model.ActionRemove || u.mayBeNeeded(ctx, file)
	})
}

// mayBeNeeded reports whether a remaining admin may depend on a sudoers file.
func (u *Unseen) mayBeNeeded(ctx context.Context, file model.Subject) bool {
	now, err := u.guesser.machine.Reversers()[file.Reverser].Describe(ctx, file, "")
	if err != nil {
		return true
	}
	return slices.ContainsFunc(now.Grants, func(g model.Grant) bool {
		if !g.IsPersonal() {
			return true
		}
		return u.skipsSudoFile && !u.guesser.isLeaver(g.User)
	})
}

// Removal classifies how an undo hold treats a pending removal.
type Removal int

// The kinds of removals.
const (
	OtherRemoval   Removal = iota // waits while any change is blocked by an undo hold
	RepeatsRemoval                // is itself blocked by the undo hold
	LeaversRemoval                // revokes a removed user's access, and does not wait
)

// JudgeRemoval classifies the pending removal of an orphaned object. skipsChanges means that the undo hold currently blocks
// declared resources.
func (u *Unseen) JudgeRemoval(ctx context.Context, left model.Object, checked *model.Result, skipsChanges bool) Removal {
	switch {
	case u.changesRules(ctx, checked):
		return RepeatsRemoval
	case skipsChanges && u.isOfDepartedGroup(left): // a blocked file may still use a renamed group's old name
		return RepeatsRemoval
	case left.Kind == model.ObjectUser || len(listFilesOf("sudo", checked)) > 0:
		return LeaversRemoval
	}
	return OtherRemoval
}

func (u *Unseen) isOfDepartedGroup(left model.Object) bool {
	_, group, _ := strings.Cut(left.Name, " in ")
	return left.Kind == model.ObjectMembership && u.guesser.hasLeft(model.GroupObject(group))
}
