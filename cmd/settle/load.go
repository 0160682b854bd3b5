package main

import (
	"context"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/secretfiles"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/cargo"
	"github.com/settle-cm/settle/cmd/internal/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/exposed"
	"github.com/settle-cm/settle/cmd/internal/run/known"
	"github.com/settle-cm/settle/cmd/internal/run/ownfacts"
	"github.com/settle-cm/settle/cmd/internal/run/picked"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/cmd/internal/run/tally"
	"github.com/settle-cm/settle/cmd/internal/run/watchdog"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/secret"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/resources"
)

// loadedManifest is one manifest with everything that a command knows about it.
type loadedManifest struct {
	report   model.Report
	manifest *model.Manifest // the selected resources; nil when the manifest was refused
	whole    *model.Manifest
	src      manifests.Source
	types    []model.Type  // that have decoded it
	files    *source.Files // reads the manifest and its includes
	refused  *exit.Refusal
	secrets  []string           // the values of the manifest's secrets
	tally    *tally.Tally       // of its helpers; nil before it is counted
	redactor *secret.Redactor   // of the secrets; nil without secrets
	read     *inputfiles.Memory // the input files of its commands

	isIncomplete bool // it lacks the resources that depend on an encrypted file or on a fact

	options loadOptions
	facts   ownfacts.Facts
}

// loadOptions say how to load a manifest.
type loadOptions struct {
	mode     string
	strict   bool
	refresh  []string // the resources of --refresh
	world    resources.World
	types    []model.Type             // set by read
	folders  manifests.Folders        // the same
	named    bool                     // load only its name: it may have problems, and missing includes
	readings map[string]model.Reading // of declared facts, from an earlier load
	guards   *ownfacts.Guards         // set by load
	inputs                            // the values for its expressions
}

// load reads and decodes one manifest. The result holds its problems.
func (a *app) load(ctx context.Context, path string, o loadOptions) *loadedManifest {
	if path == "" {
		path = source.DefaultManifest
	}
	if o.refused != nil {
		l := &loadedManifest{report: newReport(o.mode, path)}
		l.refuse(o.refused)
		return l
	}
	src, files, err := a.readManifest(ctx, path, &o)
	if err != nil {
		return newUnreadable(o.mode, path, err)
	}
	preview, refused := a.supplyHosts(ctx, src, &o)
	if refused != nil {
		l := &loadedManifest{report: newReport(o.mode, path)}
		l.refuse(refused)
		return l
	}
	o.Include, o.Follow, o.List, o.Peek = src.Include, src.Follow, src.List, src.Peek
	if o.named || slices.Contains([]string{"validate", "list", "graph", "owed", "forget"}, o.mode) {
		o.allowMissingKey()
	}
	src.Inputs = o.Inputs
	l := &loadedManifest{report: newReport(o.mode, path), src: src, files: files, read: &inputfiles.Memory{}}
	o.world.Run, o.world.Inputs = l.report.Run, l.read
	o.world.Redact = func() func([]byte, bool) []byte { return l.redactor.Stream() } // the secrets are known once the manifest is
	o.guards = &ownfacts.Guards{}
	l.options, l.facts.Readings = o, o.readings
	l.decode(ctx)
	if preview.Cargo != nil && o.mode == "validate" {
		l.addPreview(preview, o.strict)
	}
	return l
}

// supplyHosts gives a manifest with hosts the values of its first host, for the commands that connect to none.
// It refuses to run such a manifest here, when it has come through a pipe that the flags could not look into.
func (a *app) supplyHosts(ctx context.Context, src manifests.Source, o *loadOptions) (p operator.Preview, refused *exit.Refusal) {
	info, err := os.Stat(src.Identity)
	isFile, isRun := err == nil && info.Mode().IsRegular(), o.mode == "plan" || o.mode == "apply"
	if a.guest != nil || slices.Contains(a.args, "--local") || isFile == isRun || isFile && !slices.Contains([]string{"validate", "list", "graph"}, o.mode) {
		return p, nil
	}
	switch head, hasHosts := operator.ReadHosts(src); {
	case !hasHosts:
	case isRun:
		return p, exit.Refuse(exit.Usage, "%s: the manifest names hosts, which get the directory of a file: name the file, or give --local", src.Path)
	default:
		p, refused = operator.OpenPreview(ctx, head, cargo.Options{Path: src.Path, Inputs: o.Inputs, Strict: o.strict, Loader: newLoader()})
	}
	if p.Cargo != nil && refused == nil {
		p.Supply(&o.Inputs)
	}
	return p, refused
}

// addPreview adds the problems of the other hosts.
func (l *loadedManifest) addPreview(p operator.Preview, strict bool) {
	for _, file := range p.Private {
		if abs, err := filepath.Abs(file); err == nil && l.files != nil {
			l.files.Read[abs] = nil // so in a directory it is not taken for a manifest
		}
	}
	problems, warnings := slices.Concat(l.report.Problems, p.Problems).Sort(), p.Warnings
	if strict {
		problems, warnings = refuseWarnings(problems, warnings)
	}
	if l.report.Problems, l.report.Warnings = problems, append(l.report.Warnings, warnings...); len(problems) > 0 {
		l.manifest, l.whole = nil, nil
		l.refuse(exit.Refuse(exit.Invalid, "%s: %s", l.report.Manifest, model.CountNoun(len(problems), "problem")))
	}
}

