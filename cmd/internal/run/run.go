// Package run is one run of a manifest, from the request to the report.
package run

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
)

// Request is an apply or a plan of one or several manifests. A field without a comment is the flag of its name.
type Request struct {
	Mode      string // apply or plan
	Selection model.Selection
	Refresh   []string
	Parallel  *int
	Labels    map[string]string
	Keep      int

	StateDir, OnMissingState string
	Grace, LockTimeout       time.Duration

	Strict, FailFast, CleanEnv, NoState, Adopt, DetailedExitcode bool
	Prune, PruneNow, SkipGuards, AskHelpers                      bool

	ReplacesFact bool   // it has --fact or --facts-file
	InPipeline   bool   // it runs in a CI system, which often loses the state
	Out          string // where the plan is saved, "" for nowhere
	KeepPlan     bool   // keep the plan for HoldToShown
	PlanFile     string // the file of the saved plan that apply is held to

	act       engine.Act
	began     time.Time          // of the current manifest's run
	made      *model.SavedPlan   // the plan that this request has made
	sources   model.PlannedFiles // of that plan
	loaded    []*Loaded          // all manifests of this command
	together  []string           // absolute paths of all manifests of this command
	confirmed bool               // apply is held to the plan that --confirm has shown
	saved     *model.SavedPlan   // the plan that apply is held to

	planned  map[string]model.SavedDecision // of saved, by id
	readings map[string]model.Reading       // the facts that the plan of --confirm has read
}

// Progress shows a run while it goes on.
type Progress interface {
	// Watch is called before each pass, with the resources that the report is going to have. done
	// has the results of the earlier passes.
	Watch(m *model.Manifest, done map[string]model.Result) engine.Watch
	// ReportResources and Times return the parts of the report that the watch has collected.
	ReportResources(results []model.Result) []model.ResourceReport
	Times() []model.Times
	// Inform prints a message that is no part of the report.
	Inform(message string)
	// Insist prints a warning of the report also when the report is not shown.
	Insist(warning model.Problem)
}

// World returns the settings that resource types need: of this process and of the flags.
func (j *Request) World() resources.World {
	w := resources.World{Environ: os.Environ(), CleanEnv: j.CleanEnv, Grace: j.Grace}
	if !j.NoState {
		w.StateDir, _ = journal.Dir(j.StateDir, os.Getenv, os.Geteuid()) // openState reports the error
	}
	return w
}

// LoadOptions returns how to load the manifests of the request.
func (j *Request) LoadOptions(values Values) LoadOptions {
	return LoadOptions{Mode: j.Mode, Strict: j.Strict, refresh: j.Refresh, World: j.World(), Values: values, readings: j.readings}
}

// Prepare selects the resources of the loaded manifests, and refuses those that cannot run. It sees
// every manifest before any runs, so that nothing runs when one of them has a problem.
func (j *Request) Prepare(ctx context.Context, all []*Loaded) {
	j.loaded = all
	for i, l := range all {
		l.facts.SkipCommands = j.SkipGuards
		if i == 0 || j.Mode == "plan" { // an earlier manifest may change the facts of a later one
			j.readFacts(ctx, l)
		}
	}
	j.Selection.Only = SelectResources(all, j.Selection).Only // a saved plan names resources with their types
	for _, l := range all {
		if l.Refused == nil {
			j.together = append(j.together, manifestPath(l))
		}
	}
	j.Refresh = resolveRefreshes(all, j.Refresh)
	for _, l := range all {
		if l.Refused == nil {
			j.checkPermission(l)
			j.checkSavable(l)
			j.checkFactsSavable(l)
		}
	}
	addProcessor(j, all)
}

// checkPermission refuses a manifest that this user, or this system, cannot run. It is
// checked before anything runs.
func (j *Request) checkPermission(l *Loaded) {
	if runtime.GOOS == "windows" {
		l.Refuse(exit.Refuse(exit.Usage, "%s: settle %s does not work on Windows; validate, graph, list, schema and explain do", l.Report.Manifest, j.Mode))
		return
	}
	if os.Geteuid() == 0 {
		return
	}
	for i := range l.Manifest.Resources {
		r := &l.Manifest.Resources[i]
		user := r.Spec.About().User
		switch {
		case user == "", r.Off != "":
		case j.Mode == "plan":
			l.Report.Warnings = append(l.Report.Warnings, model.Problem{
				Pos: r.Pos, ID: r.ID(), Property: "user", Advice: model.Advice{Message: fmt.Sprintf("apply has to be root to run it as %s", user)},
			})
		default:
			l.Refuse(exit.Refuse(exit.Denied, "%s: %s runs as %s: only root may do that, so run settle as root", r.Pos, r.ID(), user))
			return
		}
	}
}

