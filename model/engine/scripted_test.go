package engine_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/graph"
)

// scripted is a resource with the id t#NAME, whose Check and Run return what a table row declares.
type scripted struct {
	name string
	// The names of its dependencies, separated by spaces. reads and needs are implicit dependencies: on the writer of a source
	// file, and on the provider of an object such as a user.
	require, subscribe, reads, needs string

	resource model.Resource
	about    model.About
	decision model.Decision
	checkErr error
	effect   model.Effect
	runErr   error

	onCheck func(model.Ask, *model.Decision) error // replaces checkErr
	onRun   func(model.Stage) error                // replaces runErr

	lastAsk model.Ask     // the input of the last Check
	stages  []model.Stage // the input of each Run
}

var (
	decidesToAct = model.Decision{Act: true, Reason: "differs"}
	errScripted  = errors.New("broken")
)

func (s *scripted) About() model.About { return s.about }

func (s *scripted) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	s.lastAsk = ask
	d, err := s.decision, s.checkErr
	if s.onCheck != nil {
		err = s.onCheck(ask, &d)
	}
	return d, err
}

func (s *scripted) Run(_ context.Context, stage model.Stage) (model.Effect, error) {
	s.stages = append(s.stages, stage)
	if s.onRun != nil {
		return s.effect, s.onRun(stage)
	}
	return s.effect, s.runErr
}

// scriptedManifest returns a manifest with a copy of each resource, so that a table can use a resource in several walks.
func scriptedManifest(list []scripted) *model.Manifest {
	m := &model.Manifest{Resources: make([]model.Resource, len(list))}
	for n, s := range list {
		r := s.resource
		r.Ref, r.Tries, r.Spec = model.Ref{Type: cmp.Or(r.Type, "t"), Name: s.name}, max(r.Tries, 1), &s
		m.Resources[n] = r
	}
	upstream := make([][]int, len(list))
	for n, s := range list {
		r := &m.Resources[n]
		link := func(names string, by model.EdgeKind) {
			for name := range strings.FieldsSeq(names) {
				on := slices.IndexFunc(list, func(other scripted) bool { return other.name == name })
				r.Upstream = append(r.Upstream, model.Edge{On: on, By: by, Refresh: by == model.BySubscribe})
				upstream[n] = append(upstream[n], on)
				if by == model.BySubscribe {
					m.Resources[on].Subscribers = append(m.Resources[on].Subscribers, r.ID())
				}
			}
		}
		link(s.require, model.ByRequire)
		link(s.subscribe, model.BySubscribe)
		link(s.reads, model.BySource)
		link(s.needs, model.ByObject)
	}
	m.Order, _ = graph.Order(upstream)
	return m
}

// scriptedWalk is the outcome of one engine.Run over scripted resources.
type scriptedWalk struct {
	manifest *model.Manifest
	results  []model.Result
	records  []model.Record
	err      error
}

// walkScripted calls engine.Run with the run id r1 and a journal in memory. If opts.Act is nil, it applies the resources.
func walkScripted(ctx context.Context, list []scripted, plan model.Plan, opts engine.Options) *scriptedWalk {
	journal := &tape{}
	plan.Manifest, plan.Run = scriptedManifest(list), "r1"
	opts.Journal, opts.Now = journal, clock
	if opts.Act == nil {
		opts.Act = engine.Apply
	}
	results, err := engine.Run(ctx, &plan, opts)
	return &scriptedWalk{plan.Manifest, results, journal.facts, err}
}

func applyScripted(t *testing.T, list ...scripted) *scriptedWalk {
	t.Helper()
	return walkScripted(t.Context(), list, model.Plan{}, engine.Options{RemembersState: true})
}

func planScripted(t *testing.T, list ...scripted) *scriptedWalk {
	t.Helper()
	return walkScripted(t.Context(), list, model.Plan{}, engine.Options{Act: engine.Preview})
}

func (w *scriptedWalk) index(name string) int {
	return slices.IndexFunc(w.manifest.Resources, func(r model.Resource) bool { return r.Name == name })
}

func (w *scriptedWalk) result(name string) *model.Result { return &w.results[w.index(name)] }

func (w *scriptedWalk) spec(name string) *scripted {
	return w.manifest.Resources[w.index(name)].Spec.(*scripted)
}

// statuses returns the statuses in the order of the manifest, separated by spaces.
func (w *scriptedWalk) statuses() string {
	var words []string
	for i := range w.results {
		words = append(words, w.results[i].Status.String())
	}
	return strings.Join(words, " ")
}

// errorText returns the error that stopped the walk, or "".
func (w *scriptedWalk) errorText() string {
	if w.err == nil {
		return ""
	}
	return w.err.Error()
}

// claiming returns a resource that has the same relation to each object, such as model.ClaimOwns.
func claiming(kind model.ClaimKind, objects ...model.Object) (r model.Resource) {
	for _, o := range objects {
		r.Objects.Claims = append(r.Objects.Claims, model.Claim{Object: o, Relation: kind})
	}
	return r
}

func owningPath(path string) model.Resource { return claiming(model.ClaimOwns, model.PathObject(path)) }

// scriptedPackage returns a package that needs a change.
func scriptedPackage(name string) scripted {
	r := claiming(model.ClaimOwns, model.PackageObject(name))
	r.Objects.Installs = []string{name}
	return scripted{name: name, resource: r, decision: decidesToAct}
}

// scriptedFile returns a file that needs a change, and whose result a plan can predict.
func scriptedFile(name, path string) scripted {
	return scripted{name: name, resource: owningPath(path), about: model.About{Independent: true}, decision: decidesToAct}
}

// serviceResource returns the declaration of a service with this unit file.
func serviceResource(unit string) model.Resource {
	return model.Resource{Objects: model.Objects{Definitions: []string{unit}}}
}
