package main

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
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/cmd/internal/run/stores"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
)

// job holds the flags of apply or plan, in one form for both.
type job struct {
	reportFlags
	runFlags
	selectFlags
	valueFlags
	mode       string // apply or plan
	act        engine.Act
	skipGuards bool
	askHelpers bool
	keep       int
	adopt      bool
	began      time.Time          // of the current manifest's run
	keepPlan   bool               // keep the plan in made
	made       *model.SavedPlan   // the plan that this job has made
	sources    model.PlannedFiles // of that plan
	loaded     []*loadedManifest  // all manifests of this command
	together   []string           // absolute paths of all manifests of this command
	labels     map[string]string
	out        string           // where the plan is saved, "" for nowhere
	plan       string           // the file of the saved plan that apply is held to
	confirmed  bool             // apply is held to the plan that --confirm has shown
	saved      *model.SavedPlan // the plan that apply is held to

	planned  map[string]model.SavedDecision // of saved, by id
	readings map[string]model.Reading       // the facts that the plan of --confirm has read
}

// walk loads every manifest before it runs any, so that nothing runs when one of them
// has a problem.
func (a *app) walk(j *job, paths []string) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), time.Duration(j.Grace))
	defer stop()
	in := a.inputs(ctx, j.valueFlags, paths...)
	var all []*loadedManifest
	for _, path := range defaultToSettleYAML(paths) {
		all = append(all, a.load(ctx, path, loadOptions{mode: j.mode, strict: j.Strict, refresh: j.Refresh, world: newWorld(j), inputs: in, readings: j.readings}))
	}
	for i, l := range all {
		if l.facts.SkipCommands = j.skipGuards; i == 0 || j.mode == "plan" { // an earlier manifest may change the facts of a later one
			a.readFacts(ctx, j, l)
		}
	}
	j.Only = selectResources(all, j.selection()).Only // a saved plan names resources with their types
	for _, l := range all {
		if l.refused == nil {
			j.together = append(j.together, manifestPath(l))
		}
	}
	j.Refresh = resolveRefreshes(all, j.Refresh)
	for _, l := range all {
		if l.refused == nil {
			a.checkPermission(l, j)
			j.checkSavable(l)
			j.checkFactsSavable(l)
		}
	}
	return a.runManifests(ctx, j, all)
}

// runManifests runs the manifests in turn. When one of them is refused, none is run,
// and the report of each says why.
func (a *app) runManifests(ctx context.Context, j *job, all []*loadedManifest) []exit.Ending {
	show := a.newPublisher(j.mode, j.reportFlags, len(all) > 1)
	for _, l := range all {
		if l.whole == nil {
			j.labels = nil // its secrets are not known
		}
		if l.redactor != nil {
			show.HideSecrets(l.secrets)
			for key, text := range j.labels {
				j.labels[key] = l.redactor.Redact(text)
			}
		}
	}
	j.loaded = all
	addProcessor(j, all)
	a.signals.Announce(func(by os.Signal) func() { return show.Interrupted(by, time.Duration(j.Grace)) })
	defer a.signals.Announce(nil)
	blocker := findRefused(all)
	endings := make([]exit.Ending, len(all))
	for i, l := range all {
		l.report.Labels = j.labels
		if blocker != nil && l.refused == nil {
			l.refuse(exit.Refuse(blocker.code(), "%s: not started because of %s", l.report.Manifest, blocker.report.Manifest))
		}
		show.Begin(l.published())
		endings[i] = a.runManifest(ctx, j, l, show)
		show.End()
		if j.FailFast && blocker == nil && (l.report.ExitCode == exit.Failed || l.refused != nil) {
			blocker = l
		}
	}
	if !a.closeReports(show, all, endings) && j.mode == "apply" {
		for i, l := range all {
			if l.refused == nil {
				a.recordLateError(ctx, j, l, endings[i])
			}
		}
	}
	return endings
}

// newWorld returns the settings that resource types need: of this process and of the flags.
func newWorld(j *job) resources.World {
	w := resources.World{Environ: os.Environ(), CleanEnv: j.CleanEnv, Grace: time.Duration(j.Grace)}
	if !j.NoState {
		w.StateDir, _ = journal.Dir(j.StateDir, os.Getenv, os.Geteuid()) // openState reports the error
	}
	return w
}

// checkPermission refuses a manifest that this user, or this system, cannot run. It is
// checked before anything runs.
func (a *app) checkPermission(l *loadedManifest, j *job) {
	if runtime.GOOS == "windows" {
		l.refuse(exit.Refuse(exit.Usage, "%s: settle %s does not work on Windows; validate, graph, list, schema and explain do", l.report.Manifest, j.mode))
		return
	}
	if os.Geteuid() == 0 {
		return
	}
	for i := range l.manifest.Resources {
		r := &l.manifest.Resources[i]
		user := r.Spec.About().User
		switch {
		case user == "", r.Off != "":
		case j.mode == "plan":
			l.report.Warnings = append(l.report.Warnings, model.Problem{
				Pos: r.Pos, ID: r.ID(), Property: "user", Advice: model.Advice{Message: fmt.Sprintf("apply has to be root to run it as %s", user)},
			})
		default:
			l.refuse(exit.Refuse(exit.Denied, "%s: %s runs as %s: only root may do that, so run settle as root", r.Pos, r.ID(), user))
			return
		}
	}
}

