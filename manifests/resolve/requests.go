package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// requests is a set of dependencies between commands with `on_request`, each as {dependent, dependency}.
type requests map[[2]int]bool

// checkRequests refuses an ordinary resource that depends on a command with `on_request` by its exact name, and returns the
// dependencies by exact name between such commands. It returns nil if there is no such command. Call it before patterns
// are expanded.
func checkRequests(in entry.Entries, names *names, sink *entry.Sink) (named requests) {
	for n := 0; named == nil && n < len(in.Resources); n++ {
		if in.Resources[n].OnRequest {
			named = requests{}
		}
	}
	for by := 0; named != nil && by < len(in.Links); by++ {
		for _, links := range in.Links[by] {
			for i := 0; !links.IsDerived && !links.Closes && i < len(links.Items); i++ {
				named.check(names, links.Link(i), model.EdgeKind(by), sink)
			}
		}
	}
	return named
}

func (named requests) check(names *names, link entry.Link, by model.EdgeKind, sink *entry.Sink) {
	in := &names.in
	ref, _ := model.ParseRef(link.Text)
	first, exists := names.indexes[ref]
	dependent := link.From
	if isBackward(by) {
		first, dependent = dependent, first
	}
	switch {
	case !exists || !in.Resources[first].OnRequest:
	case in.Resources[dependent].OnRequest:
		named[[2]int{dependent, first}] = true
	default:
		message := in.IDs[first] + " has on_request, so " + in.IDs[dependent] + " cannot depend on it"
		subject := entry.Subject{ID: in.IDs[link.From], Property: by.String()}
		sink.Refuse(subject.Problem(link.Pos, message, "drop the reference or on_request, or give on_request to both commands"))
	}
}

// limitRequests refuses a command with `on_request` that subscribes. It marks the dependencies on such a command as implicit
// unless they are in named, so that a pattern or a role instance does not request it.
func limitRequests(in entry.Entries, named requests, sink *entry.Sink) {
	for n := 0; named != nil && n < len(in.Resources); n++ {
		r := &in.Resources[n]
		for i, e := range r.Upstream {
			if r.OnRequest && e.Refresh {
				message := "it runs only on request, so " + in.IDs[e.On] + " cannot refresh it"
				subject := entry.Subject{ID: in.IDs[n], Property: "on_request"}
				sink.Refuse(subject.Problem(r.Pos, message, "replace subscribe by require, or notify by before"))
			}
			if in.Resources[e.On].OnRequest && e.By <= model.ByNotify && !named[[2]int{n, e.On}] {
				r.Upstream[i].By = model.ByObject
			}
		}
	}
}
