// Package schedule orders the work in one pass of a run: the declared resources and the removals of orphaned objects.
// Package run calls [New], and package walk executes the result. New changes neither its input nor the machine, and its
// result is read-only.
//
// An orphan (prune.Leftover) is an object that settle created and that is no longer declared. Its successors are the
// declared resources that may take over its job. A purge deletes the undeclared entries of a directory. A closing expires a
// user account whose removal is delayed.
//
// An apply has several passes if a fact can only be read after a resource (facts.go). Only the last pass removes objects
// (removals.go). A removal runs as late as possible (place.go), and not after a related failure (failures.go). Some runs
// remove nothing (veto.go).
//
// A new ordering rule needs a [Reason] and a row in the table test.
package schedule

import (
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Input is everything that a schedule depends on.
type Input struct {
	Review   prune.Options           // the whole manifest and its ownership records; New sets Veto
	Selected *model.Manifest         // the resources selected for this run
	Done     map[string]model.Result // results of earlier passes, by resource id

	Unread     []model.Fact      // declared facts that have no value yet
	Blocked    map[string]bool   // ids of facts not read because a required resource failed
	Waited     map[string]bool   // ids of resources that depended on an unread fact in an earlier pass
	LastStates map[string]string // stored state by id; for a fact, the files that it generated

	IsPlan       bool
	IsPartial    bool // --only, --tags or --skip-tags
	ReplacesFact bool // --fact or --facts-file
	PruneNow     bool // --prune-now: removals run first and ignore failures
	FailFast     bool
	OtherName    string // another inventory name that the host was applied under, or ""
}

// Schedule is the ordered work for one pass of a run.
type Schedule struct {
	Input   Input
	Records *prune.Records

	// Manifest is the graph that the engine runs: Input.Selected, followed by this pass's removals, account expiries and
	// directory purges.
	Manifest *model.Manifest
	// Nodes has one entry for each resource of Manifest, at the same index. After these come the removals and purges
	// postponed to a later pass, and the unread facts that resources need.
	Nodes    []Node
	Removals []*Removal // the nodes of Manifest after the declared resources
	IsLast   bool

	failedFact     *model.Fact
	pairFacts      map[int][]string         // see mapPairFacts
	protectedPaths func() map[string]string // see listWaitingPaths
	removalOf      map[*prune.Leftover]*Removal
	closingOf      map[model.Object]*Removal // the Removals that expire an account
}

// Kind is the kind of a node.
type Kind uint8

// The kinds of nodes.
const (
	KindResource      Kind = iota
	KindRemoval            // removes an object that is no longer declared
	KindPurge              // deletes the undeclared entries of a directory
	KindFact               // a fact to read after the pass
	KindAccountExpiry      // expires a user account whose removal is delayed
)

// Node is one unit of work in a run.
type Node struct {
	Kind Kind
	model.Ref
	Later Reason // why the node is postponed to a later pass, if it is
}

// Reason explains why a node is postponed or moved forward. The zero value means that it is not.
type Reason struct {
	Why Why
	ID  string // id of the node that Why refers to
}

// Why is the kind of a Reason.
type Why string

// Reasons to postpone a node to a later pass.
const (
	UsesFact      Why = "uses"
	NeedsAllPaths Why = "needs the paths that depend on" // a resource that uses this unread fact may declare the object
	Follows       Why = "follows"                        // comes after a postponed resource in the manifest
	DependsOn     Why = "depends on"
	SubscribedTo  Why = "subscribed to" // subscribed to a resource whose removal is postponed
)

// Reasons to run a removal before a declared resource.
const (
	Refreshes    Why = "refreshes"
	ReplacedBy   Why = "is replaced by"
	ReadBy       Why = "is read by"
	Disturbs     Why = "disturbs"
	NotDelayedBy Why = "is not delayed by" // a long-failing resource that would stop the run under `fail_fast`
	ByFlag       Why = "--prune-now"
)

// New returns the schedule of the next pass.
func New(in Input) *Schedule {
	s := &Schedule{Input: in, Manifest: in.Selected, failedFact: findFailedFact(in.Unread)}
	s.pairFacts = s.mapPairFacts()
	first := s.findFirstWaiting()
	s.IsLast = first < 0

	judged, waiting := s.splitCreations()
	opts := in.Review
	opts.Creations = judged
	opts.Veto = s.findVeto()
	opts.Prune = opts.Prune && s.IsLast
	s.Records = prune.Review(opts)
	s.protectedPaths = sync.OnceValue(func() map[string]string { return s.listWaitingPaths(waiting) })
	isNoCommand := func(r model.Resource) bool { return r.Exec == nil }
	if !in.IsPartial || slices.ContainsFunc(in.Selected.Resources, isNoCommand) {
		s.protectedPaths() // resolve the symlinks before the first change; commands alone never need the paths
	}

	s.Nodes = make([]Node, len(in.Selected.Resources))
	for n := range s.Nodes {
		s.Nodes[n].Ref = in.Selected.Resources[n].Ref
	}
	if s.IsLast {
		s.addRemovals()
	} else {
		s.postpone(first)
	}
	return s
}

// ListLater returns the ids of the resources that are postponed to a later pass.
func (s *Schedule) ListLater() map[string]bool {
	later := map[string]bool{}
	if s.IsLast {
		return later
	}
	for n := range s.Input.Selected.Resources {
		if node := &s.Nodes[n]; node.Later.Why != "" {
			later[node.String()] = true
		}
	}
	return later
}

// ListReadyFacts returns the ids of the facts that can be read after this pass.
func (s *Schedule) ListReadyFacts() (ids []string) {
	for _, node := range s.Nodes {
		if node.Kind == KindFact && node.Later.Why == "" {
			ids = append(ids, node.String())
		}
	}
	return ids
}

// ListDownstream marks, by index in Manifest, the nodes for which isChosen is true and all their transitive dependents.
func (s *Schedule) ListDownstream(isChosen func(n int) bool) []bool {
	marked := make([]bool, len(s.Manifest.Resources))
	for _, n := range s.Manifest.Order {
		marked[n] = isChosen(n)
		for _, e := range s.Manifest.Resources[n].Upstream {
			marked[n] = marked[n] || marked[e.On]
		}
	}
	return marked
}
