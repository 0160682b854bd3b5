// Package group implements the `group` resource type for local groups. Package resources registers it. Start at [Type].
package group

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

var properties = []model.Property{
	{Name: "group", Kind: model.Line, Default: "the name", Meaning: "the name of the group", Example: "admins"},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Example: "absent",
		Meaning: "whether the group must exist. The primary group of a user cannot be removed",
	},
	{
		Name: "gid", Kind: model.Int, Default: "unchanged; new groups: a free one", Example: "2000",
		Meaning: "its number. Files keep the old one when it changes",
	},
	{Name: "system", Kind: model.Bool, Default: "false", Meaning: "give a new group a gid from the range for services", Example: "true"},
}

// Type returns the group type.
func Type(db *passwd.Database) model.Type {
	return model.Type{
		Name:       "group",
		Meaning:    "a local group; its members are declared at each user",
		More:       "Users and files that name the group wait for it without require. A group of a directory service is never changed, and no local group of its name is created while the directory answers.",
		Example:    "- admins: {}\n- shop: {system: true, gid: 950}",
		Properties: properties,
		Decode:     func(b *model.Body) model.Spec { return decode(db, b) },
		Remove:     func(left model.Leftover) model.Spec { return remove(db, left) },
	}
}

// group is a declared group resource.
type group struct {
	db     *passwd.Database
	name   string
	gid    *uint32 // nil: not declared
	system bool
	absent bool
}

func decode(db *passwd.Database, b *model.Body) model.Spec {
	name, property := passwd.DecodeName(b)
	g := &group{db: db, name: name, gid: db.DecodeID(b, "gid"), system: b.Bool("system"), absent: b.Text("ensure") == "absent"}
	spec := &passwd.Spec{
		DB: db, Account: model.GroupObject(name), Names: passwd.Names{Groups: []string{name}},
		Timeout: b.Duration("timeout"), Decide: g.decide,
	}
	if g.absent {
		b.Removes(property, spec.Account)
		b.Needs(passwd.Everyone())
	} else {
		b.Owns(property, spec.Account, model.Whole)
	}
	if g.gid != nil && !g.absent { // other resources may refer to the group by gid
		b.Provides(model.GroupObject(passwd.FormatID(*g.gid)))
	}
	if !b.Off {
		db.Expect(spec.Names)
		db.DeclareGroup(name, !g.absent)
	}
	return spec.Drive()
}

// find returns the existing group, or nil if it is missing or an earlier resource plans to remove it.
func (g *group) find(t *passwd.Table, ahead *model.PlannedState) *passwd.Group {
	if outcome, _ := ahead.Of(model.GroupObject(g.name)); outcome.Absent { // e.g. removed along with its user
		return nil
	}
	return t.Group(g.name)
}

func (g *group) decide(t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
	defer noteReversal(t, c)
	switch have := g.find(t, ahead); {
	case g.absent:
		c.Traces = []model.Trace{{Object: c.Account, How: model.TraceGone}}
		return g.delete(t, ahead, c)
	case have == nil:
		g.create(t, c)
	case g.gid == nil || *g.gid == have.GID:
		c.Traces = []model.Trace{{Object: c.Account, How: model.TraceSeen, Proof: passwd.FormatID(have.GID)}}
		return nil
	default:
		gid := passwd.FormatID(*g.gid)
		c.Differs("gid", passwd.FormatID(have.GID), gid)
		if have.Remote {
			return passwd.RefuseRemote(c)
		}
		c.Run("groupmod", "--gid", gid, g.name)
		c.Traces = []model.Trace{{Object: c.Account, How: model.TraceChanged, Proof: gid}}
	}
	return g.foresee(t, ahead, c)
}

