package pkg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// attempt is one Run of a resource.
type attempt struct {
	waiter
	r        *resource // bound
	db       *database
	m        Manager // of db
	mem      memory
	output   []string
	warnings []string
	batch    *batch                 // whose transaction it has started
	parts    map[model.Ref][]string // the steps of each member of that batch
	joined   bool                   // a transaction with other resources has begun, and may have done its work
	acted    bool                   // a program that changes packages was started
	marked   bool                   // it has marked packages as manually installed
}

// installsAny reports whether the resource is to install one of the packages.
func (a *attempt) installsAny(names []string) bool {
	return !a.r.removes() && slices.ContainsFunc(a.r.targets, func(t target) bool { return slices.Contains(names, t.name) })
}

// Run repairs half-configured packages, reads the index if it has to, carries out
// the transaction, and checks the result in the package database.
func (r *resource) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if !r.machine.Root {
		return model.Effect{}, errNotRoot
	}
	db, err := r.database()
	if err != nil {
		return model.Effect{}, err
	}
	release, err := r.machine.takeTurn(ctx)
	if err != nil {
		return model.Effect{}, err
	}
	defer release()
	if r.timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, r.timeout, fmt.Errorf("%w after %s", model.ErrTimedOut, r.timeout))
		defer cancel()
		ctx = limited
	}
	a := &attempt{db: db, m: db.manager, mem: parseMemory(stage.LastState)}
	a.waiter = waiter{findHolder: a.m.LockHolder, isLocked: a.m.IsLocked, stage: stage, limit: r.lockTimeout}
	_, a.joined = r.machine.findServed(r.ref)
	var downloaded string
	if a.r, downloaded, err = r.bindToAct(ctx, db, &a.mem, stage); downloaded != "" {
		defer os.RemoveAll(filepath.Dir(downloaded))
	}
	var before packages.Table
	if err == nil {
		before, err = a.begin(ctx)
	}
	if err != nil {
		return model.Effect{Again: true}, cmp.Or(context.Cause(ctx), err)
	}
	wereManual := a.r.knowsMarks(a.m, &a.mem)
	exit, err := a.bring(ctx)
	if err == nil {
		err = a.markManual(ctx, before, wereManual)
	}
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	r.machine.batches.forget()
	a.parts = a.batch.listParts(a.m)
	return a.end(ctx, before, exit, err)
}

// begin waits for the locks and reads the database. It reads after the wait: a package that
// another package manager is upgrading looks half-configured until then.
func (a *attempt) begin(ctx context.Context) (packages.Table, error) {
	if _, err := a.awaitLock(ctx); err != nil {
		return nil, err
	}
	return a.db.read(ctx, unknown)
}

// bring brings the packages into their declared state. It tries again with a newer index when
// a package has left its repository, and alone when a batch has failed.
func (a *attempt) bring(ctx context.Context) (model.Exit, error) {
	for {
		exit, err := a.try(ctx)
		isStale := errors.Is(err, packages.ErrStaleIndex)
		switch {
		case err == nil || ctx.Err() != nil:
			return exit, err
		case isStale && !a.r.update.never && a.db.claimRetry():
			if updateErr := a.update(ctx); updateErr != nil {
				a.warnings = append(a.warnings, "reading the index failed: "+updateErr.Error())
			}
		case a.batch != nil:
			a.r.machine.batches.separate(a.batch)
		case isStale && a.r.update.never:
			return exit, fmt.Errorf("%w; the index may be stale, and update: never keeps it", err)
		default:
			return exit, err
		}
		a.batch = nil
	}
}

// try carries out one transaction.
func (a *attempt) try(ctx context.Context) (model.Exit, error) {
	v, err := a.repair(ctx)
	if err != nil {
		return model.Exit{}, err
	}
	if v, err = a.refreshIndex(ctx, v); err != nil || len(v.needs) == 0 {
		return model.Exit{}, err
	}
	if b := a.findBatch(ctx, v); b != nil {
		a.batch, a.joined = b, true
		return a.carryOut(ctx, v, b.transaction)
	}
	t, err := a.prepare(ctx, &v)
	if err == nil && (!v.isClear() || v.index.stale != current && a.r.source != nil) { // the dependencies of a file
		if v, err = a.refreshIndex(ctx, v); err == nil {
			t, err = a.prepare(ctx, &v)
		}
	}
	if err == nil {
		err = cmp.Or(v.unknown, a.approve(t.changes))
	}
	if err != nil {
		return model.Exit{}, err
	}
	return a.carryOut(ctx, v, t)
}

// listPeers returns the resources that could act together with this one now.
func (a *attempt) listPeers() []peer {
	value, _ := a.r.machine.checked.Load(a.r.ref)
	c, _ := value.(checked)
	return listPeers(c.peers, cmp.Or(c.announced, &model.SharedWork{}))
}

