package pkg

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

const pinsChange = "the pins change first: apply chooses the version"

// checking is one Check of a resource.
type checking struct {
	r   *resource // bound
	db  *database
	m   Manager // of db
	ask model.Ask
	mem memory
	d   model.Decision
}

// Check reads the package database, and where something is due the transaction
// that the package manager would make of it.
func (r *resource) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if ask.SkipGuards {
		return model.Decision{Basis: model.Basis{Unread: []string{"package"}}}, nil
	}
	db, err := r.database()
	if err != nil {
		return model.Decision{}, err
	}
	// In the middle of another resource's transaction it would find locks and half-installed packages.
	release, err := r.machine.takeTurn(ctx)
	if err != nil {
		return model.Decision{}, err
	}
	defer release()
	c := &checking{db: db, m: db.manager, ask: ask, mem: parseMemory(ask.Last.State), d: model.Decision{Basis: model.Basis{Read: []string{"package"}}}}
	if c.r, err = r.bind(ctx, db, &c.mem, r.sourcePath()); err == nil {
		err = c.decide(ctx)
		c.noteRepository(ctx)
		c.d.Traces = append(c.d.Traces, c.r.listSeen(c.m, c.d.Traces)...)
	}
	if c.d.Act && !r.machine.Root {
		c.d.Obstacles = append(c.d.Obstacles, errNotRoot)
	}
	if c.d.Act {
		r.machine.checked.Store(r.ref, checked{ask.Peers, c.d.Shared})
	}
	return c.d, err
}

// decide fills the decision.
func (c *checking) decide(ctx context.Context) error {
	v, err := c.look(ctx)
	if err != nil {
		return err
	}
	if len(v.needs) == 0 && v.index.stale == current && v.blind == "" {
		c.decideSatisfied(ctx, v)
		return nil
	}
	// A stale index alone may turn out to know nothing newer, so the plan cannot promise a change.
	d := &c.d
	done, isServed := c.r.machine.findServed(c.r.ref)
	d.MayChange = len(v.needs) == 0
	if len(done.needs) > 0 {
		c.describe(&v, done.needs)
	} else {
		c.describe(&v, v.needs)
	}
	d.Optional = d.MayChange && v.index.stale != olderThanSet && !isServed
	t, together, err := c.foresee(ctx, &v)
	d.Reason = joinReasons(reasons(v.needs), together, v.blind)
	if d.MayFail = v.unknown != nil; d.MayFail || v.index.stale != current {
		d.Reason = joinReasons(d.Reason, v.index.announce(c.m.Name, v.unknown))
	}
	if err != nil {
		return err
	}
	d.Hedged, d.Diff = v.index.stale == sourcesChanged || v.blind == pinsChange, diff(append(slices.Clone(done.steps), listSteps(c.r.selectShown(c.m, t.changes))...))
	d.Brief = c.r.abridge(c.m, done.steps, c.r.selectShown(c.m, t.changes))
	d.Foreseen = !d.Hedged && !d.MayChange && c.r.source == nil && !c.willChange("/etc/apt") && !c.willChange("/etc/dnf")
	// A saved plan is not bound to the answers of an index that settle updates of its own accord.
	if c.r.removes() || !c.db.announce(v.index.stale == sourcesChanged || v.index.stale == olderThanADay) {
		d.Shared.Steps = c.r.listBound(t.changes)
		d.Shared.Removes = listRemoved(t.changes)
	}
	return nil
}

// describe makes the resource act for these needs.
func (c *checking) describe(v *view, needs []need) {
	c.reverse(v, needs)
	c.d.Act, c.d.Action, c.d.Causes, c.d.Traces = true, c.r.action(needs), listCauses(needs), c.r.listTraces(c.m, needs)
}

// look returns the view of the resource. While another package manager blocks the queries, it
// returns what the database alone says: Run waits, and tells the user so.
func (c *checking) look(ctx context.Context) (view, error) {
	table, err := c.db.read(ctx, c.ask.Moment())
	if err != nil {
		return view{}, err
	}
	v := view{table: table}
	if v.needs, err = c.r.needs(c.m, table, nil); err != nil {
		return v, err
	}
	if c.r.awaitsDownload(v.needs) {
		v.blind = fmt.Sprintf("apply downloads %s first", c.r.source)
		return v, nil
	}
	if len(v.needs) == 0 && !c.r.followsIndex(c.m, table) {
		return v, nil
	}
	if v.blind = c.describeBlocker(nil); v.blind != "" {
		return v, nil
	}
	if !c.r.removes() && slices.ContainsFunc(c.m.Pins, c.willChange) {
		v.blind = pinsChange
		return v, nil
	}
	whole, err := c.r.look(ctx, c.db, c.moment())
	if v.blind = c.describeBlocker(err); err != nil && v.blind != "" {
		return v, nil
	}
	return whole, err
}

