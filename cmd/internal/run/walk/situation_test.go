package walk_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/walk"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/graph"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/inputs"
)

// situation is a row of a table: one walk of a manifest with prune: true, and what has to come of it.
type situation struct {
	name     string
	declared []declared // without any, the manifest has one unchanged file
	departed []departed
	files    []string // exist before the walk
	hardLink string   // another name of the first file

	max         *int
	needs       map[model.Object]string // according to the machine
	packages    map[string]string       // the package of a path
	suspended   string                  // a killed run has left this departed service stopped
	supervisor  answers
	savedPlan   []string // the ids that it shows as due
	hasNoState  bool
	ignoresCase bool // the disk lists /srv/old as /srv/OLD once file#OLD has created it
	isPlan      bool
	isConfirmed bool // --prune
	pruneNow    bool
	failFast    bool
	strict      bool
	again       bool

	acts  string   // all that has changed the machine, in order
	says  []string // each is in the report
	omits []string // none is in the report
}

func check(t *testing.T, situations []situation) {
	t.Helper()
	for _, s := range situations {
		t.Run(s.name, func(t *testing.T) {
			m, report := s.walk(t)
			if got := strings.Join(m.acts, "; "); got != s.acts {
				t.Errorf("acts: %s\nwant: %s", got, s.acts)
			}
			for _, text := range s.says {
				if !strings.Contains(report, text) {
					t.Errorf("the report lacks %q", text)
				}
			}
			for _, text := range s.omits {
				if strings.Contains(report, text) {
					t.Errorf("the report has %q", text)
				}
			}
			if t.Failed() {
				t.Log(report)
			}
		})
	}
}

// walk walks the situation with the engine, and returns the machine afterwards and the report.
func (s situation) walk(t *testing.T) (*machine, string) {
	t.Helper()
	if len(s.declared) == 0 {
		s.declared = []declared{{id: "file#motd"}}
	}
	m := s.makeMachine(t)
	journal := s.record(m)
	in := schedule.Input{IsPlan: s.isPlan, PruneNow: s.pruneNow, FailFast: s.failFast}
	in.Review = s.describe(m, journal.replay().Creations)
	in.Selected = in.Review.Whole
	w := s.makeWalk(in, m, journal)

	results, stop := w.Run(t.Context(), nil)
	left, err := w.Finish(t.Context(), results)
	if err != nil {
		t.Fatal(err)
	}
	report := describeResults(results) + describeEnd(left, w.Notes, stop) + describeState(journal.replay())
	for _, name := range s.files {
		if text, err := os.ReadFile(m.locate(name)); err == nil {
			report += fmt.Sprintf("file %s: %s\n", name, text)
		}
	}
	return m, strings.ReplaceAll(report, m.root, "/srv")
}