// findBatch returns the batch that the attempt carries out, nil when it acts alone.
func (a *attempt) findBatch(ctx context.Context, v view) *batch {
	peers := a.listPeers()
	if slices.ContainsFunc(peers, func(p peer) bool { return !p.mayJoin }) {
		a.r.machine.batches.forget() // the check of another resource may have counted on that one
	}
	b := a.r.findBatch(ctx, a.db, v, peers)
	if b == nil || a.approve(append(slices.Clone(b.changes), holdChanges(v.needs)...)) != nil {
		return nil // a saved plan may have shown the resources one by one
	}
	return b
}

// approve returns an error when a saved plan has not shown one of the changes.
func (a *attempt) approve(changes []packages.Change) error {
	if a.stage.Approve == nil {
		return nil
	}
	return a.stage.Approve(a.r.listBound(changes))
}

// look is the resource's look, repeated when it meets a lock.
func (a *attempt) look(ctx context.Context) (v view, err error) {
	err = a.patiently(ctx, func() error {
		v, err = a.r.look(ctx, a.db, acting)
		return err
	})
	if v.index.stale == olderThanADay && a.stage.Approve != nil && v.unknown == nil {
		v.index.stale = current // the saved plan was made with this index, and announced no update
	}
	return v, err
}

// prepare is the resource's prepareAlone, repeated when it meets a lock.
func (a *attempt) prepare(ctx context.Context, v *view) (t transaction, err error) {
	err = a.patiently(ctx, func() error {
		t, err = a.r.prepareAlone(ctx, a.db, v, acting)
		return err
	})
	return t, err
}

// carryOut carries out a transaction, and sets the holds.
func (a *attempt) carryOut(ctx context.Context, v view, t transaction) (exit model.Exit, err error) {
	// A hold ends before the transaction, which would refuse to change the package.
	if a.r.hold != nil && !*a.r.hold {
		if err := a.markHold(ctx, false, v.needs); err != nil {
			return model.Exit{}, err
		}
	}
	if len(t.request.Install)+len(t.request.Remove) > 0 {
		exit, err = a.do(ctx, func() (model.Exit, error) { return a.m.Apply(ctx, t.request, a.stage) })
		if err != nil {
			return exit, err
		}
	}
	if a.r.hold != nil && *a.r.hold { // a change of a held package clears its mark
		err = a.markHold(ctx, true, v.needs)
	}
	return exit, err
}

// repair finishes an earlier, interrupted run of a package manager.
func (a *attempt) repair(ctx context.Context) (view, error) {
	v, err := a.look(ctx)
	if err != nil || !a.m.Interrupted() && len(a.r.repairs(a.m, v.table)) == 0 {
		return v, err
	}
	if a.joined && !transacts(v.needs) {
		return v, nil // what else has failed is for its own resource to report
	}
	request := packages.Request{NewConfigFiles: a.r.newConfig, LockTimeout: a.r.lockTimeout, Environment: a.r.environment}
	for _, n := range v.needs {
		if n.repair {
			request.Install = append(request.Install, packages.Target{Name: n.name})
		}
	}
	_, failure := a.do(ctx, func() (model.Exit, error) { return a.m.Repair(ctx, request, a.stage) })
	if v, err = a.look(ctx); failure == nil || err == nil && a.joined && !transacts(v.needs) {
		return v, err
	}
	// A package whose script always fails is repaired only by another version.
	if err == nil && len(request.Install) > 0 {
		v, err = a.refreshIndex(ctx, v)
	}
	if err != nil || !slices.ContainsFunc(v.needs, func(n need) bool { return n.repair && n.install }) {
		return v, a.explainRepair(failure)
	}
	return v, nil
}

// explainRepair returns the error of a repair. After a failed batch, nothing was interrupted.
func (a *attempt) explainRepair(failure error) error {
	if a.r.machine.batches.isSeparated(a.r) {
		return failure
	}
	return fmt.Errorf("repair the interrupted package manager: %w", failure)
}

// refreshIndex updates the index where it lacks a package, or is stale. A source that fails is
// only a warning when all that is wanted is known then.
func (a *attempt) refreshIndex(ctx context.Context, v view) (view, error) {
	if v.unknown == nil && v.index.stale == current {
		return v, a.refuseGuess(v)
	}
	updateErr := a.update(ctx)
	if ctx.Err() != nil {
		return v, updateErr
	}
	v, err := a.look(ctx)
	switch {
	case updateErr == nil:
	case err != nil:
		err = fmt.Errorf("%w; reading the index failed: %w", err, updateErr)
	default:
		if err = a.refuseGuess(v); err == nil {
			a.warnings = append(a.warnings, "reading the index failed: "+updateErr.Error())
		}
	}
	return v, err
}

