package pkg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// listChanged returns the packages that this attempt changed, or that another resource's transaction changed for it. If
// only a mark or package hold changed, it returns all targets.
func (a *attempt) listChanged(before, after packages.Table, served []need) []target {
	changed := slices.DeleteFunc(slices.Clone(a.r.targets), func(t target) bool {
		return stableReason(a.m, before, t) == stableReason(a.m, after, t) && !slices.ContainsFunc(served, func(n need) bool { return n.name == t.name })
	})
	if len(changed) == 0 {
		return a.r.targets
	}
	return changed
}

// end compares the package database with its state before the attempt, and verifies the result.
func (a *attempt) end(ctx context.Context, before packages.Table, exit model.Exit, failure error) (model.Effect, error) {
	effect := a.summarize(exit, failure)
	after, err := a.db.read(context.WithoutCancel(ctx), unknown)
	// A failed download changes nothing, so it refreshes no subscriber and can be retried.
	done, isServed := a.r.machine.findServed(a.r.ref)
	a.r.machine.doneBy.Delete(a.r.ref)
	effect.Began = isServed || err != nil && a.acted || !equal(before, after)
	if err == nil {
		effect.Served = a.r.noteServed(a.m, before, after, a.parts)
	}
	if a.r.source != nil && effect.Began { // Check may not have known the package name
		needs, _ := a.r.needs(a.m, before, nil) // an error would have ended the attempt earlier
		effect.Traces = a.r.listTraces(a.m, needs)
	}
	effect.Again = !effect.Began
	if failure != nil {
		return effect, a.explain(failure, after)
	}
	if err != nil {
		return effect, err
	}
	// Marking a package as manually installed counts as a change, but refreshes no subscriber.
	effect.Quiet, effect.Unchanged = !effect.Began && a.marked, !effect.Began && !a.marked
	if err := a.verify(after); err != nil {
		return effect, err
	}
	effect.Reason = stableReason(a.m, after, a.listChanged(before, after, done.needs)...)
	if isServed {
		effect.Reason += fmt.Sprintf(" (with %s)", done.by)
	}
	if effect.Quiet {
		effect.Reason += ", marked as manually installed"
	}
	if a.m.Skipped != nil { // not a warning, or --strict would fail a package from another repository
		effect.Reason = strings.Join(append([]string{effect.Reason}, a.m.Skipped(effect.Output)...), "; ")
	}
	a.r.rememberSuites(a.m, after, &a.mem)
	effect.LastState = a.mem.String()
	effect.Output, effect.Truncated = "", false // like exec, show output only on failure
	return effect, nil
}

// summarize collects the output and warnings of the commands that the attempt ran.
func (a *attempt) summarize(exit model.Exit, failure error) model.Effect {
	effect := model.Effect{Output: strings.Join(a.output, "\n"), Truncated: exit.Truncated}
	effect.Warn(slices.Compact(a.warnings)...)
	effect.Warn(a.m.Warnings(effect.Output)...)
	if exit.Began && exit.Signal == "" && failure == nil {
		effect.Exit = &exit.Code
	}
	return effect
}

// explain adds to a failure whether it left half-installed packages or an interrupted package manager.
func (a *attempt) explain(failure error, after packages.Table) error {
	if broken := brokenNames(after); len(broken) > 0 {
		advice := "the next run tries to repair it"
		if a.installsAny(broken) { // other packages, like libc-bin, may only await a trigger
			advice += ", and ensure: absent removes it"
		}
		return fmt.Errorf("%w; half-way: %s; %s", failure, model.ListPaths(broken), advice)
	}
	if a.m.Interrupted() {
		return fmt.Errorf("%w; the package manager was interrupted: the next run repairs it", failure)
	}
	return failure
}

// verify checks that the package database is in the declared state. The exit code is not enough: a package manager also
// succeeds when it installs another package that provides the name.
func (a *attempt) verify(table packages.Table) error {
	asPresent := *a.r
	if asPresent.ensure == "latest" {
		asPresent.ensure = "present" // the version was already chosen from the index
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
