package kit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// Change is the work needed to bring one object to its declared state. An empty Action means no work.
type Change struct {
	model.Decision
	Object model.Object
	// FullDiff is Diff before lines were hidden in it, or "". It is never shown; a saved plan is bound to it.
	FullDiff string
	// Make applies the change, and records in effect whether it started modifying the machine.
	Make func(ctx context.Context, stage model.Stage, effect *model.Effect) error
}

// Create marks the change as a creation.
func (c *Change) Create() {
	c.Action = model.ActionCreate
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseMissing, Object: c.Object})
}

// Remove marks the change as a removal.
func (c *Change) Remove() {
	c.Action = model.ActionRemove
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnwanted, Object: c.Object})
	c.Leaves = append(c.Leaves, model.Outcome{Object: c.Object, Absent: true})
}

// Differs records a property that changes, or that is set on a new object. For a secret, pass "" as from and to.
func (c *Change) Differs(property, from, to string) {
	cause := model.Cause{Kind: model.CauseDiffers, Object: c.Object, Property: property, From: from, To: to}
	if c.Action == model.ActionCreate {
		cause.Kind, cause.From = model.CauseInitial, ""
	} else {
		c.Action = model.ActionChange
	}
	c.Causes = append(c.Causes, cause)
}

// Show adds a line to the diff, for details that Causes lacks. A saved plan is checked against the diff and Causes, so
// together they must cover every change, and omit values that the system picks during the run.
func (c *Change) Show(sign, line string) { c.Diff += sign + line + "\n" }

// WithoutValues returns a copy of causes without old and new values, for a `sensitive` resource.
func WithoutValues(causes []model.Cause) []model.Cause {
	causes = slices.Clone(causes)
	for i := range causes {
		causes[i].From, causes[i].To = "", ""
	}
	return causes
}

// UnreadError means that a comparison could not read the machine, for lack of permission or because of --no-guards. A plan
// then shows "may run", and an apply fails.
type UnreadError struct {
	What string // as in model.Decision.Unread
	Err  error
}

func (e *UnreadError) Error() string { return e.Err.Error() }

func (e *UnreadError) Unwrap() error { return e.Err }

// Driver implements model.Spec on top of a function that compares one object with its declaration. It turns the result into
// a model.Decision, hides the values of a `sensitive` resource, and applies the change.
type Driver struct {
	Facts     model.About
	Sensitive bool
	// Turn is locked during Run. Resources that must not run concurrently share it.
	Turn *sync.Mutex
	// Compare reads the machine and changes nothing. With an error, it may also return a Change that shows the declared
	// values.
	Compare func(ctx context.Context, ask model.Ask) (*Change, error)
	// Recompare makes Run call Compare again. Set it if other resources can affect the change, such as the choice of a free
	// uid. Otherwise the first attempt applies the change that Check found.
	Recompare bool

	ask     model.Ask
	checked *Change
}

// About returns d.Facts.
func (d *Driver) About() model.About { return d.Facts }

// Check compares the object with its declaration.
func (d *Driver) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d.ask, d.checked = ask, nil
	c, err := d.Compare(ctx, ask)
	if unread, ok := errors.AsType[*UnreadError](err); ok {
		return model.Decision{Act: true, Reason: err.Error(), Unread: []string{unread.What}}, nil
	}
	if c == nil {
		return model.Decision{}, err
	}
	if c.Act = c.Action != model.NoAction; !c.Act && err == nil {
		if c.Keep == "" {
			c.Reason = "as declared"
		}
		return c.Decision, nil
	}
	c.Binds += fmt.Sprintf("%q%s", c.Causes, cmp.Or(c.FullDiff, c.Diff)) // for saved plans; must precede the hiding below
	if d.Sensitive {
		c.Diff, c.Causes = Hidden, WithoutValues(c.Causes)
	}
	if !d.Recompare {
		d.checked = c
	}
	return c.Decision, err
}

// Run applies the change, or returns the first of its Obstacles.
func (d *Driver) Run(ctx context.Context, stage model.Stage) (effect model.Effect, err error) {
	d.Turn.Lock()
	defer d.Turn.Unlock()
	c := d.checked
	if d.checked = nil; c == nil {
		if c, err = d.Compare(ctx, d.ask); err != nil {
			return effect, err
		}
	}
	switch {
	case c.Action == model.NoAction:
		return model.Effect{Unchanged: true}, nil
	case len(c.Obstacles) > 0:
		return effect, accounts.Advise(c.Obstacles[0])
	}
	err = c.Make(ctx, stage, &effect)
	return effect, err
}