func newLoader() site.Loader {
	return site.Loader{Limits: loadLimits(), Types: func(src manifests.Source) (manifests.Source, []model.Type) {
		return shareBudget(src, resources.World{})
	}}
}

// decode decodes a manifest that was read, with the facts that are known by now.
func (l *loadedManifest) decode(ctx context.Context) {
	l.manifest, l.whole, l.src.Readings = nil, nil, l.facts.Readings
	o, src, files, path := l.options, l.src, l.files, l.report.Manifest
	read, err := watchdog.Run(ctx, loadLimits(), func() manifests.Result { return o.read(src) })
	if err != nil {
		*l = *newAbandoned(ctx, o.mode, path, err)
		return
	}
	l.types, l.src.Folders = o.types, o.folders
	l.isIncomplete = read.Incomplete
	m, problems, warnings := read.Manifest, read.Problems, read.Warnings
	if m != nil {
		warnings = picked.DropRefreshed(warnings, m, o.refresh)
		warnings = append(warnings, l.makeRedactor(m, src.Environ)...)
		for _, err := range l.facts.Loaded(m, read.Facts) {
			warnings = append(warnings, l.newWarning(l.redactor.Redact(err.Error()), ""))
		}
	}
	if os.Geteuid() == 0 && (o.mode == "plan" || o.mode == "apply") {
		warnings = append(warnings, exposed.Warn(m, slices.Concat(files.Paths, o.files), l.redactor.RedactPaths)...)
	}
	if o.mode == "validate" || o.mode == "plan" || o.mode == "apply" {
		warnings = append(warnings, secretfiles.NoteStale(slices.Concat(files.Paths, o.files))...)
	}
	if o.strict {
		problems, warnings = refuseWarnings(problems, warnings)
	}
	l.report.Problems, l.report.Warnings = problems, warnings
	if m != nil {
		l.report.Name = m.Name
	}
	switch {
	case ctx.Err() != nil:
		l.refuse(exit.Refuse(exit.Unreadable, "%s: %w", path, context.Cause(ctx)))
	case len(problems) > 0:
		l.report.Name = read.Name
		l.refuse(exit.Refuse(exit.Invalid, "%s: %s", path, model.CountNoun(len(problems), "problem")))
	default:
		l.manifest, l.whole = m, m
	}
}

// readManifest reads a manifest of this machine, or the one that an operator has sent.
func (a *app) readManifest(ctx context.Context, path string, o *loadOptions) (manifests.Source, *source.Files, error) {
	if a.guest == nil {
		return source.ReadManifest(ctx, path, a.in)
	}
	o.world.Site = a.guest
	return a.guest.ReadManifest(ctx, path)
}

// refuseWarnings makes problems of all warnings but the notes, for --strict.
func refuseWarnings(problems, warnings model.Problems) (all, notes model.Problems) {
	for _, w := range warnings {
		if w.Note {
			notes = append(notes, w)
		} else {
			problems = append(problems, w)
		}
	}
	return problems.Sort(), notes
}

// largeManifest is a size in bytes above which loading needs hundreds of MB.
const largeManifest = 4 << 20

// loadMemory is how many bytes the collector tries to stay below while a manifest loads. Only
// manifests near the limits reach it.
const loadMemory = 560 << 20

// loadLimits returns the limits for work that the budget of a manifest misses. The time is far
// above that of the budget, so that slow machines load large manifests too.
func loadLimits() watchdog.Limits {
	limits := watchdog.Limits{Time: 10 * time.Second, Memory: 660 << 20}
	if os.Getenv(budget.LargeVariable) != "" || os.Getenv("GOMEMLIMIT") != "" {
		limits.Time, limits.Memory = budget.LargeTimes*limits.Time, budget.LargeTimes*limits.Memory
	}
	return limits
}

// newAbandoned returns a manifest that is refused because its loading was interrupted, or
// exceeded a limit.
func newAbandoned(ctx context.Context, mode, path string, err error) *loadedManifest {
	l := newUnreadable(mode, path, err)
	if ctx.Err() == nil {
		l.report.Problems = model.Problems{l.newWarning("the manifest is too large to load: "+err.Error(), "split it into several manifests; or set "+budget.LargeVariable+"=1")}
		l.refuse(exit.Refuse(exit.Invalid, "%s: 1 problem", path))
	}
	return l
}

// read loads the manifest, or only its name.
func (o *loadOptions) read(src manifests.Source) manifests.Result {
	if o.named {
		m, problems := manifests.Identify(src)
		return manifests.Result{Manifest: m, Problems: problems}
	}
	if len(src.Bytes) > largeManifest && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(100) // memory counts from here on
	}
	if os.Getenv("GOMEMLIMIT") == "" && os.Getenv(budget.LargeVariable) == "" {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(loadMemory))
	}
	src, types := shareBudget(src, o.world)
	src.Folders.Guards = o.guards.Remember(src.Folders.Guards)
	read := manifests.Read(src, types)
	o.types, o.folders = read.Types, src.Folders
	return read
}

