// Package task has the rules by which settle task differs from a run with --only. The options for the rest of the run
// are in scope/rules.go. Package run calls this package; start reading at [Selections].
//
// settle task is one run with one selection for each name. A selection has that name and its dependencies, as with
// --only, so a resource may run in several selections: `test clean build` builds twice. The lock, the health checks,
// the holds and the undo record belong to the whole run, whose model.Selection has all names.
package task

import (
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// Call is the part of a run.Request that only settle task has.
type Call struct {
	Force bool

	PassesStdin bool // the named commands inherit settle's standard input
	IsRaw       bool // --raw
	Parallel    int  // the value of --parallel, or 0
	HasTerminal bool // interactive commands get settle's terminal

	// The run sets these; see concurrent.go.
	IsUnlocked atomic.Bool // the call goes on without the lock; the signal handler reads it too
	Server     string      // the id of the server, once it is selected
	Blocker    string      // the id of a resource for which the call needs the lock, or ""

	// FindLoss returns why the redirected output so far has not arrived whole. It is nil if standard output is a log.
	FindLoss    func() error
	earlierLoss atomic.Pointer[error] // see output.go

	forcesLast bool // the last name has words after --

	typed      []string        // the ids and the patterns on the command line
	selections []selection     // see steps.go
	expanded   *model.Manifest // the manifest of ExpandSteps
	named      map[string]bool // see IsNamed
	index      *index          // see indexOf

	hasUndo map[string]bool // see HasUndoCommand
}

// New returns the Call for the commands with these ids or patterns. Call ExpandSteps before the run.
func New(ids []string, force bool) *Call {
	return &Call{typed: ids, Force: force, hasUndo: map[string]bool{}}
}

// IsNamed reports whether a command is named, or a member of a named group. A fact under `for_each` can add members during
// the run.
func (c *Call) IsNamed(id string) bool { return c.named[id] }

func (c *Call) addNamed(ids []string) {
	for _, id := range ids {
		c.named[id] = true
	}
}

// listMembers returns names and, for each group, the ids of the resources that it requires, also through nested groups.
func listMembers(m *model.Manifest, names []string) (ids []string) {
	isMember, isNamed := make([]bool, len(m.Resources)), newSet(names)
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		if !isMember[n] && !isNamed[r.ID()] {
			continue
		}
		ids = append(ids, r.ID())
		for _, e := range r.Upstream {
			if r.IsGroup() && e.By == model.ByRequire {
				isMember[e.On] = true
			}
		}
	}
	return ids
}

func newSet(ids []string) map[string]bool {
	set := make(map[string]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// find returns the resource of m with this id, or nil.
func find(m *model.Manifest, id string) *model.Resource {
	ref, _ := model.ParseRef(id)
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Ref == ref {
			return r
		}
	}
	return nil
}
