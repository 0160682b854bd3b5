package pkg

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// ReverserName identifies this package's Reverser in a model.UndoTarget.
const ReverserName = "package"

// The aspects of a package that undo tracks, besides model.Whole (whether it is installed).
const (
	partHold    = "hold"
	partMark    = "mark"    // whether it is marked as automatically installed
	partVersion = "version" // a dependency's version; only reported, and never blocks a rollback
)

// addSubject adds the given parts of a package to the decision's undo targets.
func (c *checking) addSubject(name string, parts ...string) {
	for _, part := range parts {
		s := model.UndoTarget{
			Object: model.PackageObject(name), Part: part, Reverser: ReverserName, Detail: c.r.origin(c.m),
			IsGate: kit.CanCloseLogin(name),
		}
		if !slices.Contains(c.d.Reversal.Targets, s) {
			c.d.Reversal.Targets = append(c.d.Reversal.Targets, s)
		}
	}
}

// reverse records in the decision how to roll back the resource's changes. v is the state before the transaction.
func (c *checking) reverse(v *view, needs []need) {
	if !c.ask.NeedsReversal {
		return
	}
	c.d.Reversal = &model.Reversal{Lasting: c.describeLasting(v, needs)}
	for _, n := range needs {
		switch {
		case n.remove:
			c.addSubject(n.name, model.Whole, partMark)
		case n.install && n.installed == "" && n.name != "":
			c.addSubject(n.name, model.Whole)
		}
		if n.hold != nil {
			c.addSubject(n.name, partHold)
		}
	}
}

// reverseMarks records how to roll back marking packages as manually installed.
func (c *checking) reverseMarks(names []string) {
	if !c.ask.NeedsReversal {
		return
	}
	c.d.Reversal = &model.Reversal{}
	for _, name := range names {
		c.addSubject(name, partMark)
	}
}

// describeLasting returns why the change cannot be rolled back, or "" if it can.
func (c *checking) describeLasting(v *view, needs []need) string {
	for _, n := range needs {
		switch {
		case n.remove && c.r.ensure == "purged":
			return "it purges the configuration and the data of " + n.name
		case n.install && n.installed != "" && n.wanted != "" && c.m.Compare(n.wanted, n.installed) < 0:
			return "it downgrades " + n.name
		case n.install && n.installed != "":
			return "it upgrades " + n.name
		}
	}
	if v.isFinal() {
		return ""
	}
	return c.describeUnforeseen(v, needs)
}

// describeUnforeseen is like describeLasting, for a transaction that is not known yet.
func (c *checking) describeUnforeseen(v *view, needs []need) string {
	switch {
	case c.r.source != nil && len(c.r.targets) == 0:
		return "only the download tells which package it installs"
	case c.r.removals && transacts(needs):
		return "it may remove packages that are not known yet"
	case c.r.followsIndex(c.m, v.table):
		for _, t := range c.r.targets {
			if presentVersion(best(c.m, find(c.m, v.table, t.name), "")) != "" {
				return "it may upgrade " + t.name
			}
		}
	}
	return ""
}

// reverseShared adds undo targets for the other packages that the transaction may change.
func (c *checking) reverseShared(v *view, changes []packages.Change) {
	if !c.ask.NeedsReversal {
		return
	}
	own := len(c.d.Reversal.Targets)
	for _, change := range changes {
		switch {
		case change.Old == "" || change.Old == halfWay(change.New):
		case change.New == "":
			c.addSubject(change.Name, model.Whole, partMark)
		case !c.r.names(c.m, change.Name):
			c.addSubject(change.Name, partVersion)
		}
	}
	c.reverseServed(v)
	for i := own; i < len(c.d.Reversal.Targets); i++ {
		c.d.Reversal.Targets[i].IsForAnother = true
	}
}

// reverseServed adds undo targets for the packages of other resources that this transaction may install or remove.
func (c *checking) reverseServed(v *view) {
	for _, o := range c.r.machine.resources {
		isServed := slices.Contains(c.d.Shared.For, o.ref.String())
		if !isServed && (!o.removes() || v.isFinal() || !transacts(v.needs)) {
			continue
		}
		needs, _ := o.needs(c.m, v.table, nil) // o's own Check reports any error
		for _, n := range needs {
			if n.remove || n.install && n.installed == "" {
				c.addSubject(n.name, model.Whole)
			}
		}
	}
}

// Reverser returns the rollback handler for packages. It snapshots and restores whether a package is installed, held, or
// marked as automatically installed.
func Reverser(opts Options) model.Reverser {
	m := newMachine(opts)
	return model.Reverser{Describe: m.describe, Return: m.restore}
}

// describe takes a snapshot of one part of a package. The Sum of an installed package omits the version, so that a rollback
// still removes the package after an upgrade.
func (m *machine) describe(ctx context.Context, s model.UndoTarget, _ string) (model.Snapshot, error) {
	m.noteName(s.Name)
	provider, _ := parseOrigin(s.Detail)
	db, ok := m.databases[provider]
	if !ok {
		return model.Snapshot{}, errNoManager
	}
	table, err := db.read(ctx, unknown)
	if err != nil {
		return model.Snapshot{}, err
	}
	p := best(db.manager, find(db.manager, table, s.Name), "")
	version := presentVersion(p)
	switch {
	case s.Part == partVersion:
		return model.Snapshot{State: []byte(version), Sum: "version " + version}, nil
	case s.Part == partHold && p.Held:
		return model.Snapshot{State: []byte("held")}, nil
	case s.Part == partHold:
		return model.Snapshot{State: []byte("not held")}, nil
	case s.Part == partMark:
		return model.Snapshot{State: []byte(db.readMark(ctx, table, p))}, nil
	case version == "":
		return model.Snapshot{IsAbsent: true, Sum: "absent"}, nil
	}
	return model.Snapshot{State: []byte(version), Sum: "installed"}, nil
}

