package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// requests is a set of dependencies by exact name on commands with `on_request`, each as {dependent, dependency}.
type requests map[[2]int]bool

// checkRequests refuses an ordinary resource that depends on a command with `on_request` by its exact name, unless the
// command's `before` makes that dependency. It returns the accepted dependencies, or nil if there is no such command. Call it
// before patterns are expanded. A fact may have such a dependency; package manifests checks the users of the fact.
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
	case hasSteps(in.Resources[first]) && !in.Resources[dependent].OnRequest: // see refuseRequiredSteps
	case mayDependOnRequest(&in.Resources[dependent], by):
		named[[2]int{dependent, first}] = true
	default:
		message := in.IDs[first] + " has on_request, so " + in.IDs[dependent] + " cannot depend on it"
		subject := entry.Subject{ID: in.IDs[link.From], Property: by.String()}
		suggestion := "drop the reference or on_request, or give on_request to both commands"
		switch {
		case in.Resources[dependent].Type == model.FactType && in.Resources[dependent].Prune.Keep:
			suggestion = "drop the reference or on_request, because any run may write the file of a fact with generate"
		case in.Resources[dependent].Type == model.FactType:
			suggestion = "replace notify by before"
		case by == model.BySubscribe, by == model.ByNotify: // a subscriber cannot have on_request
			suggestion = "drop the reference or on_request"
			if in.Resources[first].IsTask() {
				message = in.IDs[first] + " is a task, so " + in.IDs[dependent] + " cannot subscribe to it"
				suggestion = "move it from tasks to resources, where settle apply runs it too"
			}
		case by == model.ByRequire && in.Resources[first].IsTask():
			message = in.IDs[first] + " is a task, which settle apply never runs, so " + in.IDs[dependent] + " cannot require it"
			suggestion = "move the task under resources; to set only the order, give it before: " + in.IDs[dependent]
		case by == model.ByRequire:
			suggestion += "; to set only the order, give " + in.IDs[first] + " before: " + in.IDs[dependent]
		}
		sink.Refuse(subject.Problem(link.Pos, message, suggestion))
	}
}

// mayDependOnRequest reports whether r may have a dependency of this kind on a command with `on_request`.
func mayDependOnRequest(r *model.Resource, by model.EdgeKind) bool {
	if r.Type == model.FactType {
		return !r.Prune.Keep && (by == model.ByRequire || by == model.ByBefore)
	}
	return r.OnRequest || by == model.ByBefore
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
			if r.IsTask() && e.By == model.ByRequire && isRequestable(&in.Resources[e.On]) {
				continue // see requestGenerators
			}
			if in.Resources[e.On].OnRequest && e.By <= model.ByNotify && !named[[2]int{n, e.On}] {
				r.Upstream[i].By = model.ByObject
			}
		}
	}
}

// detachOrders moves the dependencies that `before` of a command with `on_request` gives to ordinary resources from Upstream to
// the command's Precedes, and returns the new order. So they do not affect the selection, order, pairs or rollback of a run that
// does not request the command. A task's `before` is always detached, even if the dependent also has `on_request`.
// If order is incomplete because of a cycle, the dependencies stay, so that the cycle can be drawn.
func detachOrders(in entry.Entries, named requests, order []int) []int {
	if len(named) == 0 || len(order) < len(in.Resources) {
		return order
	}
	for n := range in.Resources {
		r := &in.Resources[n]
		if r.Type == model.FactType { // the fact passes the dependency on to its users
			continue
		}
		isOrder := func(e model.Edge) bool {
			isOfRecipe := e.By == model.ByBefore && in.Resources[e.On].IsTask()
			return (!r.OnRequest || isOfRecipe) && !e.Refresh && named[[2]int{n, e.On}]
		}
		for _, e := range r.Upstream {
			if isOrder(e) {
				in.Resources[e.On].Precedes = append(in.Resources[e.On].Precedes, in.IDs[n])
			}
		}
		r.Upstream = slices.DeleteFunc(r.Upstream, isOrder)
	}
	order, _ = graph.Order(listUpstream(in.Resources))
	return order
}

// refuseOrdersAcrossPairs refuses an entry of Precedes that forms a cycle with the dependencies that addPairs has added.
func refuseOrdersAcrossPairs(in entry.Entries, named requests, sink *entry.Sink) {
	if len(named) == 0 || len(in.Closers) == 0 || sink.Count() > 0 {
		return
	}
	upstream := listUpstream(in.Resources)
	for edge := range named {
		upstream[edge[0]] = append(upstream[edge[0]], edge[1])
	}
	component, _ := graph.Components(upstream)
	for edge := range named {
		dependent, command := edge[0], edge[1]
		if component[dependent] == component[command] && slices.Contains(in.Resources[command].Precedes, in.IDs[dependent]) {
			subject := entry.Subject{ID: in.IDs[command], Property: "before"}
			message := "it cannot run before " + in.IDs[dependent] + ", because it waits for a command with closes that follows that resource"
			sink.Refuse(subject.Problem(in.Resources[command].Pos, message, "drop before, or the dependency on the command with closes"))
		}
	}
}