// shareBudget returns a source and types that spend one new budget for loading.
func shareBudget(src manifests.Source, world resources.World) (manifests.Source, []model.Type) {
	src.Budget = &budget.Budget{Large: os.Getenv(budget.LargeVariable) != ""}
	world.Budget = src.Budget
	table := resources.NewTable(world)
	src.DecodeFact = table.Fact
	src.Folders = known.Folders(table)
	return src, table.Types
}

// loadAlone loads a manifest for a command that only needs signals handled while
// it loads.
func (a *app) loadAlone(path string, o loadOptions, f valueFlags) *loadedManifest {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	o.inputs = a.inputs(ctx, f, path)
	return a.load(ctx, path, o)
}

// newUnreadable returns a manifest that is refused because it cannot be read.
func newUnreadable(mode, path string, err error) *loadedManifest {
	l := &loadedManifest{report: newReport(mode, path)}
	l.refuse(exit.Refuse(exit.Unreadable, "%s: %w", path, err))
	return l
}

// makeRedactor builds the redactor for a manifest's secrets: the values that settle's
// own environment and the manifest give to their names. It returns warnings for
// values that cannot be redacted.
func (l *loadedManifest) makeRedactor(m *model.Manifest, environ []string) []model.Problem {
	values := m.SecretValues
	for _, name := range m.Secrets {
		for _, pair := range environ {
			if value, ok := strings.CutPrefix(pair, name+"="); ok && value != "" {
				values = append(values, value)
			}
		}
	}
	redactor, short := secret.New(values)
	l.secrets, l.redactor = values, redactor
	warnings := l.warnNamedSecrets(m)
	if redactor.Redact(m.Name) != m.Name {
		warnings = append(warnings, l.newWarning("a secret is in the name of this manifest, which is shown as it stands", "give it a name without the secret"))
	}
	if len(short) > 0 {
		warnings = append(warnings, l.newWarning(model.CountNoun(len(short), "value")+" of secrets too short to hide: fewer than four characters", "use a longer secret, and keep other values out of secrets and encrypted files"))
	}
	return warnings
}

// warnNamedSecrets warns of secrets in names, aliases and tags. Reports show those
// unredacted, because they identify a resource.
func (l *loadedManifest) warnNamedSecrets(m *model.Manifest) []model.Problem {
	if l.redactor == nil {
		return nil
	}
	var warnings []model.Problem
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, word := range append([]string{r.Name, r.Alias}, r.Tags...) {
			if l.redactor.Redact(word) != word {
				warnings = append(warnings, model.Problem{
					Pos: r.Pos, Advice: model.Advice{Message: "a secret is in the name, the alias or a tag of this resource, which are shown as they stand",
						Suggestion: "give it a name of its own, and put the secret into a property"},
				})
				break
			}
		}
	}
	return warnings
}

// refuse records why the manifest is not run.
func (l *loadedManifest) refuse(r *exit.Refusal) { l.refused = r }

// code returns the exit code for this manifest alone.
func (l *loadedManifest) code() int {
	return exit.Code(exit.Ending{Refused: l.refused, Report: &l.report})
}

// newWarning returns a warning about the manifest as a whole.
func (l *loadedManifest) newWarning(message, suggestion string) model.Problem {
	return model.Problem{Pos: model.Pos{File: l.report.Manifest}, Advice: model.Advice{Message: message, Suggestion: suggestion}}
}

// warn adds a warning about the whole run to the report.
func (l *loadedManifest) warn(message, suggestion string) {
	l.report.Warnings = append(l.report.Warnings, l.newWarning(message, suggestion))
}

// printProblems prints why a command that makes no report cannot do its work, to
// standard error and as annotations of the pipeline.
func (a *app) printProblems(l *loadedManifest) {
	p := publish.NewPipeline("auto", a.err, a.Quiet) // first: it keeps the CI system from reading the problems as commands
	publish.PrintProblems(a.err, &l.report, a.Quiet)
	p.Annotate([]model.Report{l.report})
}

// reportRefusal prints why a manifest was refused, in the format that was asked for.
func (a *app) reportRefusal(l *loadedManifest, format string) exit.Ending {
	e := exit.Ending{Refused: l.refused, Report: &l.report}
	e.Finish()
	a.printProblems(l)
	if format == "json" {
		a.print(render.JSON([]model.Report{l.report}, render.Options{}))
	}
	return e
}

// findRefused returns the first manifest that is refused, or nil.
func findRefused(all []*loadedManifest) *loadedManifest {
	for _, l := range all {
		if l.refused != nil {
			return l
		}
	}
	return nil
}

// manifestPath returns the absolute path of a manifest as the user names it. It is ""
// for standard input, and for a manifest without a name, whose path is its identity.
func manifestPath(l *loadedManifest) string {
	if l.manifest.Name == "" || l.manifest.Path == "-" {
		return ""
	}
	return l.src.Identity
}
