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

// Change is the work that makes one object as declared. An empty Action means no work.
type Change struct {
	model.Decision
	Object model.Object
	// Make does the work, and notes in the effect what it has begun.
	Make func(ctx context.Context, stage model.Stage, effect *model.Effect) error
}

// Create makes the change a creation.
func (c *Change) Create() {
	c.Action = model.ActionCreate
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseMissing, Object: c.Object})
}

// Remove makes the change a removal.
func (c *Change) Remove() {
	c.Action = model.ActionRemove
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnwanted, Object: c.Object})
	c.Leaves = append(c.Leaves, model.Outcome{Object: c.Object, Absent: true})
}

// Differs notes a property that changes, or that a new object gets. The values of a secret are "".
func (c *Change) Differs(property, from, to string) {
	cause := model.Cause{Kind: model.CauseDiffers, Object: c.Object, Property: property, From: from, To: to}
	if c.Action == model.ActionCreate {
		cause.Kind, cause.From = model.CauseInitial, ""
	} else {
		c.Action = model.ActionChange
	}
	c.Causes = append(c.Causes, cause)
}

// Show adds a line to the diff, for what the causes do not say. A saved plan binds both, so they
// must name every change, and nothing that the system chooses during the run.
func (c *Change) Show(sign, line string) { c.Diff += sign + line + "\n" }

// WithoutValues returns causes as a sensitive resource shows them.
func WithoutValues(causes []model.Cause) []model.Cause {
	causes = slices.Clone(causes)
	for i := range causes {
		causes[i].From, causes[i].To = "", ""
	}
	return causes
}

// UnreadError is the error of a comparison that may not read the machine, for lack of rights or
// because of --no-guards. A plan then says "may run", and an apply fails.
type UnreadError struct {
	What string // as in model.Decision.Unread
	Err  error
}

func (e *UnreadError) Error() string { return e.Err.Error() }

func (e *UnreadError) Unwrap() error { return e.Err }

// Driver is a resource whose type only compares one object with its declaration. The driver
// makes the decision of that comparison, binds it for saved plans, hides it when the resource is
// sensitive, and acts.
type Driver struct {
	Facts     model.About
	Sensitive bool
	// Turn is held while the resource acts. The resources that must not act at once share it.
	Turn *sync.Mutex
	// Compare reads the machine and changes nothing. Beside an error it may return what it would declare.
	Compare func(ctx context.Context, ask model.Ask) (*Change, error)
	// Recompare is set when a change depends on what others do before its turn, as a free uid
	// does. Otherwise the first attempt makes the change that Check has found.
	Recompare bool

	ask     model.Ask
	checked *Change
}

// About returns the facts.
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
	c.Binds += fmt.Sprintf("%q%s", c.Causes, cmp.Or(c.FormerDiff, c.Diff)) // before both are hidden
	if d.Sensitive {
		c.Diff, c.Causes = Hidden, WithoutValues(c.Causes)
	}
	if !d.Recompare {
		d.checked = c
	}
	return c.Decision, err
}

// Run makes the change, unless something is in its way.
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