// update updates the index.
func (a *attempt) update(ctx context.Context) error {
	_, err := a.do(ctx, func() (model.Exit, error) {
		return a.m.Update(ctx, packages.Request{LockTimeout: a.r.lockTimeout}, a.stage)
	})
	a.db.noteUpdate(err)
	return err
}

// refuseGuess returns an error for a package without a version while a declared source is unread. It
// would come from another repository, and present would accept that version ever after.
func (a *attempt) refuseGuess(v view) error {
	unread := a.db.getUpdates().unread
	at := slices.IndexFunc(v.needs, func(n need) bool { return n.install && n.version == "" && n.suite == "" })
	if unread == nil || at < 0 || a.r.ensure != "present" || a.r.update.never || !a.r.machine.declaresUnread(unread) {
		return nil
	}
	return fmt.Errorf("reading the index failed: %w; that source may have another version of %s: correct it, or set update: never", unread, v.needs[at].name)
}

// declaresUnread reports whether the manifest declares one of the sources that an update left unread.
func (m *machine) declaresUnread(err error) bool {
	var unread interface{ UnreadFiles() []string }
	return m.Declares == nil || !errors.As(err, &unread) || slices.ContainsFunc(unread.UnreadFiles(), m.Declares)
}

// do runs a program of the package manager, again when it meets a lock.
func (a *attempt) do(ctx context.Context, run func() (model.Exit, error)) (exit model.Exit, err error) {
	err = a.patiently(ctx, func() error {
		exit, err = run()
		a.note(exit)
		return err
	})
	return exit, err
}

// markManual marks the declared packages as manually installed, so that autoremove leaves them.
// Those that the attempt has installed by their names have that mark.
func (a *attempt) markManual(ctx context.Context, before packages.Table, wereManual bool) error {
	a.marked = len(a.r.listMarkedAhead()) > 0
	wasThere := slices.ContainsFunc(a.r.targets, func(t target) bool { return presentVersion(best(a.m, find(a.m, before, t.name), "")) != "" })
	if _, isServed := a.r.machine.findServed(a.r.ref); a.m.QueriesLock && (!wasThere || wereManual && !isServed) {
		a.r.rememberMarks(a.m, &a.mem)
		return nil
	}
	var names []string
	a.mem.Marks = ""
	table, err := a.db.read(ctx, unknown)
	if err == nil {
		err = a.patiently(ctx, func() error {
			names, err = a.r.listAutomatic(ctx, a.db, table, &a.mem)
			return err
		})
	}
	if err != nil || len(names) == 0 {
		return err
	}
	err = a.markWithPeers(ctx, table, names)
	a.marked = err == nil
	a.r.rememberMarks(a.m, &a.mem)
	return err
}

// markWithPeers also marks the packages of the peers that need nothing else, because each start
// of the package manager takes a second. They report the change when their turn comes.
func (a *attempt) markWithPeers(ctx context.Context, table packages.Table, own []string) error {
	mark := func(names []string) error {
		_, err := a.do(ctx, func() (model.Exit, error) { return a.m.MarkManual(ctx, names, a.stage) })
		return err
	}
	all, ahead := slices.Clone(own), map[model.Ref][]string{}
	for _, p := range a.listPeers() {
		if db, err := p.database(); err != nil || db != a.db || p.ref == a.r.ref {
			continue
		}
		if needs, err := p.needs(a.m, table, nil); err != nil || len(needs) > 0 {
			continue
		}
		if names, _ := p.listAutomatic(ctx, a.db, table, &memory{}); len(names) > 0 { // its own Check reports an error
			all, ahead[p.ref] = append(all, names...), names
		}
	}
	slices.Sort(all)
	err := mark(slices.Compact(all))
	switch {
	case err == nil:
		for ref, names := range ahead {
			a.r.machine.markedAhead.Store(ref, names)
		}
	case len(ahead) > 0 && ctx.Err() == nil && a.waited < a.limit: // the fault may be that of a peer
		return mark(own)
	}
	return err
}

// markHold sets or takes away the marks that the needs ask for, with one process for
// all of them.
func (a *attempt) markHold(ctx context.Context, hold bool, needs []need) error {
	var names []string
	for _, n := range needs {
		if n.hold != nil {
			names = append(names, n.name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	_, err := a.do(ctx, func() (model.Exit, error) { return a.m.Hold(ctx, hold, names, a.stage) })
	return err
}

// note keeps the output of a program: a failure shows what all programs of the attempt
// have said, since the cause is often in the output of an earlier one.
func (a *attempt) note(exit model.Exit) {
	a.acted = a.acted || exit.Began
	a.warnings = append(a.warnings, exit.Warnings...)
	if text := strings.TrimSpace(exit.Output); text != "" {
		a.output = append(a.output, text)
	}
}