func (g *group) create(t *passwd.Table, c *passwd.Change) {
	c.Create()
	argv := []string{"groupadd"}
	if g.gid != nil {
		c.Differs("gid", "", passwd.FormatID(*g.gid))
		argv = append(argv, "--gid", passwd.FormatID(*g.gid))
	} else if gid, ok := g.db.FindFormerGID(t, g.name, g.system); ok {
		argv = append(argv, "--gid", passwd.FormatID(gid))
	} else {
		argv = append(argv, g.db.SpareGID(t, g.system, nil)...)
	}
	if g.system {
		c.Differs("system", "", "true")
		argv = append(argv, "--system")
	}
	c.Run(append(argv, g.name)...)
	c.Traces = []model.Trace{{Object: c.Account, How: model.TraceCreated, Proof: passwd.UnknownID}}
	c.Finish = func(_ context.Context, t *passwd.Table, effect *model.Effect) error {
		if made := t.Group(g.name); made != nil {
			effect.Traces = []model.Trace{{Object: c.Account, How: model.TraceCreated, Proof: passwd.FormatID(made.GID)}}
		}
		return nil
	}
}

// foresee records the planned state of a new or renumbered group. It fails if the gid is taken.
func (g *group) foresee(t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
	if g.gid == nil {
		c.Leaves = []model.Outcome{{Object: c.Account}}
		return nil
	}
	gid := passwd.FormatID(*g.gid)
	values := map[string]string{"gid": gid}
	c.Leaves = []model.Outcome{{Object: c.Account, Values: values}, {Object: model.GroupObject(gid), Values: values}}
	if other := t.GroupOf(*g.gid); other != nil {
		if _, changes := ahead.Of(model.GroupObject(other.Name)); !changes {
			return c.RefuseID("gid "+gid, model.GroupObject(other.Name))
		}
	}
	return nil
}

func (g *group) delete(t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
	have := g.find(t, ahead)
	if have == nil {
		return nil
	}
	c.Remove(have.GID)
	switch users := listPrimary(t, ahead, have); {
	case have.Remote:
		return passwd.RefuseRemote(c)
	case len(users) > 0:
		return fmt.Errorf("refusing to remove %s: it is the primary group of %s; remove the user first, or give it another group", g.name, model.ListPaths(users))
	case passwd.GrantsSudo(g.name) && slices.Contains(have.Members, passwd.Caller()):
		return passwd.RefuseForCaller("remove the group " + g.name)
	}
	c.Run("groupdel", g.name)
	return nil
}

// listPrimary returns the users whose primary group will still be g.
func listPrimary(t *passwd.Table, ahead *model.PlannedState, g *passwd.Group) (names []string) {
	for _, u := range t.Users() {
		if u.GID != g.GID {
			continue
		}
		if outcome, _ := ahead.Of(model.UserObject(u.Name)); !outcome.Absent && outcome.Values["group"] == "" {
			names = append(names, u.Name)
		}
	}
	return names
}

// listStrangers returns the group's members that no resource declares, and that the run neither deletes nor takes out of
// the group.
func listStrangers(c *passwd.Change, ahead *model.PlannedState, g *passwd.Group) []string {
	return slices.DeleteFunc(slices.Clone(g.Members), func(name string) bool {
		for _, o := range []model.Object{model.UserObject(name), passwd.Membership(name, g.Name), passwd.Membership(name, passwd.FormatID(g.GID))} {
			if outcome, _ := ahead.Of(o); outcome.Absent {
				return true
			}
		}
		return c.Owner != nil && c.Owner(model.UserObject(name)) != ""
	})
}

// remove returns the step that prunes a group that settle created and the manifest no longer declares.
func remove(db *passwd.Database, left model.Leftover) model.Spec {
	g := &group{name: left.Name, absent: true}
	decide := func(t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
		defer noteReversal(t, c)
		have := g.find(t, ahead)
		if have == nil || have.Remote {
			return nil
		}
		switch users, strangers := listPrimary(t, ahead, have), listStrangers(c, ahead, have); {
		case !passwd.IsProof(left.Proofs, have.GID):
			c.Keep = "its gid is not the one that settle gave it"
		case len(users) > 0:
			c.Keep = "it is the primary group of " + model.ListPaths(users)
		case len(strangers) > 0:
			c.Keep = "it has members that no resource declares: " + model.ListPaths(strangers)
		default:
			c.Prepare = func() error { return db.NoteGroup(have) }
			return g.delete(t, ahead, c)
		}
		return nil
	}
	return (&passwd.Spec{DB: db, Account: left.Object, Decide: decide}).Drive()
}