// Run runs one manifest, from the state that earlier runs left to the
// state that it leaves, and returns how it ended. The report is complete then.
func (j *Request) Run(ctx context.Context, l *Loaded, show Progress) (e exit.Ending) {
	e = exit.Ending{Refused: l.Refused, Detailed: j.DetailedExitcode, Report: &l.Report, Began: time.Now()}
	if e.Refused != nil {
		e.Finish()
		return e
	}
	known, refused := j.openState(ctx, l, show)
	j.began, j.Prune = time.Now(), j.Prune || j.PruneNow
	switch {
	case refused != nil:
		e.Refused = refused
		if ctx.Err() != nil {
			e.Cause = context.Cause(ctx)
		}
	default:
		if e.Refused = j.checkSavedPlan(l, known); e.Refused == nil {
			e.Refused = known.takeState(l, j.together, j.Adopt)
		}
		if e.Refused == nil {
			e.Refused = state.Refuse(known.preparePruning(j, l))
		}
		if e.Refused == nil {
			e.Refused = state.Refuse(known.oweRefreshes(l, j.Refresh))
		}
		if e.Refused != nil {
			e.Unwritten = known.abandon()
		}
	}
	if e.Refused != nil {
		l.Refuse(e.Refused)
		e.Finish()
		return e
	}
	j.runResources(ctx, l, known, show, &e)
	e.Finish()
	known.close(&e)
	return e
}

// runResources walks the resources of a manifest and records the results in the
// report, and in e how the walk ended.
func (j *Request) runResources(ctx context.Context, l *Loaded, known *memory, show Progress, e *exit.Ending) {
	if j.savesPlan() {
		if sum := j.sum(true); sum != nil { // the checks need the key to sum up inputs; save reports a failure
			j.sources = source.SumCopied(source.ListCopied(l.Manifest, l.Redactor.Redact), sum) // before the checks read them
		}
	}
	l.Report.Warnings = append(l.Report.Warnings, resources.LoadOwedUnits(j.World(), j.Mode == "plan")...)
	show.Inform(l.Manifest.PreMessage)
	results, err := j.runPasses(ctx, l, known, show)
	show.Inform(l.Manifest.PostMessage)
	l.Report.Resources = show.ReportResources(results)
	err = cmp.Or(err, known.finishPruning(ctx, j, l, results))
	l.Report.Times = show.Times()
	l.Report.Summary = model.Summarize(j.Mode == "plan", l.Report.Resources, 0)
	l.Report.Summary.SetOwed(known.owed())
	l.Report.MarkOwed(known.owed())
	if ctx.Err() != nil && exit.StoppedShort(results) {
		e.Cause = context.Cause(ctx)
	}
	e.Denied = exit.AllDenied(results)
	if j.Mode == "plan" && e.Denied {
		e.Refused = exit.RefuseForbiddenGuards(results, l.Report.Resources)
	}
	if differs, ok := errors.AsType[*engine.ErrDiffers](err); ok {
		cause := differs.Error()
		if planned := j.saved.Dir; planned != l.Source.Dir {
			cause += fmt.Sprintf(" (planned in %s, applied in %s)", planned, l.Source.Dir)
		}
		e.Refused, err = j.refuseStale(cause), nil
	} else if err == nil && e.Cause == nil && e.Refused == nil { // only a complete plan is saved
		err = j.save(l, known, known.pruning.ListDecisions(results))
	}
	if j.Mode == "apply" {
		err = errors.Join(err, l.count(results), known.saveInputs(l))
	}
	e.Unwritten = err
}

func parallelism(j *Request, m *model.Manifest) int {
	if j.Parallel != nil {
		return *j.Parallel
	}
	return m.Parallel
}

// failOnWarnings makes a warning of the run a failure of its resource: dependents are
// skipped, and no subscriber is refreshed.
func failOnWarnings(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil {
			return failForWarnings(t.Resource, o), nil
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			return failForWarnings(t.Resource, rest(ctx, stage))
		}
	}
}

func failForWarnings(r *model.Resource, o model.Result) model.Result {
	if len(o.Warnings) > 0 && (o.Status == model.Stable || o.Status == model.Changed) {
		o.Status, o.Ignored, o.Refreshes = model.Failed, r.IgnoreFailure, model.No
		o.Reason = o.Warnings[0] + " (--strict)"
	}
	return o
}

// sum returns how a saved plan sums up texts that may hold secrets: with the key of
// the state directory. With create it makes a missing key, and returns nil when it
// cannot. Without create no sum of a missing key equals a saved one.
func (j *Request) sum(create bool) model.KeyedSum {
	dir, err := journal.Dir(j.StateDir, os.Getenv, os.Geteuid())
	if err != nil { // the run fails for it anyway
		dir = ""
	}
	key := journal.Key(dir)(false)
	if key == nil && create {
		if key = journal.MakeKey(dir); key == nil {
			return nil
		}
	}
	return func(text string) string {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(text))
		return hex.EncodeToString(mac.Sum(nil))
	}
}

// addProcessor gives the Go scheduler one processor more than there are jobs that
// wait for commands. Without it the scheduler's monitor wakes every 20 µs to take
// a processor from a job that waits: with two jobs on two cores that was a third
// of all context switches and a twentieth of the CPU time. GOMAXPROCS wins.
func addProcessor(j *Request, all []*Loaded) {
	most := 0
	for _, l := range all {
		if l.Manifest != nil {
			most = max(most, parallelism(j, l.Manifest))
		}
	}
	if n := runtime.GOMAXPROCS(0); most >= n && os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(n + 1)
	}
}

func (j *Request) chooseAct() engine.Act {
	act := engine.Apply
	switch {
	case j.Mode == "plan":
		return engine.Preview
	case j.saved != nil:
		act = j.act
	}
	if j.Strict {
		return failOnWarnings(act)
	}
	return act
}
