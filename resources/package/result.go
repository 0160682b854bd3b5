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

// listChanged returns the targets that the attempt has changed, or another one that served it. It returns
// all targets when only a mark or a hold has changed.
func (a *attempt) listChanged(before, after packages.Table, served []need) []target {
	changed := slices.DeleteFunc(slices.Clone(a.r.targets), func(t target) bool {
		return stableReason(a.m, before, t) == stableReason(a.m, after, t) && !slices.ContainsFunc(served, func(n need) bool { return n.name == t.name })
	})
	if len(changed) == 0 {
		return a.r.targets
	}
	return changed
}

// end compares the database with the one before, and verifies the result.
func (a *attempt) end(ctx context.Context, before packages.Table, exit model.Exit, failure error) (model.Effect, error) {
	effect := a.summarize(exit, failure)
	after, err := a.db.read(context.WithoutCancel(ctx), unknown)
	// A download that failed has changed nothing: it refreshes no subscriber, and is tried again.
	done, isServed := a.r.machine.findServed(a.r.ref)
	a.r.machine.doneBy.Delete(a.r.ref)
	effect.Began = isServed || err != nil && a.acted || !equal(before, after)
	if err == nil {
		effect.Served = a.r.noteServed(a.m, before, after, a.parts)
	}
	if a.r.source != nil && effect.Began { // its check may not have known the package
		needs, _ := a.r.needs(a.m, before, nil) // an error has ended the attempt before it began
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
	if a.m.Skipped != nil { // not a warning, which --strict would turn into the failure of a package from elsewhere
		effect.Reason = strings.Join(append([]string{effect.Reason}, a.m.Skipped(effect.Output)...), "; ")
	}
	a.r.rememberSuites(a.m, after, &a.mem)
	effect.LastState = a.mem.String()
	effect.Output, effect.Truncated = "", false // as an exec shows output: after a failure
	return effect, nil
}

// summarize returns the output and the warnings of the attempt's programs.
func (a *attempt) summarize(exit model.Exit, failure error) model.Effect {
	effect := model.Effect{Output: strings.Join(a.output, "\n"), Truncated: exit.Truncated}
	effect.Warnings = append(slices.Compact(a.warnings), a.m.Warnings(effect.Output)...)
	if exit.Began && exit.Signal == "" && failure == nil {
		effect.Exit = &exit.Code
	}
	return effect
}

// explain adds to a failure the state that it has left.
func (a *attempt) explain(failure error, after packages.Table) error {
	if broken := brokenNames(after); len(broken) > 0 {
		advice := "the next run tries to repair it"
		if a.installsAny(broken) { // others may only wait for a trigger, as libc-bin does
			advice += ", and ensure: absent removes it"
		}
		return fmt.Errorf("%w; half-way: %s; %s", failure, model.ListPaths(broken), advice)
	}
	if a.m.Interrupted() {
		return fmt.Errorf("%w; the package manager was interrupted: the next run repairs it", failure)
	}
	return failure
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
