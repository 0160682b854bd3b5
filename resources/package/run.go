package pkg

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const lockPace = 200 * time.Millisecond // between two looks at the locks

// attempt is one Run of a resource.
type attempt struct {
	r        *resource
	db       *database
	m        Manager // of db
	stage    model.Stage
	output   []string
	warnings []string
	acted    bool // a program that changes packages was started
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
	select { // packages of one run take turns: a package manager does one thing at a time
	case r.machine.turn <- struct{}{}:
		defer func() { <-r.machine.turn }()
	case <-ctx.Done():
		return model.Effect{}, context.Cause(ctx)
	}
	if r.timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, r.timeout, fmt.Errorf("timed out after %s", r.timeout))
		defer cancel()
		ctx = limited
	}
	a := &attempt{r: r, db: db, m: db.manager, stage: stage}
	before, err := a.begin(ctx)
	if err != nil {
		return model.Effect{Again: true}, err
	}
	exit, err := a.bring(ctx)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return a.end(ctx, before, exit, err)
}

// begin waits for the locks and reads the database. It reads after the wait: a package that
// another package manager is upgrading looks half-configured until then.
func (a *attempt) begin(ctx context.Context) (packages.Table, error) {
	if err := a.awaitLock(ctx); err != nil {
		return nil, err
	}
	return a.db.read(ctx, unknown)
}

// awaitLock waits until no other package manager runs.
func (a *attempt) awaitLock(ctx context.Context) error {
	end := a.r.machine.Now().Add(a.r.lockTimeout)
	for told := false; ; told = true {
		holder, err := a.m.LockHolder()
		if err != nil || holder == "" {
			return err
		}
		if !told && a.stage.Output != nil { // a silent wait of minutes looks like a hang
			a.stage.Output([]byte("waiting for another package manager: " + holder))
		}
		if !a.r.machine.Now().Before(end) {
			return fmt.Errorf("another package manager runs: %s, waited %s", holder, a.r.lockTimeout)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(lockPace):
		}
	}
}

// bring brings the packages into their declared state.
func (a *attempt) bring(ctx context.Context) (model.Exit, error) {
	v, err := a.repair(ctx)
	if err != nil {
		return model.Exit{}, err
	}
	if v, err = a.refreshIndex(ctx, v); err != nil || len(v.needs) == 0 {
		return model.Exit{}, err
	}
	t, err := a.r.prepare(ctx, a.db, v)
	if err == nil && a.stage.Approve != nil {
		err = a.stage.Approve(listSteps(t.changes))
	}
	if err != nil {
		return model.Exit{}, err
	}
	return a.carryOut(ctx, v, t)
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
	v, err := a.r.look(ctx, a.db, unknown)
	if err != nil || !a.m.Interrupted() && len(a.r.repairs(a.m, v.table)) == 0 {
		return v, err
	}
	if _, served := a.r.machine.doneBy.Load(a.r); served && len(v.needs) == 0 {
		return v, nil // the resource that installed its packages has reported what else failed
	}
	request := packages.Request{NewConfigFiles: a.r.newConfig, LockTimeout: a.r.lockTimeout}
	for _, n := range v.needs {
		if n.repair {
			request.Install = append(request.Install, packages.Target{Name: n.name})
		}
	}
	_, failure := a.do(ctx, func() (model.Exit, error) { return a.m.Repair(ctx, request, a.stage) })
	if v, err = a.r.look(ctx, a.db, unknown); failure == nil {
		return v, err
	}
	// A package whose script always fails is repaired only by another version.
	if err == nil && len(request.Install) > 0 {
		v, err = a.refreshIndex(ctx, v)
	}
	if err != nil || !slices.ContainsFunc(v.needs, func(n need) bool { return n.repair && n.install }) {
		return v, fmt.Errorf("repair the interrupted package manager: %w", failure)
	}
	return v, nil
}

// brokenNames returns the names of the packages that are half-way.
func brokenNames(table packages.Table) []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if slices.ContainsFunc(table[name], func(p packages.Package) bool { return p.State == packages.Broken }) {
			names = append(names, name)
		}
	}
	return names
}