// moment returns what the walk knows.
func (c *checking) moment() moment {
	return moment{c.ask.Moment(), c.db.expectsSources.Load() || slices.ContainsFunc(c.m.Sources, c.willChange)}
}

// willChange reports whether an earlier resource of a plan changes a file, or one in a directory.
func (c *checking) willChange(place string) bool {
	_, isFile := c.ask.Planned.State.Of(model.PathObject(place))
	return isFile || c.ask.Planned.State.ChangesBelow(place)
}

// describeBlocker returns why queries cannot be answered now, "" when they can. err is that of
// a query, nil before it.
func (c *checking) describeBlocker(err error) string {
	if !c.m.QueriesLock {
		return ""
	}
	if holder, _ := c.m.LockHolder(); holder != "" { // without root it may not be known
		return "another package manager runs: " + holder
	}
	if err != nil && c.m.IsLocked(err) {
		return "another package manager runs"
	}
	return ""
}

// decideSatisfied decides for a resource whose packages are as declared.
func (c *checking) decideSatisfied(ctx context.Context, v view) {
	d := &c.d
	d.Reason, d.Foreseen = stableReason(c.m, v.table, c.r.targets...), c.r.source == nil && !c.r.followsIndex(c.m, v.table)
	if done, ok := c.r.machine.findServed(c.r.ref); ok { // Run reports the change, so that subscribers are refreshed
		d.Shared, d.Diff = &model.SharedWork{}, diff(done.steps)
		c.describe(&v, done.needs)
		return
	}
	if c.describeBlocker(nil) != "" {
		return // the marks can wait for the next run
	}
	names, err := c.r.listAutomatic(ctx, c.db, v.table, &c.mem)
	if err != nil && !c.m.IsLocked(err) {
		d.Warn("read the marks of packages: " + err.Error())
	}
	if len(names) == 0 {
		names = c.r.listMarkedAhead()
	}
	if len(names) == 0 {
		c.r.rememberSuites(c.m, v.table, &c.mem)
		if state := c.mem.String(); state != c.ask.Last.State {
			d.LastState = state
		}
		return
	}
	d.Act, d.Quiet, d.Optional, d.Action, d.Shared = true, true, true, model.ActionChange, &model.SharedWork{}
	d.Reason = "marked as automatically installed: " + model.ListPaths(names)
	c.reverseMarks(names)
	for i, name := range names {
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseDiffers, Object: model.PackageObject(name), Property: "mark", From: "auto", To: "manual"})
		names[i] = "+ manual " + name
	}
	d.Diff = diff(names)
}

// foresee returns the part of a transaction that the resource shows, and what it says of its
// batch. It sets the resources whose work the transaction may do.
func (c *checking) foresee(ctx context.Context, v *view) (t transaction, together string, err error) {
	c.d.Shared = &model.SharedWork{}
	if b := c.r.findBatch(ctx, c.db, *v, listPeers(c.ask.Peers, nil)); b != nil {
		c.r.announceServed(c.d.Shared, c.m, *v, b.transaction)
		c.reverseShared(v, b.changes)
		return transaction{changes: append(b.partOf(c.r, c.m), holdChanges(v.needs)...)}, b.describe(c.r), nil
	}
	t, err = c.r.prepareAlone(ctx, c.db, v, c.moment())
	if err != nil && c.m.IsLocked(err) {
		t, v.blind, err = transaction{}, "another package manager runs", nil
	}
	if err != nil && t.changes == nil && v.index.stale != current && ctx.Err() == nil { // a newer index may have a solution
		t, v.unknown, err = transaction{}, err, nil
	}
	c.r.announceServed(c.d.Shared, c.m, *v, t)
	c.reverseShared(v, t.changes)
	if err == nil {
		together = c.r.machine.batches.describeFailure(c.r)
	}
	return t, together, err
}

// action returns the kind of change: packages that are only installed are created.
func (r *resource) action(needs []need) model.Action {
	changes := func(n need) bool { return n.installed != "" || !n.install }
	switch {
	case r.removes():
		return model.ActionRemove
	case len(needs) == 0 || slices.ContainsFunc(needs, changes):
		return model.ActionChange
	}
	return model.ActionCreate
}

// joinReasons joins the parts that are not empty.
func joinReasons(parts ...string) string {
	var all []string
	for _, part := range parts {
		if part != "" {
			all = append(all, part)
		}
	}
	return strings.Join(all, "; ")
}
