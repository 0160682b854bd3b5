package programs

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// The items of the list that Access.Revoke names have an ownership record of their own, so that they end with their
// declaration although the object stays. While the resource is declared, dropped.go handles a deleted item.

func (r *resource) grantsObject() model.Object {
	return model.Object{Kind: model.ObjectGrants, Name: r.object.String()}
}

func (r *resource) listGrants() []string {
	declared, _ := r.Values.At(r.Access.Revoke)
	return toSet(toItems(declared, findProperty(r.Properties, r.Access.Revoke)))
}

// traceGrants returns the update of the ownership record of the grants.
func (r *resource) traceGrants() []model.Trace {
	switch {
	case r.Access.Revoke == "":
		return nil
	case r.Absent || len(r.listGrants()) == 0:
		return []model.Trace{{Object: r.grantsObject(), How: model.TraceGone}}
	}
	return []model.Trace{{Object: r.grantsObject(), How: model.TraceSeen, Proof: r.prove()}}
}

// revokeGrants returns the step that revokes the recorded grants of an orphaned object. It runs `set` with only the
// identity, and with each grant as a deleted item.
func (r *resource) revokeGrants() model.Spec {
	for _, item := range r.listGrants() {
		r.storedItems = r.storedItems.withItem(r.Access.Revoke, item)
	}
	r.Absent = false
	r.Values = slices.DeleteFunc(r.Values, func(e value.Entry) bool { return !slices.Contains(r.Identity, e.Key) })
	return r.drive(r.compareRevoked)
}

// compareRevoked returns the change that revokes the grants. If they cannot be read, they are kept and the run reports
// them as unmet, because the server may have left the manifest too.
func (r *resource) compareRevoked(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	_, isUnready := errors.AsType[model.UnreadyError](err)
	switch {
	case isUnready:
		return keepFor(err.Error()), nil
	case err != nil:
		return nil, err
	case !have.isPresent(), r.isRespelled(have):
		return &kit.Change{}, nil
	case len(r.storedItems) == 0:
		return keepFor("they contain a secret, so settle has not recorded them"), nil
	}
	c, err := r.findChange(have)
	if err != nil {
		return nil, err
	}
	c.KnowsSpellings, c.Reversal = true, r.reverse(c, have, ask)
	c.Make = func(ctx context.Context, stage model.Stage, effect *model.Effect) error {
		return r.converge(ctx, stage, effect, c)
	}
	if c.Action != model.NoAction {
		c.Action = model.ActionRemove
	}
	return &c.Change, nil
}