func (s situation) makeMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{
		root: files.Real(t.TempDir()), backupDir: filepath.Join(t.TempDir(), "run"),
		isDone: map[string]bool{}, isRemoved: map[string]bool{}, isHalted: map[string]bool{},
		asks: map[string][]model.Ask{},
	}
	for _, name := range s.files {
		if err := os.MkdirAll(filepath.Dir(m.locate(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(m.locate(name), []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if s.hardLink != "" {
		if err := os.Link(m.locate(s.files[0]), m.locate(s.hardLink)); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

// findObject returns the object that a resource with an id has by default. A command has none.
func (m *machine) findObject(id, path string) model.Object {
	ref, _ := model.ParseRef(id)
	switch ref.Type {
	case "exec":
		return model.Object{}
	case "file":
		return model.PathObject(m.locate(cmp.Or(path, "/srv/"+ref.Name)))
	case "service":
		return model.UnitObject(ref.Name)
	case "rule": // a type with a program
		return model.Object{Kind: "rule", Name: cmp.Or(path, ref.Name)}
	}
	return model.Object{Kind: ref.Type, Name: ref.Name}
}

// listRemovals returns the steps that remove what has departed from this machine.
func (s situation) listRemovals(m *machine) []departed {
	list := slices.Clone(s.departed)
	for i := range list {
		d := &list[i]
		d.m = m
		d.object.Name = m.locate(d.object.Name)
		if d.object.Kind == "" {
			d.object = m.findObject(d.id, "")
		}
	}
	return list
}

// record returns the journal that the earlier applies have left.
func (s situation) record(m *machine) *tape {
	journal := &tape{}
	for _, d := range s.listRemovals(m) {
		c := &model.Creation{ID: d.id, Object: d.object, Proofs: []string{"1500"}}
		c.After, c.Subscribers = strings.Fields(d.after), strings.Fields(d.subscriber)
		if d.edit != nil {
			d.edit(c)
		}
		*journal = append(*journal, c.Record())
		if d.id == s.suspended {
			m.isHalted[c.Name] = true
			*journal = append(*journal, model.Suspension{Unit: c.Name, Of: c.Key()}.Record())
		}
	}
	return journal
}

func (s situation) makeManifest(m *machine) *model.Manifest {
	manifest := &model.Manifest{Path: "settle.yaml", Prune: true, MaxRemovals: s.max}
	list := slices.Clone(s.declared)
	for n := range list {
		d := &list[n]
		d.m = m
		r := d.makeResource()
		for on := range n {
			if id := list[on].id; id == d.requires {
				r.Upstream = append(r.Upstream, model.Edge{On: on})
			} else if id == d.subscribes {
				r.Upstream = append(r.Upstream, model.Edge{On: on, Refresh: true, By: model.BySubscribe})
				manifest.Resources[on].Subscribers = append(manifest.Resources[on].Subscribers, d.id)
			}
		}
		manifest.Resources = append(manifest.Resources, r)
	}
	orderManifest(manifest)
	return manifest
}

// orderManifest lets each package wait for each repository, and finds the order.
func orderManifest(m *model.Manifest) {
	upstream := make([][]int, len(m.Resources))
	for n := range m.Resources {
		r := &m.Resources[n]
		for on := range m.Resources {
			if repository := &m.Resources[on]; r.Type == "package" && repository.Type == "repository" {
				needs := model.Claim{Object: packages.Repository(""), Relation: model.ClaimNeeds}
				provides := model.Claim{Object: needs.Object, Relation: model.ClaimProvides}
				r.Objects.Claims = append(r.Objects.Claims, needs)
				repository.Objects.Claims = append(repository.Objects.Claims, provides)
				r.Upstream = append(r.Upstream, model.Edge{On: on, By: model.ByObject})
			}
		}
		for _, e := range r.Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	m.Order, _ = graph.Order(upstream)
}

func (d *declared) makeResource() model.Resource {
	r := model.Resource{Spec: d, Tries: 1}
	r.Ref, _ = model.ParseRef(d.id)
	object := d.m.findObject(d.id, d.path)
	if object.Kind != "" {
		r.Objects.Claims = []model.Claim{{Object: object, Relation: model.ClaimOwns}}
	}
	if d.purges {
		r.Path = &model.Path{IsDirectory: true, Purge: &purge{dir: object.Name, m: d.m}}
		r.Objects.Claims = append(r.Objects.Claims, model.Claim{
			Object: object, Part: model.PartEntries, Relation: model.ClaimOwns,
		})
	}
	if d.edit != nil {
		d.edit(&r)
	}
	for i, name := range r.Objects.Uses {
		r.Objects.Uses[i] = d.m.locate(name)
	}
	return r
}

func (s situation) makeTypes(m *machine) (types []model.Type) {
	removals := s.listRemovals(m)
	remove := func(l model.Leftover) model.Spec {
		return &removals[slices.IndexFunc(removals, func(d departed) bool { return d.object == l.Object })]
	}
	needs := func(context.Context, int) (map[model.Object]string, error) {
		located := map[model.Object]string{}
		for o, id := range s.needs {
			located[model.Object{Kind: o.Kind, Name: m.locate(o.Name)}] = id
		}
		return located, nil
	}
	findPackages := func(context.Context, []string) (map[string][]model.Object, error) {
		found := map[string][]model.Object{}
		for path, name := range s.packages {
			found[m.locate(path)] = []model.Object{model.PackageObject(name)}
		}
		return found, nil
	}
	return []model.Type{
		{Name: "exec"},
		{Name: "file", Remove: remove},
		{Name: "rule", Remove: remove},
		{Name: "package", Remove: remove, Usage: model.Usage{Holders: findPackages}},
		{Name: "service", Remove: remove, Usage: model.Usage{Needs: needs, Halt: m.halt, Resume: m.resume}},
		{Name: "user", Remove: remove, Close: func(l model.Leftover) model.Spec { return closing{l.ID, m} }},
	}
}

// describe returns the manifest with its records, and the history of an apply before the departures.
func (s situation) describe(m *machine, creations []*model.Creation) prune.Options {
	same := func(text string) string { return text }
	opts := prune.Options{
		Whole: s.makeManifest(m), Types: s.makeTypes(m), Prune: true, Confirmed: s.isConfirmed, Now: 1,
		Redact: same, EvalSymlinks: same, Exists: files.Exists, Others: func() [][]byte { return nil },
		Sum: func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) },
	}
	opts.Respell = func(name string) string {
		if s.ignoresCase && m.isDone["file#OLD"] {
			return strings.Replace(name, "/old", "/OLD", 1)
		}
		return name
	}
	var earlier []model.Result
	for _, d := range s.declared {
		if d.hasSucceeded {
			earlier = append(earlier, model.Result{ID: d.id, Status: model.Stable})
		}
	}
	opts.Last = prune.Review(opts).EncodeHistory(earlier, nil)
	earlier = nil
	for _, d := range s.declared {
		if d.hasFailed {
			earlier = append(earlier, model.Result{ID: d.id, Status: model.Failed})
		}
	}
	opts.Last = prune.Review(opts).EncodeHistory(earlier, nil)
	opts.Creations, opts.Now = creations, 2
	return opts
}

func (s situation) makeWalk(in schedule.Input, m *machine, journal *tape) *walk.Walk {
	run := &scope.Run{Project: &scope.Project{Loaded: &project.Loaded{}, InputFiles: &inputs.Memory{}, Report: model.Report{Run: "run"}}, Undo: model.UndoNever, Strict: s.strict, Again: s.again}
	opts := walk.Options{Memory: journal.replay(), Replay: journal.replay, BackupDir: m.backupDir, Supervisor: s.supervisor}
	watch := engine.Watch{Started: func(int) {}, Finished: func(int, *model.Result) {}}
	walking := engine.Options{Act: engine.Apply, Journal: journal, FailFast: s.failFast, Now: time.Now, Watch: watch}
	walking.RemembersState = !s.isPlan && !s.hasNoState
	if s.isPlan {
		walking.Act, walking.Journal = engine.Preview, engine.NoJournal{}
	}
	if s.savedPlan != nil {
		run.HasSavedPlan = true
		run.Planned = map[string]model.SavedDecision{}
		for _, id := range s.savedPlan {
			run.Planned[id] = model.SavedDecision{Status: model.WouldRun}
		}
		for _, d := range s.declared {
			if !slices.Contains(s.savedPlan, d.id) {
				run.Planned[d.id] = model.SavedDecision{Status: model.Stable}
			}
		}
		walking.Act = engine.Hold(run.Planned, func(text string) string { return text })
	}
	opts.Engine = walking
	return walk.New(run, schedule.New(in), opts)
}

func describeResults(results []model.Result) (text string) {
	for _, o := range results {
		text += fmt.Sprintf("%s %s: %s\n", o.ID, o.Status, o.Reason)
		if o.Attempts > 1 {
			text += fmt.Sprintf("%s attempts: %d\n", o.ID, o.Attempts)
		}
		for _, note := range o.Notes() {
			text += fmt.Sprintf("%s note: %s\n", o.ID, note)
		}
		for _, unmet := range o.Unmet {
			text += fmt.Sprintf("%s unmet: %s\n", o.ID, unmet)
		}
		for _, warning := range o.Warnings() {
			text += fmt.Sprintf("%s warning: %s\n", o.ID, warning)
		}
	}
	return text
}

func describeEnd(left []model.LeftBehind, notes model.Problems, stop error) (text string) {
	for _, l := range left {
		if l.WaitsFor != "" {
			text += fmt.Sprintf("left %s: waits for %s\n", l.Object, l.WaitsFor)
		} else {
			text += fmt.Sprintf("left %s: %s\n", l.Object, l.Kept)
		}
	}
	for _, note := range notes {
		text += "run: " + note.Message + "\n"
	}
	if stop != nil {
		text += "stop: " + stop.Error() + "\n"
	}
	return text
}

func describeState(memory model.Memory) (text string) {
	for _, c := range memory.Creations {
		text += fmt.Sprintf("record %s\n", c.Object)
	}
	for _, u := range memory.Suspended {
		text += fmt.Sprintf("suspended %s\n", u.Unit)
	}
	for _, o := range memory.Owed {
		if o.By == model.ByRestart {
			text += fmt.Sprintf("pending restart of %s\n", o.ID)
		}
	}
	return text
}

// Parts of rows that several tables use.
var (
	oldFile     = departed{id: "file#old"}
	leaver      = departed{id: "user#ann"}
	failing     = declared{id: "exec#backup", fails: true}
	stopsOld    = model.Decision{Stops: []model.Object{model.UnitObject("apache")}}
	oldDaemon   = departed{id: "service#apache", says: stopsOld}
	independent = model.About{Independent: true}
	isGoneFile  = departed{id: "file#gone", isGone: true}
)

func ignoreFailure(r *model.Resource) { r.IgnoreFailure = true }

func uses(path string) func(*model.Resource) {
	return func(r *model.Resource) { r.Objects.Uses = []string{path} }
}

func traces(how model.TraceKind, o model.Object) model.Decision {
	return model.Decision{Traces: []model.Trace{{Object: o, How: how}}}
}
