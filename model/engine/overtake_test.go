package engine

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
	"github.com/settle-cm/settle/model/packages"
)

// trail is what the resources of one walk have done, and its journal.
type trail struct {
	tries   []string // a failed one has a !
	records []model.Record
	cancel  context.CancelFunc
}

func (t *trail) Append(records []model.Record, _ bool) error {
	t.records = append(t.records, records...)
	return nil
}

// needy fails until the resource that it needs has run, and has no edge to it.
type needy struct {
	trail       *trail
	name, needs string
}

func (*needy) About() model.About { return model.About{} }

func (n *needy) isServed() bool { return n.needs == "" || slices.Contains(n.trail.tries, n.needs) }

func (n *needy) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	switch n.name {
	case "installed":
		return model.Decision{}, nil
	case "service":
		if !n.isServed() {
			return model.Decision{}, model.UnreadyError{Err: errors.New("there is no unit")}
		}
	case "creates": // its path appears with its first try
		isMissing := !slices.Contains(n.trail.tries, "creates!")
		return model.Decision{Act: isMissing || ask.Last.Unfinished != "", Missing: isMissing}, nil
	case "guarded": // its guard says no after its first try
		if slices.Contains(n.trail.tries, "guarded!") {
			return model.Decision{Causes: []model.Cause{{Kind: model.CauseGuard, Property: "unless"}}}, nil
		}
	case "healed": // the package does its work
		return model.Decision{Act: !n.isServed()}, nil
	case "reader": // it reads the machine again only after another type has acted
		return model.Decision{Act: ask.Progress.Acted > 0}, nil
	case "subscriber":
		return model.Decision{Act: ask.Refresh.Due == model.Yes}, nil
	}
	return model.Decision{Act: true}, nil
}

func (n *needy) Run(context.Context, model.Stage) (model.Effect, error) {
	if n.name == "signal" {
		n.trail.cancel()
	}
	if !n.isServed() {
		n.trail.tries = append(n.trail.tries, n.name+"!")
		return model.Effect{Began: true}, errors.New("exit 1")
	}
	n.trail.tries = append(n.trail.tries, n.name)
	return model.Effect{Began: true}, nil
}

