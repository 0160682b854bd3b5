package model

import (
	"context"
	"errors"
)

// FactType is the type in the id of a declared fact, as in fact#php. A fact that generates its file is also a resource in
// the run.
const FactType = "fact"

// CheckType is the type name in the Body of a health check, which is decoded like a fact.
const CheckType = "checks"

// FactSetting is the prefix that marks a declared fact in Pruning.Settings.
const FactSetting = "host."

// Fact is a fact that the manifest declares and uses, but that has no value yet.
type Fact struct {
	ID    string
	Name  string     // as written in expressions, such as host.php
	After []string   // ids of the resources that must run before the fact is read
	Spec  FactReader // nil while the declaration depends on another unread fact
	Err   error      // set if reading the fact failed

	FollowsOpener bool // it depends on the opener of a CommandPair, also indirectly
	IsLate        bool // it is read only after the commands in After have run, even those with `unchanged: true`
	IsVariable    bool // it stands for a required variable that has no value
}

// FactReader is the Spec of a fact or a health check.
type FactReader interface {
	Spec
	// Read reads the fact from the machine, and changes nothing.
	Read(ctx context.Context) Reading
}

// Reading is the result of reading a fact or running a health check.
type Reading struct {
	Text      string
	Err       error
	IsMissing bool // Err means that the file or the program does not exist
	MayPrune  bool // the fact has `prune: true`
	// FollowsOpener is copied from Fact. Resources keep their dependency on such a fact after it is read, so that they
	// stay inside the CommandPair.
	FollowsOpener bool
	// Files has a version of each file that the value comes from, by absolute path.
	Files map[string]string
	// HasMoment is set if the manifest has chosen when the fact is read; see Body.ChoosesMoment. Its users then get this value
	// even if one of their dependencies changes it.
	HasMoment bool
	IsClock   bool // the command only prints the time
}

// ChoosesMoment reports whether the fact in b says when it is read: by any `require`, even an empty list, or by its position
// among Ansible tasks.
func (b *Body) ChoosesMoment() bool { return b.Has("require") || b.FromPlaybook }

// Waiting is the placeholder Spec for a resource that uses an unread fact. It keeps the resource and its known dependencies
// in the graph until the manifest is reloaded with the fact's value.
type Waiting struct {
	Facts   []string // ids of the unread facts, including those that they depend on
	Inputs  []string // the part of SpecFiles.Inputs that is already known
	Sources []string // the part of SpecFiles.Sources that is already known
	Path    string   // the path that the resource manages, or "" if unknown
	Decides bool     // the facts determine whether the resource exists at all

	ProjectFiles map[string]string // as in SpecFiles
	Surroundings Surroundings      // the part of Display.Surroundings that is already known

	HasUndoCommand bool // it is an `exec` whose `undo` is a command
	LacksUndo      bool // it is an `exec` that makes a change, and has no `undo`

	After  []string // ids of the resources with pending changes that the facts depend on
	Unread []string // names of the facts that this run is not allowed to read
	Err    error    // set if reading one of the facts failed
}

// About returns the inputs and sources that are already known.
func (w *Waiting) About() About {
	return About{
		Files: SpecFiles{Inputs: w.Inputs, Sources: w.Sources, ProjectFiles: w.ProjectFiles},
		Shown: Display{Surroundings: w.Surroundings},
	}
}

// Check returns the fact's error if reading it failed. Otherwise it reports that the resource may change, and after which
// resources the fact will be known.
func (w *Waiting) Check(context.Context, Ask) (Decision, error) {
	if w.Err != nil {
		return Decision{}, w.Err
	}
	const awaits = "it uses a fact that is known after "
	d := Decision{
		Act: true, Reason: awaits + ListPaths(w.After),
		MayChange: true, Hedged: true, Unread: w.Unread,
	}
	if len(w.After) > 1 && len(w.Unread) == 0 {
		d.Brief.Reason = awaits + w.After[0]
	}
	if w.Path != "" {
		d.Causes = []Cause{{Kind: CauseUnknown, Object: PathObject(w.Path)}}
	}
	for _, id := range w.After {
		d.Causes = append(d.Causes, Cause{Kind: CauseUpstream, Object: Object{Kind: ObjectResource, Name: id}})
	}
	return d, nil
}

// Run always fails, because a run must read the facts and reload the manifest before it applies the resource.
func (w *Waiting) Run(context.Context, Stage) (Effect, error) {
	return Effect{}, errors.New("it uses a fact that was not read")
}