// runManifest runs one manifest, from the state that earlier runs left to the
// state that it leaves, and returns how it ended. The report is complete then.
func (a *app) runManifest(ctx context.Context, j *job, l *loadedManifest, show *publish.Publisher) (e exit.Ending) {
	e = exit.Ending{Refused: l.refused, Detailed: j.DetailedExitcode, Report: &l.report, Began: time.Now()}
	if e.Refused != nil {
		e.Finish()
		return e
	}
	ctx, stop := a.signals.Limit(ctx, time.Duration(j.RunTimeout), time.Duration(j.Grace))
	defer stop()
	known, refused := a.openState(ctx, j, l)
	j.began, j.Prune = time.Now(), j.Prune || j.PruneNow
	switch {
	case refused != nil:
		e.Refused = refused
		if ctx.Err() != nil {
			e.Cause = context.Cause(ctx)
		}
	default:
		if e.Refused = j.checkSavedPlan(l, known); e.Refused == nil {
			e.Refused = known.takeState(l, j.together, j.adopt)
		}
		if e.Refused == nil {
			e.Refused = stores.Refuse(known.preparePruning(j, l, a.guest))
		}
		if e.Refused == nil {
			e.Refused = stores.Refuse(known.oweRefreshes(l, j.Refresh))
		}
		if e.Refused != nil {
			e.Unwritten = known.abandon()
		}
	}
	if e.Refused != nil {
		l.refuse(e.Refused)
		e.Finish()
		return e
	}
	a.runResources(ctx, j, l, known, show, &e)
	e.Finish()
	known.close(&e)
	return e
}

// runResources walks the resources of a manifest and records the results in the
// report, and in e how the walk ended.
func (a *app) runResources(ctx context.Context, j *job, l *loadedManifest, known *memory, show *publish.Publisher, e *exit.Ending) {
	if j.savesPlan() {
		if sum := j.sum(true); sum != nil { // the checks need the key to sum up inputs; save reports a failure
			j.sources = source.SumCopied(source.ListCopied(l.manifest, l.redactor.Redact), sum) // before the checks read them
		}
	}
	l.report.Warnings = append(l.report.Warnings, resources.LoadOwedUnits(newWorld(j), j.mode == "plan")...)
	a.printMessage(l.manifest.PreMessage)
	results, err := a.runPasses(ctx, j, l, known, show)
	a.printMessage(l.manifest.PostMessage)
	l.report.Resources = show.ReportResources(results)
	err = cmp.Or(err, known.finishPruning(ctx, j, l, results))
	l.report.Times = show.Times()
	l.report.Summary = model.Summarize(j.mode == "plan", l.report.Resources, 0)
	l.report.Summary.SetOwed(known.owed())
	l.report.MarkOwed(known.owed())
	if ctx.Err() != nil && exit.StoppedShort(results) {
		e.Cause = context.Cause(ctx)
	}
	e.Denied = exit.AllDenied(results)
	if j.mode == "plan" && e.Denied {
		e.Refused = exit.RefuseForbiddenGuards(results, l.report.Resources)
	}
	if differs, ok := errors.AsType[*engine.ErrDiffers](err); ok {
		cause := differs.Error()
		if planned := j.saved.Dir; planned != l.src.Dir {
			cause += fmt.Sprintf(" (planned in %s, applied in %s)", planned, l.src.Dir)
		}
		e.Refused, err = j.refuseStale(cause), nil
	} else if err == nil && e.Cause == nil && e.Refused == nil { // only a complete plan is saved
		err = j.save(l, known, known.pruning.ListDecisions(results))
	}
	if j.mode == "apply" {
		err = errors.Join(err, l.count(results), known.saveInputs(l))
	}
	e.Unwritten = err
}

func parallelism(j *job, m *model.Manifest) int {
	if j.Parallel != nil {
		return *j.Parallel
	}
	return m.Parallel
}

// addProcessor gives the Go scheduler one processor more than there are jobs that
// wait for commands. Without it the scheduler's monitor wakes every 20 µs to take
// a processor from a job that waits: with two jobs on two cores that was a third
// of all context switches and a twentieth of the CPU time. GOMAXPROCS wins.
func addProcessor(j *job, all []*loadedManifest) {
	most := 0
	for _, l := range all {
		if l.manifest != nil {
			most = max(most, parallelism(j, l.manifest))
		}
	}
	if n := runtime.GOMAXPROCS(0); most >= n && os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(n + 1)
	}
}

// printMessage prints a message of a CCM manifest.
func (a *app) printMessage(message string) {
	if message != "" {
		a.err.Info(escape.Text(message))
	}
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
func (j *job) sum(create bool) model.KeyedSum {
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
