package undo

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// A health check often fails because of a resource on which the held resource does not depend, such as another file that the
// same service reads. Such a resource is a "neighbour". An edit of a neighbour retries a release once, under the check.

// neighbourKey identifies the neighbours that the publishers of one subscriber have.
type neighbourKey struct {
	subscriber int
	isCommand  bool // the publisher
}

// hashNeighbours returns the HMAC of the neighbours of r, or "" if the declaration of a neighbour is unknown.
func (c *Checkout) hashNeighbours(r *model.Resource) string {
	var hashes []string
	for _, id := range r.Subscribers {
		n, isDeclared := c.index[id]
		if !isDeclared {
			return ""
		}
		key := neighbourKey{n, isCommand(r.ID())}
		if _, isKnown := c.neighbours[key]; !isKnown {
			c.neighbours[key] = c.hashDeclarations(c.listNeighbours(key))
		}
		hashes = append(hashes, c.neighbours[key])
	}
	if slices.Contains(hashes, "") {
		return ""
	}
	slices.Sort(hashes)
	return c.digester.hash(strings.Join(slices.Compact(hashes), " "))
}

// listNeighbours returns the subscriber and all its dependencies. For a command, it returns only the other types that refresh
// the subscriber, because another command is a deployment of its own.
func (c *Checkout) listNeighbours(key neighbourKey) (neighbours []int) {
	subscriber := &c.whole.Resources[key.subscriber]
	if !key.isCommand {
		return c.listRelease(subscriber.ID())
	}
	for _, e := range subscriber.Upstream {
		if r := &c.whole.Resources[e.On]; e.Refresh && !isCommand(r.ID()) && r.Type != model.FactType {
			neighbours = append(neighbours, e.On)
		}
	}
	return neighbours
}

// hashDeclarations returns one HMAC for the text and the source files of resources, or "" if a part is unknown.
func (c *Checkout) hashDeclarations(resources []int) string {
	var parts []string
	for _, n := range resources {
		r := &c.whole.Resources[n]
		sources, isKnown := c.hashSourcesOf(n)
		if !isKnown {
			return ""
		}
		parts = append(parts, r.ID()+string(r.Digests.Unevaluated[:])+sources)
	}
	slices.Sort(parts)
	return c.digester.hash(strings.Join(parts, "\n"))
}

// findLikelyFix names an edit outside the release that may be its fix, or returns "". That is an edit of a neighbour or, for a
// command without `inputs` in its release, another commit. It counts only if a health check verifies the retry.
func (h *Hold) findLikelyFix(c *Checkout) string {
	if !h.EndsByRelease() || h.IsOfFailure {
		return ""
	}
	for _, id := range h.ListDeployed() {
		n, isDeclared := c.index[id]
		if !isDeclared || !h.Release.has(id) {
			continue
		}
		switch before, now := h.Release.Resources[id], c.fingerprintResource(n); {
		case differ(before.Neighbours, now.Neighbours):
			return "the configuration of " + model.ListPaths(c.listSubscribers(n)) + " has changed"
		case differ(before.Commit, now.Commit) && !c.hasInputs(id):
			return "another commit is checked out, and " + id + " has no inputs"
		}
	}
	return ""
}

// listSubscribers returns the ids of the subscribers of resource n, or its own id if it has lost them.
func (c *Checkout) listSubscribers(n int) []string {
	if r := &c.whole.Resources[n]; len(r.Subscribers) == 0 {
		return []string{r.ID()}
	}
	return c.whole.Resources[n].Subscribers
}

// findRetriedDependent returns a reason to end h if this run retries a resource that failed in the rolled-back run, and that
// depends on every resource of h. Otherwise it returns "". If h stayed, the retried resource would be skipped as its dependent.
func (h *Hold) findRetriedDependent(o ReviewInput) string {
	if !h.EndsByRelease() || h.IsOfFailure {
		return ""
	}
	for _, failure := range o.EndedFailures {
		if failure.Run == h.Run && !slices.ContainsFunc(h.ListChanged(), func(id string) bool { return !failure.Release.has(id) }) {
			return model.ListPaths(failure.ListChanged()) + " is tried again"
		}
	}
	return ""
}
