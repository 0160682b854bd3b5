package typetest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// AnyID in a mayRun list allows the plan to show any resource as "may run".
const AnyID = "*"

const guardedManifest = "guarded.yaml"

// Skipped is the error for a test or case that cannot run here. Its value is the reason.
type Skipped string

func (s Skipped) Error() string { return string(s) }

// check is one test that is run on a case.
type check struct {
	name    string
	applies bool
	run     func()
	at      model.Pos // zero means the position of the case
}

// RunChecks sets up the case, and runs its tests until one fails. It calls report for each test with nil, a Skipped, or the
// failure and its source position.
func (p *Place) RunChecks(report func(check string, err error)) {
	for _, c := range p.listChecks() {
		if !c.applies {
			continue
		}
		c.run()
		if p.Err != nil && !errors.As(p.Err, new(Skipped)) {
			report(c.name, fmt.Errorf("%s: %w", entry.Line(cmp.Or(c.at, p.At)), p.Err))
			return
		}
		report(c.name, p.Err)
		p.Err = nil
	}
}

func (p *Place) listChecks() []check {
	has := p.ListChecks()
	creates := !has["conflict"] && !has["by_hand"]
	canGuard := !strings.Contains(p.Resources.Text, "onlyif:") && !strings.Contains(p.Resources.Text, "unless:")
	checks := []check{
		{name: "setup", applies: true, run: p.Prepare},
		{name: "conflict", applies: has["conflict"], run: p.checkConflict},
		{name: "by_hand", applies: has["by_hand"], run: p.checkHandMade},
		{name: "guard", applies: creates && canGuard, run: p.checkGuards},
		{name: "rights", applies: has["rights"], run: p.checkRights},
		{name: "edit", applies: has["edit"], run: p.checkSourcesAreBound},
		{name: "create", applies: creates, run: func() { p.applyAndUndo(p.MayRun, p.Shows, p.Undone, !has["drift"] && !has["then"] && p.Pruned == "") }},
		{name: "converge", applies: creates, run: p.CheckConverged},
		{name: "drift", applies: has["drift"], run: p.checkDrift},
		{name: "refresh", applies: has["drift"] && canGuard, run: p.checkGuardedRefresh},
	}
	for i, step := range p.Then {
		checks = append(checks, check{fmt.Sprint("step ", i+1), true, func() { p.checkStep(&step, i == len(p.Then)-1 && p.Pruned == "") }, step.At})
	}
	return append(checks,
		check{name: "remove", applies: has["pruned"], run: p.checkPrune},
		check{name: "undo", applies: p.endsWithChange(), run: p.checkUndo},
		check{name: "secret", applies: has["secret"], run: p.CheckSecret})
}

// checkConflict expects exactly one validation error, at one resource, that gives the position of the other. It only plans,
// because an apply would change the machine if the conflict went undetected.
func (p *Place) checkConflict() {
	problems, ids := p.Settle(exit.Invalid, "plan").Problems, p.expandAll(p.Conflict)
	if len(problems) == 1 && problems[0].Line > 0 {
		at := slices.Index(ids, problems[0].ID)
		if at >= 0 && regexp.MustCompile(regexp.QuoteMeta(ids[1-at])+` at \S+\.yaml:`).MatchString(problems[0].Message) {
			return
		}
	}
	p.fail("want one problem with the places of %s and %s, got:\n%w", ids[0], ids[1], p.locate(problems))
}

// checkHandMade creates the objects without settle, and expects plan and apply to change and refresh nothing.
func (p *Place) checkHandMade() {
	p.Script("by_hand", p.ByHand)
	plan := p.Settle(exit.OK, "plan --detailed-exitcode --out saved")
	p.Compare(&plan, new(p.Settle(exit.OK, "apply --detailed-exitcode")), nil)
	p.Script("verify", p.Verify)
}

// checkGuards gives every resource a failing `onlyif`, and expects no changes.
func (p *Place) checkGuards() {
	p.writeManifest(guardedManifest, p.Resources, p.formatDefaults(`onlyif: "false", on_refresh: check`))
	for _, r := range p.Settle(exit.OK, "apply --no-state "+guardedManifest).Resources {
		if r.Status != model.Stable {
			p.fail("%s is %s although its guard says no", r.ID, r.Status)
		}
	}
}