// refreshIndex reads the index anew where a package is unknown to it, or where it
// is older than declared. A source that fails is only a warning when all that is wanted
// is known then.
func (a *attempt) refreshIndex(ctx context.Context, v view) (view, error) {
	if v.unknown == nil && !v.stale {
		return v, nil
	}
	_, updateErr := a.do(ctx, func() (model.Exit, error) {
		return a.m.Update(ctx, packages.Request{LockTimeout: a.r.lockTimeout}, a.stage)
	})
	if ctx.Err() != nil {
		return v, updateErr
	}
	a.db.setRefreshed()
	v, err := a.r.look(ctx, a.db, unknown)
	switch {
	case updateErr == nil:
	case err != nil:
		err = fmt.Errorf("%w; reading the index failed: %w", err, updateErr)
	default:
		a.warnings = append(a.warnings, "reading the index failed: "+updateErr.Error())
	}
	return v, err
}

// do runs a program of the package manager. It waits and runs it again when another package
// manager took the lock in between.
func (a *attempt) do(ctx context.Context, run func() (model.Exit, error)) (model.Exit, error) {
	for {
		exit, err := run()
		a.note(exit)
		if err == nil || ctx.Err() != nil || !a.m.IsLocked(err) {
			return exit, err
		}
		if err := a.awaitLock(ctx); err != nil {
			return exit, err
		}
	}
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

// end compares the database with the one before, and verifies the result.
func (a *attempt) end(ctx context.Context, before packages.Table, exit model.Exit, failure error) (model.Effect, error) {
	effect := model.Effect{Output: strings.Join(a.output, "\n"), Truncated: exit.Truncated, Warnings: a.warnings}
	if exit.Began && exit.Signal == "" && failure == nil {
		effect.Exit = &exit.Code
	}
	after, err := a.db.read(context.WithoutCancel(ctx), unknown)
	// A download that failed has changed nothing: it refreshes no subscriber, and is tried again.
	other, served := a.r.machine.doneBy.LoadAndDelete(a.r)
	effect.Began = served || err != nil && a.acted || !equal(before, after)
	if err == nil {
		a.r.noteServed(a.m, before, after)
	}
	effect.Again = !effect.Began
	effect.Warnings = append(effect.Warnings, a.m.Warnings(effect.Output)...)
	broken := brokenNames(after)
	switch {
	case failure != nil && len(broken) > 0:
		return effect, fmt.Errorf("%w; half-way: %s; the next run tries to repair it, and ensure: absent removes it", failure, model.ListPaths(broken))
	case failure != nil && a.m.Interrupted():
		return effect, fmt.Errorf("%w; the package manager was interrupted: the next run repairs it", failure)
	case failure != nil:
		return effect, failure
	case err != nil:
		return effect, err
	}
	effect.Unchanged = !effect.Began
	if err := a.verify(after); err != nil {
		return effect, err
	}
	effect.Reason = a.r.stableReason(a.m, after)
	if served {
		effect.Reason += fmt.Sprintf(" (with %s)", other)
	}
	effect.Output, effect.Truncated = "", false // as an exec shows output: after a failure
	return effect, nil
}

// verify checks that the database holds the declared state. A package manager also succeeds
// when it installs another package that provides the name.
func (a *attempt) verify(table packages.Table) error {
	asPresent := *a.r
	if asPresent.ensure == "latest" {
		asPresent.ensure = "present" // the version was that of the index
	}
	needs, err := asPresent.needs(a.m, table, nil)
	switch {
	case err != nil:
		return err
	case len(needs) > 0:
		return errors.New("the package manager succeeded, but " + reasons(needs))
	}
	return nil
}

// equal reports whether two states of the database are the same. A program that says
// that it changed something is not believed: only a difference refreshes subscribers.
func equal(a, b packages.Table) bool {
	return maps.EqualFunc(a, b, func(x, y []packages.Package) bool { return slices.Equal(x, y) })
}