// parseNeedy reads a manifest of words. "a?b" fails until b has run, and "a<b" subscribes to b.
func parseNeedy(words string, t *trail) *model.Manifest {
	m := &model.Manifest{}
	var publishers []string
	for word := range strings.FieldsSeq(words) {
		word, publisher, _ := strings.Cut(word, "<")
		name, needs, _ := strings.Cut(word, "?")
		r := model.Resource{
			Type: "t", Name: name, Spec: &needy{t, name, needs},
			Tries: 1, IgnoreFailure: name == "ignored",
		}
		switch name {
		case "package", "installed":
			r.Objects.Claims = []model.Claim{{Object: packages.Repository(""), Relation: model.ClaimNeeds}}
			r.Objects.Installs = []string{name}
		case "reader":
			r.Type = "other"
		case "repository":
			r.Objects.Claims = []model.Claim{{Object: packages.Repository(""), Relation: model.ClaimProvides}}
		}
		m.Resources = append(m.Resources, r)
		publishers = append(publishers, publisher)
	}
	find := func(name string) int {
		return slices.IndexFunc(m.Resources, func(r model.Resource) bool { return r.Name == name })
	}
	upstream := make([][]int, len(m.Resources))
	for n := range m.Resources {
		r := &m.Resources[n]
		if on := find(publishers[n]); on >= 0 {
			r.Upstream = append(r.Upstream, model.Edge{On: on, Refresh: true, By: model.BySubscribe})
			m.Resources[on].Subscribers = append(m.Resources[on].Subscribers, r.ID())
		}
		if len(r.Objects.Installs) > 0 {
			r.Upstream = append(r.Upstream, model.Edge{On: find("repository"), By: model.ByObject})
		}
		for _, e := range r.Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	m.Order, _ = graph.Order(upstream)
	return m
}

func TestAResourceThatHasOvertakenAPackageGetsASecondTry(t *testing.T) {
	for _, row := range []struct {
		why, resources string
		opts           Options
		later          map[string]bool
		tries, failed  string
	}{
		{why: "a run without a failure keeps its order", resources: "package key repository?key z", tries: "key repository package z"},
		{why: "a check fails", resources: "package service?package key repository?key z", tries: "key repository package service z"},
		{why: "a command fails", resources: "package a?package b?a repository z", tries: "a! b! repository package a b z"},
		{why: "its subscriber waits", resources: "package service?package subscriber<service repository", tries: "repository package service subscriber"},
		{why: "a failed try may have changed something", resources: "package healed?package subscriber<healed repository", tries: "healed! repository package subscriber"},
		{why: "a guard does not hide a failure", resources: "package guarded?package subscriber<guarded repository", tries: "guarded! repository package", failed: "guarded"},
		{why: "the next check knows of the first try", resources: "package a?package reader repository", tries: "a! reader repository package a"},
		{why: "the package waits for something else", resources: "repository package<z a?never z", tries: "repository a! z package", failed: "a"},
		{why: "a path that appears with a failure does not count", resources: "package creates?package repository", tries: "creates! repository package creates"},
		{why: "there is no third try", resources: "package a?never repository", tries: "a! repository package a!", failed: "a"},
		{why: "a dependent has not overtaken the package", resources: "package service?package b?never<service repository", tries: "repository package service b!", failed: "b"},
		{why: "the package changes nothing", resources: "installed a?never b<a repository", tries: "a! repository", failed: "a"},
		{why: "the package is skipped", resources: "package a?package repository?never", tries: "a! repository!", failed: "a repository"},
		{why: "the package is below it", resources: "a?package package repository", tries: "a! repository package", failed: "a"},
		{why: "the repository waits for it", resources: "package a?package repository<a", tries: "a!", failed: "a"},
		{why: "an ignored failure is no failure of the run", resources: "package ignored?package repository", tries: "ignored! repository package", failed: "ignored"},
		{why: "a signal leaves the first result", resources: "package a?package signal repository", tries: "a! signal", failed: "a"},
		{why: "fail_fast starts nothing more", resources: "package a?package repository", opts: Options{FailFast: true}, tries: "a!", failed: "a"},
		{
			why: "the package waits for a fact", resources: "package a?package repository", later: map[string]bool{"t#package": true, "t#repository": true},
			tries: "a!", failed: "a",
		},
	} {
		t.Run(row.why, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			done := &trail{cancel: cancel}
			m := parseNeedy(row.resources, done)
			finished := map[int]int{}
			opts := row.opts
			opts.Act = Apply
			opts.Journal = done
			opts.Now = time.Now
			opts.Watch.Finished = func(n int, _ *model.Result) { finished[n]++ }
			results, err := Run(ctx, &model.Plan{Manifest: m, Run: "1", Later: row.later}, opts)
			if err != nil {
				t.Fatal(err)
			}
			var failed []string
			for n, o := range results {
				if o.Status == model.Failed {
					failed = append(failed, m.Resources[n].Name)
				}
				if finished[n] > 1 {
					t.Errorf("%s has ended twice", o.ID)
				}
			}
			if got := strings.Join(done.tries, " "); got != row.tries {
				t.Errorf("tries: %q, want %q", got, row.tries)
			}
			if got := strings.Join(failed, " "); got != row.failed {
				t.Errorf("failed: %q, want %q", got, row.failed)
			}
			memory := model.Replay(done.records)
			for n := range m.Resources {
				if owed := memory.OwedTo(&m.Resources[n]); row.failed == "" && len(owed) > 0 {
					t.Errorf("still owed: %v", owed)
				}
			}
		})
	}
}

func TestAPlanForeseesTheSecondTry(t *testing.T) {
	for resources, want := range map[string]model.Status{
		"package service?package repository": model.MayRun,
		"installed service?never repository": model.Failed,
	} {
		m := parseNeedy(resources, &trail{})
		m.Resources[1].Objects.Definitions = []string{"unit"}
		m.Resources[2].Objects.Definitions = []string{"source"} // so it cannot be what makes the unit
		results, err := Run(t.Context(), &model.Plan{Manifest: m}, Options{Act: Preview, Journal: NoJournal{}})
		if err != nil || results[1].Status != want {
			t.Errorf("%s: %v (%s), %v", resources, results[1].Status, results[1].Reason, err)
		}
	}
}
