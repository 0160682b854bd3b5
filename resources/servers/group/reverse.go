package group

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// description is the undo snapshot of a group. Memberships grant access, so they are restored with each user instead.
type description struct {
	GID uint32 `json:"gid"`
}

// noteReversal lists the objects to snapshot for undo. The group comes first, since it must be restored before its members.
func noteReversal(t *passwd.Table, c *passwd.Change) {
	if !c.NeedsReversal() {
		return
	}
	c.Reversal = &model.Reversal{Targets: []model.UndoTarget{passwd.Subject(c.Account)}}
	if c.Action == model.ActionRemove {
		for _, member := range t.Group(c.Account.Name).Members {
			s := passwd.Subject(model.UserObject(member))
			s.Revokes = true
			c.Reversal.Targets = append(c.Reversal.Targets, s)
		}
	}
}

// Reverser returns the functions that snapshot and restore groups for undo.
func Reverser(db *passwd.Database) model.Reverser {
	return model.Reverser{
		Describe: func(ctx context.Context, s model.UndoTarget, _ string) (model.Snapshot, error) {
			return passwd.Describe(ctx, db, passwd.Names{}, func(t *passwd.Table) (d *description, _ error) {
				if g := t.Group(s.Name); g != nil && !g.Remote {
					d = &description{g.GID}
				}
				return d, nil
			})
		},
		Return: func(r model.Return) model.Spec {
			if r.Former.IsAbsent {
				db.Depart(r.Object, r.Proofs)
				return remove(db, model.Leftover{ID: r.ID, Object: r.Object, Proofs: r.Proofs, IsStep: true})
			}
			return passwd.Return(db, r, passwd.Names{Groups: []string{r.Name}}, (&group{db: db, name: r.Name}).restore)
		},
	}
}

func (g *group) restore(former *description, t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
	g.gid = &former.GID
	holder, gid := t.GroupOf(former.GID), passwd.FormatID(former.GID)
	if holder == nil || holder.Name == g.name {
		return g.decide(t, ahead, c)
	}
	other := model.GroupObject(holder.Name)
	if _, changes := ahead.Of(other); changes {
		return g.decide(t, ahead, c)
	}
	if g.find(t, ahead) != nil || !g.db.Departs(other, holder.GID) {
		c.Leave(fmt.Sprintf("its gid %s now belongs to the group %s", gid, holder.Name))
		return nil
	}
	// The group that has the gid is to be removed, but groupdel would fail while it is the primary group of a user who is
	// removed later. Rename it instead.
	c.Create()
	c.Differs("gid", "", gid)
	c.Displace(other)
	c.Run("groupmod", "--new-name", g.name, holder.Name)
	c.Leaves = append(c.Leaves, model.Outcome{Object: c.Account, Values: map[string]string{"gid": gid}})
	return nil
}