// readMark returns "auto", "manual", or "" if the mark is unknown. Errors are ignored, because a mark is not worth failing
// for.
func (d *database) readMark(ctx context.Context, table packages.Table, p packages.Package) string {
	if p.State < packages.Broken {
		return ""
	}
	marks, err := d.readMarks(ctx)
	switch {
	case err != nil:
		return ""
	case slices.ContainsFunc(marks[p.Name], func(o packages.Package) bool {
		return foreign(d.manager, table, o.Arch) == foreign(d.manager, table, p.Arch)
	}):
		return "auto"
	}
	return "manual"
}

func (m *machine) restore(back model.Return) model.Spec {
	if back.Former.IsAbsent {
		return m.remove(model.Leftover{ID: back.ID, Object: back.Object, Proofs: []string{back.Detail}, IsStep: true})
	}
	r := &resource{
		machine: m, ref: model.Ref{Type: "package", Name: back.Name}, ensure: "present", targets: []target{{name: back.Name}},
		recommends: new(false), lockTimeout: defaultLockTimeout, isLeftover: true,
	}
	r.provider, r.repositories = parseOrigin(back.Detail)
	if back.Part == model.Whole {
		return reinstall{r, back.UndoTarget, string(back.Former.State)}
	}
	return marking{r, back.UndoTarget, string(back.Former.State)}
}

// reinstall is the rollback step that installs a removed package again.
type reinstall struct {
	*resource
	subject model.UndoTarget
	version string
}

// Check selects the previous version if the index still has it.
func (s reinstall) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	now, err := s.machine.describe(ctx, s.subject, "")
	if err != nil || !now.IsAbsent {
		return model.Decision{Reason: "it is installed", Messages: model.NewMessages(nil, s.noteVersion(now))}, err
	}
	name := s.subject.Name
	offers, _ := s.machine.databases[s.provider].enable(s.repositories).offer(ctx, []string{name}, nil) // the Check below reports any error
	s.targets[0].version = ""
	if slices.Contains(offers[name].Versions, s.version) {
		s.targets[0].version = s.version
	}
	d, err := s.resource.Check(ctx, ask)
	if along, ok := errors.AsType[*removalError](err); ok {
		return model.Decision{
			Keep: "installing it again would remove " + model.ListPaths(along.names),
		}, nil
	}
	d.Traces = nil
	return d, err
}

// Run reinstalls the package, and adds a note if the version differs from the previous one.
func (s reinstall) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := s.resource.Run(ctx, stage)
	now, _ := s.machine.describe(ctx, s.subject, "") // Run made the same query, and reported any error
	effect.Note(s.noteVersion(now)...)
	return effect, err
}

func (s reinstall) noteVersion(now model.Snapshot) []string {
	if len(now.State) == 0 || string(now.State) == s.version {
		return nil
	}
	return []string{fmt.Sprintf("%s is back in version %s, and was %s", s.subject.Name, now.State, s.version)}
}

// marking is the rollback step that restores a package hold or an auto/manual mark. For a changed dependency version, it
// only reports the change.
type marking struct {
	*resource
	subject model.UndoTarget
	former  string
}

// Check compares the current hold, mark or version with the snapshot.
func (s marking) Check(ctx context.Context, _ model.Ask) (model.Decision, error) {
	described, err := s.machine.describe(ctx, s.subject, "")
	now := string(described.State)
	switch {
	case err != nil || now == s.former || now == "" || s.former == "":
		return model.Decision{Reason: "its " + s.subject.Part + " is as before"}, err
	case s.subject.Part == partVersion:
		return model.Decision{
			Keep: fmt.Sprintf("it went from %s to %s with another package", s.former, now),
		}, nil
	}
	cause := model.Cause{Kind: model.CauseDiffers, Object: s.subject.Object, Property: s.subject.Part, From: now, To: s.former}
	return model.Decision{
		Act: true, Action: model.ActionChange, Causes: []model.Cause{cause},
		Quiet: true,
	}, nil
}

// Run restores the package hold or the mark.
func (s marking) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if !s.machine.Root {
		return model.Effect{}, errNotRoot
	}
	m, names := s.machine.databases[s.provider].manager, s.targetNames()
	a := &attempt{findHolder: m.LockHolder, isLocked: m.IsLocked, stage: stage, limit: s.lockTimeout}
	exit, err := a.do(ctx, func() (model.Exit, error) {
		switch s.former {
		case "auto":
			return m.MarkAutomatic(ctx, names, stage)
		case "manual":
			return m.MarkManual(ctx, names, stage)
		}
		return m.Hold(ctx, s.former == "held", names, stage)
	})
	return model.Effect{Began: exit.Began, Quiet: true}, err
}
