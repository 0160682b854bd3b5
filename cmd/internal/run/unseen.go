package run

import (
	"cmp"
	"context"
	"os/user"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// holdUnseen holds the planned changes of undone objects and of the files of sshd and sudo, and reports whether there are any.
func (s *supervisor) holdUnseen(ctx context.Context, planned []model.Result) (found bool) {
	s.holdsSudo = slices.ContainsFunc(planned, func(o model.Result) bool {
		return wouldAct(&o) && o.Action != model.ActionRemove && len(listFilesOf("sudo", &o)) > 0
	})
	changes := map[string]string{}
	for n := range planned {
		o := &planned[n]
		isHeld := wouldAct(o) && (s.unseen.Concerns(o) || s.changesRules(ctx, o))
		if isHeld || o.Status != model.Stable && s.unseen.Concerns(o) {
			changes[o.ID], found = "", found || isHeld
		}
	}
	if found {
		s.unseen.Changes = changes
	}
	return found
}

func wouldAct(o *model.Result) bool {
	return o.Status == model.WouldRun || o.Status == model.MayRun && o.Change.DiffSum != ""
}

// listFilesOf returns the files of sshd or of sudo that a checked resource changes.
func listFilesOf(grantor string, o *model.Result) []model.Subject {
	subjects := slices.Clone(cmp.Or(o.Reversal, &model.Reversal{}).Subjects)
	return slices.DeleteFunc(subjects, func(s model.Subject) bool { return model.FindGrantor(s.Name) != grantor })
}

// changesRules reports whether a checked resource changes a file of sshd or sudo, other than by removing that of a leaver.
func (s *supervisor) changesRules(ctx context.Context, o *model.Result) bool {
	mayBeNeeded := func(g model.Grant) bool { return !g.IsPersonal() || s.holdsSudo && !s.isLeaver(g.User) }
	return len(listFilesOf("sshd", o)) > 0 || slices.ContainsFunc(listFilesOf("sudo", o), func(file model.Subject) bool {
		if o.Action != model.ActionRemove {
			return true
		}
		now, err := s.newReversers(s.l.Redactor)[file.Reverser].Describe(ctx, file, "")
		return err != nil || slices.ContainsFunc(now.Grants, mayBeNeeded)
	})
}

func (s *supervisor) isLeaver(name string) bool {
	_, err := user.Lookup(name)
	return err != nil || s.hasLeft(model.UserObject(name))
}

// hasLeft reports whether settle has created an object that no resource asks for any more.
func (s *supervisor) hasLeft(o model.Object) bool {
	owns := func(r model.Resource) bool {
		return r.Off == "" && slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Object == o && c.Role == model.RoleOwns })
	}
	return slices.ContainsFunc(s.state.Creations, func(c *model.Creation) bool { return c.Object == o }) && !slices.ContainsFunc(s.l.Whole.Resources, owns)
}

// NoteRemoval remembers whether the hold concerns a due removal. Only its check names its objects.
func (s *supervisor) NoteRemoval(ctx context.Context, left model.Object, checked *model.Result) {
	hold := cmp.Or(s.hold, s.lifted)
	_, group, _ := strings.Cut(left.Name, " in ")
	switch {
	case hold != nil && hold.Concerns(checked):
		s.repeats.Store(checked.ID, true)
	case s.unseen == nil:
	case s.changesRules(ctx, checked),
		s.hold != nil && left.Kind == model.ObjectMembership && s.hasLeft(model.GroupObject(group)): // a held file may still name a renamed group
		s.repeats.Store(checked.ID, true)
	case left.Kind == model.ObjectUser || len(listFilesOf("sudo", checked)) > 0:
		s.leavers.Store(checked.ID, true)
	}
}

// AwaitsSight reports whether a resource is skipped until a run sees more.
func (s *supervisor) AwaitsSight(id string) bool {
	if s.hold == nil || s.unseen == nil {
		return false
	}
	_, isHeld := s.hold.Changes[id]
	return isHeld
}
