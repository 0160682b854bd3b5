package guessed

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// Sight goes by how the run was started.
func (g *guesser) Sight() undo.Sight {
	switch {
	case !g.run.Rollout.IsZero():
		return undo.SeesLogin
	case os.Getenv("SUDO_USER")+os.Getenv("SSH_CONNECTION") != "":
		return undo.SeesCaller
	}
	return undo.SeesFiles
}

// Unseen is the hold of a lock-out, for a run that might not notice that lock-out again. Such a run cannot tell a
// correction from the same mistake. So it changes no undone object under any id, and no file of sshd or sudo.
// It still takes a leaver's access.
type Unseen struct {
	guesser       *guesser
	hold          *undo.Hold
	skipsSudoFile bool // ListHeld has found one, which may be the successor of another
}

// FindUnseen compares the sight of the run with that of the undone one.
func (g *guesser) FindUnseen(hold *undo.Hold) *Unseen {
	if !hold.Escapes(g.Sight()) {
		return nil
	}
	return &Unseen{guesser: g, hold: hold}
}

// Explain returns the note of a run that has skipped something.
func (*Unseen) Explain() (message, suggestion string) {
	return "an undone run had locked its caller out, which this run might not notice, so it also leaves the files of sshd and sudo",
		"apply the correction in the same way as that run, from your own machine if it came from there"
}

// ListOwners returns the resources that have an undone object, or a file of sudo or sshd.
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

// ListHeld returns the changes to hold, as undo.Hold.Changes, from a plan that includes ListOwners. It returns nil
// when no such change is due. It has to be called before JudgeRemoval.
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
		case isUndone && o.Status != model.Stable: // it may become due during the run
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

// listFilesOf returns the files of sshd or of sudo that a checked resource changes.
func listFilesOf(grantor string, o *model.Result) []model.Subject {
	if o.Reversal == nil {
		return nil
	}
	isOther := func(s model.Subject) bool { return model.FindGrantor(s.Name) != grantor }
	return slices.DeleteFunc(slices.Clone(o.Reversal.Subjects), isOther)
}

// changesRules reports whether a checked resource changes a file of sshd or sudo, other than by removing that of a leaver.
func (u *Unseen) changesRules(ctx context.Context, o *model.Result) bool {
	if len(listFilesOf("sshd", o)) > 0 {
		return true
	}
	return slices.ContainsFunc(listFilesOf("sudo", o), func(file model.Subject) bool {
		return o.Action != model.ActionRemove || u.mayBeNeeded(ctx, file)
	})
}

// mayBeNeeded reports whether a file of sudo may be what lets a remaining admin in.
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

// Removal says how a hold treats a due removal.
type Removal int

// The kinds of removals.
const (
	OtherRemoval   Removal = iota // it waits while any change is held
	RepeatsRemoval                // it is held itself
	LeaversRemoval                // it takes a leaver's access, and does not wait
)

// JudgeRemoval judges a due removal of an object that has left the manifest. skipsChanges says that the hold
// is in force for declared resources.
func (u *Unseen) JudgeRemoval(ctx context.Context, left model.Object, checked *model.Result, skipsChanges bool) Removal {
	switch {
	case u.changesRules(ctx, checked):
		return RepeatsRemoval
	case skipsChanges && u.isOfDepartedGroup(left): // a held file may still name a renamed group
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