// formatDefaults returns a `defaults` section that sets properties on every resource of the case.
func (p *Place) formatDefaults(properties string) string {
	defaults := "defaults:\n"
	for _, name := range p.listTypes() {
		defaults += fmt.Sprintf("  %s: {%s}\n", name, properties)
	}
	return defaults
}

// listTypes returns the type names used in the case's resources. It ignores YAML errors, which settle reports later.
func (p *Place) listTypes() (names []string) {
	sink := entry.NewSink("")
	f := parse.Parse("", []byte(p.expand(p.Resources.Text)), sink)
	if f.Root == nil {
		return nil
	}
	if _, isSafe := f.Check(parse.Counts{}, sink); !isSafe {
		return nil
	}
	for _, item := range f.Root.Content {
		for key := range parse.Pairs(parse.Target(item)) {
			names = append(names, key.Value)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// checkRights applies the manifest as the user nobody, and expects a permission error.
func (p *Place) checkRights() {
	if os.Geteuid() != 0 {
		p.Err = Skipped("only root can run settle as nobody")
		return
	}
	asNobody := "setpriv --reuid=65534 --regid=65534 --clear-groups " + p.Command
	out, code := p.Run(asNobody + " apply --no-state")
	if code == exit.Denied && strings.Contains(out, p.expand(p.Rights)) {
		return
	}
	if _, validated := p.Run(asNobody + " validate"); validated != exit.OK {
		p.Err = Skipped("it needs setpriv, and that the user nobody can run settle and read the type")
	}
	p.fail("want exit %d and %q from the user nobody, got exit %d:\n%s", exit.Denied, p.Rights, code, formatRun("settle apply", out))
}

func (p *Place) checkSourcesAreBound() {
	p.Settle(exit.OK, "plan --out saved")
	p.Script("edit", p.Edit)
	if report := p.Settle(exit.Stale, "apply --plan saved"); len(report.Resources) > 0 {
		p.fail("the run began although a source was edited: %s", report.Error)
	}
}

// ApplyAsPlanned saves a plan, applies it with --parallel, and verifies that the result matches the plan.
func (p *Place) ApplyAsPlanned(mayRun, shows []string) {
	plan := p.planBothWays(exit.Pending, " --out saved"+p.formatRecording())
	if len(shows) > 0 {
		text, _ := p.Run(p.Command + " plan -v")
		for _, want := range p.expandAll(shows) {
			if !strings.Contains(text, want) {
				p.fail("the plan does not show %q:\n%s", want, formatRun("settle plan -v", text))
			}
		}
	}
	applied := p.Settle(exit.OK, "apply --parallel 4 --plan saved")
	p.Compare(&plan, &applied, p.expandAll(mayRun))
	p.keepChange("", &plan, &applied)
	p.Script("verify", p.Verify)
}

// planBothWays runs a plan in which a resource fails if its script's `get_many` and `get` disagree.
func (p *Place) planBothWays(want int, flags string) model.Report {
	defer func(plain string) { p.Command = plain }(p.Command)
	p.Command = "SETTLE_GET_MANY=compare " + p.Command
	return p.Settle(want, "plan --detailed-exitcode"+flags)
}

// CheckConverged verifies that a plan and an apply find nothing to change.
func (p *Place) CheckConverged() {
	p.planBothWays(exit.OK, "")
	p.Settle(exit.OK, "apply --detailed-exitcode")
}

// Compare verifies that an apply matched its plan. Only the ids in mayRun may be planned as "may run".
func (p *Place) Compare(plan, applied *model.Report, mayRun []string) {
	if len(applied.Resources) < len(plan.Resources) {
		p.fail("the plan has %d resources, and its apply %d", len(plan.Resources), len(applied.Resources))
		return
	}
	for i := range plan.Resources {
		p.compareResource(&plan.Resources[i], &applied.Resources[i], mayRun)
		for _, warning := range plan.Resources[i].Warnings {
			if !warning.Note {
				p.fail("the plan of a right manifest warns: %s", warning)
			}
		}
	}
}

func (p *Place) compareResource(planned, applied *model.ResourceReport, mayRun []string) {
	switch planned.Status {
	case model.MayRun:
		if !slices.Contains(mayRun, planned.ID) && !slices.Contains(mayRun, AnyID) {
			p.fail("in the plan, it is unknown whether %s will run: %s; if you expect that, list its id under may_run in the case", planned.ID, planned.Reason)
		}
	case model.WouldRun, model.WouldRefresh:
		ends := model.Changed
		if planned.Action == model.ActionCheck { // such a resource runs, but changes nothing
			ends = model.Stable
		}
		if applied.Status != ends || applied.Action != planned.Action || planned.Diff != "" && applied.Diff != planned.Diff {
			p.fail("%s: planned to %s\n%s\nbut is %s (%s)\n%s", planned.ID, planned.Action, planned.Diff, applied.Status, applied.Action, applied.Diff)
		}
		if len(planned.Causes) == 0 && planned.Type != "exec" {
			p.fail("%s has no causes beside its reason %q", planned.ID, planned.Reason)
		}
	default:
		if applied.Status != planned.Status {
			p.fail("%s: planned as %s, but is %s: %s", planned.ID, planned.Status, applied.Status, applied.Reason)
		}
	}
}

func (p *Place) checkDrift() {
	p.Settle(exit.OK, "plan --out saved")
	p.Script("drift", p.Drift)
	p.Settle(exit.Stale, "apply --plan saved")
	p.ApplyAsPlanned([]string{AnyID}, nil)
	p.CheckConverged()
}

func (p *Place) checkStep(step *Step, isLast bool) {
	if step.Resources.Text != "" {
		p.writeManifest("settle.yaml", step.Resources, "")
	}
	p.Script("do", step.Do)
	if step.Faults != nil { // skip Case.Verify, which may fail while something is broken
		p.checkFaults(step.Faults)
		p.Script("verify", step.Verify)
		return
	}
	p.Verify = cmp.Or(step.Verify, p.Verify)
	switch {
	case step.Refused != "":
		p.checkRefusal(step.Refused)
	case step.Stable:
		p.Settle(exit.OK, "apply --detailed-exitcode")
	default:
		p.applyAndUndo([]string{AnyID}, step.Shows, step.Undone, isLast)
		p.CheckConverged()
	}
	p.Script("verify", p.Verify)
}

func (p *Place) checkRefusal(text string) {
	for _, command := range []string{"plan", "apply"} {
		out, code := p.Run(p.Command + " " + command)
		if code == exit.OK || !strings.Contains(strings.Join(strings.Fields(out), " "), p.expand(text)) {
			p.fail("want a failure with %q, got exit %d:\n%s", text, code, formatRun("settle "+command, out))
		}
	}
}

// checkPrune empties the manifest, and verifies that objects are removed only with --prune, and that a second run changes
// nothing.
func (p *Place) checkPrune() {
	p.writeManifest("settle.yaml", Resources{Text: "  []"}, "")
	p.Settle(exit.OK, "apply --detailed-exitcode")
	p.Script("verify", p.Verify)
	want, key, script := exit.Pending, "pruned", p.Pruned
	if p.Pruned == "" { // pruning must keep everything
		want, key, script = exit.OK, "verify", p.Verify
	}
	p.records = true
	plan := p.Settle(want, "plan --prune --detailed-exitcode --out saved"+p.formatRecording())
	applied := p.Settle(exit.OK, "apply --plan saved")
	p.Compare(&plan, &applied, []string{AnyID})
	p.keepChange(" --prune", &plan, &applied)
	p.Script(key, script)
	left := p.Settle(exit.OK, "apply --prune --detailed-exitcode").LeftBehind
	for _, id := range p.expandAll(p.Kept) {
		if !slices.ContainsFunc(left, func(l model.LeftBehind) bool { return l.ID == id && l.Kept != "" }) {
			p.fail("the report does not say that %s is left behind, and why: %v", id, left)
		}
	}
}

// CheckSecret verifies that the secret is not in any output so far, the state or the saved plan. Undo records and stored
// health checks are exempt.
func (p *Place) CheckSecret() {
	if at := strings.Index(p.Output.String(), p.Secret); at >= 0 {
		before := p.Output.String()[:at]
		p.fail("the secret is shown:\n%s%s", before[strings.LastIndexByte(before, '\n')+1:], p.Secret)
	}
	p.Write("secret", p.Secret+"\n")
	if out, code := p.Run("grep -rlFf secret --exclude-dir=undo --exclude=questions state saved"); code != 1 {
		p.fail("the secret is stored in:\n%s", out)
	}
}
