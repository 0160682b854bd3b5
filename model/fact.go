package model

import (
	"context"
	"errors"
)

// FactType is the type in the id of a fact that a manifest declares: fact#php. A fact that
// generates its file is also a resource of the run.
const FactType = "fact"

// CheckType is the type in the Body of a check, which is decoded as a fact is.
const CheckType = "checks"

// FactSetting begins the name of a declared fact among the settings of a resource.
const FactSetting = "host."

// Fact is a declared fact that a manifest needs, and has no value for yet.
type Fact struct {
	ID    string
	Name  string     // as expressions write it: host.php
	After []string   // ids of the resources that have to run before it is read
	Spec  FactReader // nil while its declaration waits for another fact
	Err   error      // why it has no value, after it was read
}

// FactReader is the Spec of a fact.
type FactReader interface {
	Spec
	// Read reads the fact from the machine, and changes nothing.
	Read(ctx context.Context) Reading
}

// Reading is the answer of the machine for a fact.
type Reading struct {
	Text      string
	Err       error
	IsMissing bool // Err says that the file or the program does not exist
	MayPrune  bool // the fact has prune: true
}

// Waiting is the Spec of a resource that uses a fact without a value. It stands in for the
// resource, with the edges that are known, until the manifest is loaded again with the value.
type Waiting struct {
	Facts   []string // ids of the facts, also of those that their declarations wait for
	Inputs  []string // as in About, as far as they are known
	Sources []string // the same
	Path    string   // the one that it owns, "" when that is not known
	Decides bool     // the facts decide whether the resource exists

	ProjectFiles map[string]string // as in About

	// Guard asks onlyif and unless of its instances. A fact does not matter to an instance that they stop. It may be nil.
	Guard func(context.Context, Ask) (Decision, error)

	After  []string // ids of the due resources that the facts wait for
	Unread []string // names of the facts that this run may not read
	Err    error    // of a fact that has failed
}

// About returns the inputs that are known.
func (w *Waiting) About() About {
	return About{Inputs: w.Inputs, Sources: w.Sources, ProjectFiles: w.ProjectFiles}
}

// Check fails with the fact, or says when the fact is known.
func (w *Waiting) Check(ctx context.Context, ask Ask) (Decision, error) {
	if w.Guard != nil && ask.Refresh != Yes {
		if allowed, err := w.Guard(ctx, ask); err != nil || !allowed.Act {
			return allowed, err
		}
	}
	if w.Err != nil {
		return Decision{}, w.Err
	}
	const awaits = "it uses a fact that is known after "
	d := Decision{Act: true, MayChange: true, Hedged: true, Unread: w.Unread, Reason: awaits + ListPaths(w.After)}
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

// Run fails: a run reads the facts before it reaches the resource.
func (w *Waiting) Run(context.Context, Stage) (Effect, error) {
	return Effect{}, errors.New("it uses a fact that was not read")
}
