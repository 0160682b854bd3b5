package prune

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// step is a removal in the walk: that of a leftover, which also drops the record, or the purge of a
// directory.
type step struct {
	model.Spec
	run   *Run
	index int       // in the walked manifest
	of    *leftover // nil for a purge
	dir   int       // of a purge: the index of its directory

	covers     []*leftover // of a purge: those in its directory
	before     []*step     // go first
	successors []int       // resources that may take the place of the object
	heirs      []int       // resources that need its path or its id, or edit its file
	isSource   bool        // the object is a source of packages, and goes before them
	isEarly    bool        // a declared resource follows it

	spellings []string                    // the other names of its path, under which a plan foresees the removal too
	inUse     string                      // why the object is still in use, as its check has found
	waits     string                      // the id of the failure that has put it off
	stopped   *model.Decision             // its decision before its unit was stopped for a successor
	predicted *model.Decision             // see isLeaving
	undo      func(context.Context) error // as in model.Effect
}

func (s *step) gone() []model.Trace {
	return []model.Trace{{Object: s.of.Object, Part: s.of.Part, How: model.TraceGone}}
}

// Check asks the type whether the object is there, and whether it may go.
func (s *step) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	switch {
	case s.of == nil:
		return s.Spec.Check(ctx, ask)
	case s.stopped != nil:
		return *s.stopped, nil
	case s.run.ledger.isDropped(s.of.Key()):
		return model.Decision{Reason: "another resource has taken it over", Traces: s.gone()}, nil
	}
	d, err := s.Spec.Check(ctx, ask)
	d.Traces, d.LastState = nil, ""
	if s.inUse = ""; err == nil && d.Act && d.Keep == "" {
		s.inUse, err = s.findUse(ctx, ask)
		d.Keep = s.inUse
	}
	switch {
	case err != nil:
	case d.Keep != "":
		d = model.Decision{Keep: d.Keep, Reason: "kept: " + d.Keep, Warnings: d.Warnings}
	case isGone(&d):
		d.Reason, d.Traces = "is gone already", s.gone()
	case d.Act:
		d.Reason = "no longer in the manifest"
		if !strings.Contains(ask.ID, s.of.Name) {
			d.Reason = s.of.String() + ": " + d.Reason
		}
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseRemoved, Object: s.of.Object})
		d.Notes = slices.Concat(d.Notes, s.of.notes)
		for i := 0; len(d.Leaves) > 0 && i < len(s.spellings); i++ {
			left := d.Leaves[0]
			left.Name = s.spellings[i]
			d.Leaves = append(d.Leaves, left)
		}
	}
	return d, err
}

// predict returns the decision of a step before its turn, for another resource with this ask.
func (s *step) predict(ctx context.Context, ask model.Ask) model.Decision {
	// Acted counts by type, and -1 leaves the caches of the step's type as they are.
	own := model.Ask{ID: s.run.walked.Resources[s.index].ID(), SkipGuards: ask.SkipGuards, Acted: -1, Owner: ask.Owner, Preview: true}
	d, err := s.Check(ctx, own)
	d.Act = d.Act && err == nil // the step reports the error
	return d
}

// Run removes the object.
func (s *step) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := s.Spec.Run(ctx, stage)
	if s.of == nil {
		return effect, err
	}
	if s.stopped != nil {
		effect.Began, effect.Unchanged = true, false
	}
	effect.Traces, effect.LastState = nil, ""
	if err == nil && !effect.Unchanged {
		effect.Traces, effect.Reason, s.undo = s.gone(), "", effect.Undo
	}
	return effect, err
}
