package manifests

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// A fact may require a command with `on_request`, such as a version that is known after a command has tagged the commit. Only
// other commands with `on_request` may use such a fact. They inherit its dependency, and so request the command.

// isRequest reports whether e is a dependency on a command with `on_request` by its exact name.
func isRequest(all []model.Resource, e model.Edge) bool {
	return all[e.On].OnRequest && e.By <= model.ByNotify
}

// mapRequests returns, by the index of a fact, the id of a command with `on_request` that the fact requires directly or through
// other facts.
func mapRequests(m *model.Manifest) (requests map[int]string) {
	for _, n := range m.Order {
		if m.Resources[n].Type != model.FactType {
			continue
		}
		for _, e := range m.Resources[n].Upstream {
			if isRequest(m.Resources, e) {
				requests = entry.Put(requests, n, m.Resources[e.On].ID())
			} else if requests[e.On] != "" && e.By <= model.ByNotify {
				requests = entry.Put(requests, n, requests[e.On])
			}
		}
	}
	return requests
}

// findRequestedFact returns the index of a fact in requests that r uses or requires, or -1.
func findRequestedFact(r *model.Resource, requests map[int]string) int {
	for _, e := range r.Upstream {
		if requests[e.On] != "" && e.By <= model.ByNotify {
			return e.On
		}
	}
	return -1
}

// refuseOrdinaryUsers refuses each use of a fact in requests that a whole apply would need.
func (l *loaded) refuseOrdinaryUsers(requests map[int]string) {
	all := l.manifest.Resources
	for n := 0; requests != nil && n < len(all); n++ {
		r := &all[n]
		subject := entry.Subject{ID: r.ID()}
		if requests[n] != "" && slices.Contains(l.env.WantedFacts(), r.ID()) {
			l.sink.Refuse(subject.Problem(r.Pos,
				"it requires "+requests[n]+", which has on_request, so no check, alert, include or top-level key can use it",
				"give those a second fact without that require, or drop on_request"))
		}
		fact := findRequestedFact(r, requests)
		if fact < 0 || r.OnRequest || r.Type == model.FactType && !r.Prune.Keep {
			continue
		}
		suggestion := "use a second fact without that require, or drop on_request from " + requests[fact]
		if r.Type == "exec" && !r.IsCloser() {
			suggestion = "give it on_request too, " + suggestion
		}
		l.sink.Refuse(subject.Problem(r.Pos, "it uses "+all[fact].ID()+", which requires "+requests[fact]+", a command with on_request", suggestion))
	}
}

// noteRequestedFacts sets l.isOnRequest for the needed facts that only the users of the facts in requests need. needed is
// the result of markNeeded for all resources.
func (l *loaded) noteRequestedFacts(needed []bool, requests map[int]string) {
	if requests == nil {
		return
	}
	always := l.markNeeded(requests)
	for n := range needed {
		if r := &l.manifest.Resources[n]; needed[n] && !always[n] && !r.Prune.Keep {
			l.isOnRequest = entry.Put(l.isOnRequest, r.ID(), true)
		}
	}
}

// splitRequestedFacts returns l.facts as Result.Facts and Result.RequestedFacts.
func (l *loaded) splitRequestedFacts() (always, onRequest []model.Fact) {
	for _, fact := range l.facts {
		if l.isOnRequest[fact.ID] {
			onRequest = append(onRequest, fact)
		} else {
			always = append(always, fact)
		}
	}
	return always, onRequest
}
