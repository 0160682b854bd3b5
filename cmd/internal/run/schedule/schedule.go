// Package schedule decides what waits for what in one pass of a run. New is a pure function of its input, which
// includes the answers about paths. It changes neither its input nor the machine, and nothing changes its result.
//
// An apply has several passes when a fact has to wait for a resource (facts.go). Only the last
// pass removes (removals.go). A removal runs as late as it can (place.go), and not after a failure
// that concerns it (failures.go). Some runs remove nothing at all (veto.go).
//
// A new rule on what waits for what has a [Reason], and a row in the table test.
package schedule

import (
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Input is everything that a schedule depends on.
type Input struct {
	Review   prune.Options           // the whole manifest and its records; New sets the veto
	Selected *model.Manifest         // the resources of the run
	Done     map[string]model.Result // of earlier passes, by id

	Unread     []model.Fact      // the declared facts that the manifest lacks
	Blocked    map[string]bool   // ids of the facts that were not read, because a resource that they require has failed
	Waited     map[string]bool   // ids of the resources that have waited for a fact in an earlier pass
	LastStates map[string]string // those of facts list the files that they have generated

	IsPlan       bool
	IsPartial    bool // by --only, --tags or --skip-tags
	ReplacesFact bool // by --fact or --facts-file
	PruneNow     bool // the removals go first, and wait for nothing
	FailFast     bool
	OtherName    string // under which the host has been applied too, "" for none
}

// Schedule is one pass of a run.
type Schedule struct {
	Input   Input
	Records *prune.Records

	// Manifest is what the engine walks: Input.Selected, followed by the removals, the closings and then
	// the purges of this pass.
	Manifest *model.Manifest
	// Nodes has those of Manifest at the same indexes. They are followed by the removals and purges of a later
	// pass, and by the facts that resources wait for.
	Nodes    []Node
	Removals []*Removal // those of Manifest, by index
	IsLast   bool

	failedFact *model.Fact
	spared     map[string]string // see listWaitingPaths
	removalOf  map[*prune.Leftover]*Removal
	closings   int // how many of Removals close an account
}

// Kind is the kind of a node.
type Kind uint8

// The kinds of nodes.
const (
	KindResource Kind = iota
	KindRemoval       // of an object that has left the manifest
	KindPurge         // of the undeclared entries of a directory
	KindFact          // it is read after the walk
	KindClosing       // of an account whose removal waits
)

// Node is a piece of the work of a run.
type Node struct {
	Kind Kind
	model.Ref
	Later Reason // why it is left to a later pass
}

// Reason says why a node does not have its usual place. The zero value is no reason.
type Reason struct {
	Why Why
	ID  string // of the node that Why speaks of
}

// Why is the kind of a reason.
type Why string

// Why a node is left to a later pass.
const (
	UsesFact      Why = "uses"
	NeedsAllPaths Why = "needs the paths that depend on" // a resource that waits for this fact may declare the object
	Follows       Why = "follows"                        // in the order of the file
	DependsOn     Why = "depends on"
	SubscribedTo  Why = "subscribed to" // a resource whose removal waits
)

// Why a removal goes before a declared resource.
const (
	Refreshes    Why = "refreshes"
	ReplacedBy   Why = "is replaced by"
	ReadBy       Why = "is read by"
	Disturbs     Why = "disturbs"
	NotDelayedBy Why = "is not delayed by" // an old failure that would end the run
	ByFlag       Why = "--prune-now"
)

// New returns the schedule of the next pass.
func New(in Input) *Schedule {
	s := &Schedule{Input: in, Manifest: in.Selected, failedFact: findFailedFact(in.Unread)}
	first := s.findFirstWaiting()
	s.IsLast = first < 0

	judged, waiting := s.splitCreations()
	opts := in.Review
	opts.Creations = judged
	opts.Veto = s.findVeto()
	opts.Prune = opts.Prune && s.IsLast
	s.Records = prune.Review(opts)
	s.spared = s.listWaitingPaths(waiting)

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

// ListLater returns the ids of the resources that are left to a later pass.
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

// ListReadyFacts returns the ids of the facts that can be read after the walk.
func (s *Schedule) ListReadyFacts() (ids []string) {
	for _, node := range s.Nodes {
		if node.Kind == KindFact && node.Later.Why == "" {
			ids = append(ids, node.String())
		}
	}
	return ids
}

// ListDownstream marks the nodes of Manifest that are chosen, and those that depend on one.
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
