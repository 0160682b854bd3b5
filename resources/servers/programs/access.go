package programs

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// This file implements x-settle-access, which program.Access describes.

// findAccess implements model.Usage.Access.
func (k *kind) findAccess(left model.Leftover) model.AccessRule {
	switch {
	case left.Kind == model.ObjectGrants:
		return model.AccessRule{Ends: model.EndsByRemoval, IncludesFound: true}
	case k.Access.Close != nil:
		return model.AccessRule{Ends: model.EndsByClosing}
	case !k.Access.Remove || !k.matchesAccess(left):
		return model.AccessRule{}
	}
	return model.AccessRule{Ends: model.EndsByRemoval, IncludesFound: true, While: k.Access.While}
}

func (k *kind) matchesAccess(left model.Leftover) bool {
	if k.Access.Only == nil && k.Access.Except == nil {
		return true
	}
	_, values, ok := readRecord(left)
	return ok && k.givesAccess(values)
}

func (k *kind) givesAccess(values value.Map) bool {
	isExcepted := k.Access.Except != nil && matches(values, k.Access.Except)
	return matches(values, k.Access.Only) && !isExcepted
}

func matches(values value.Map, choices map[string][]string) bool {
	for property, texts := range choices {
		if v, _ := values.At(property); !slices.Contains(texts, toText(v)) {
			return false
		}
	}
	return true
}

// decidesAccess reports whether a property is needed to end the access, so that the ownership record must contain it.
func (k *kind) decidesAccess(property string) bool {
	return k.Access.Only[property] != nil || k.Access.Except[property] != nil || k.Access.Revoke == property
}

// needAccounts adds the accounts under `uses` to the needs of r, so that they keep their login.
func (r *resource) needAccounts(b *model.Body) {
	for _, property := range slices.Sorted(maps.Keys(r.Access.Uses)) {
		account := &resource{kind: r.kind, Name: r.textOf(property), Values: r.Values}
		if account.Name != "" && !r.Absent {
			need := model.Object{Kind: program.KindOf(r.Access.Uses[property]), Name: account.identify().Name}
			b.Objects.Needs = append(b.Objects.Needs, need)
		}
	}
}

// closeAccount implements model.Type.Close. It runs `set` with only the identity and the values under `close`, so every
// other property stays as it is.
func (k *kind) closeAccount(left model.Leftover) model.Spec {
	stored, values, ok := readRecord(left)
	if !ok || !slices.Equal(stored.Identity, k.Identity) {
		return nil
	}
	values = slices.DeleteFunc(values, func(e value.Entry) bool { return !slices.Contains(k.Identity, e.Key) })
	r := &resource{
		kind: k, object: left.Object, sensitive: stored.Sensitive,
		Name: stored.Name, Values: values, RunAs: stored.RunAs,
	}
	for _, name := range slices.Sorted(maps.Keys(k.Access.Close)) {
		r.assignAll(state{name: {k.Access.Close[name]}})
	}
	return r.drive(r.compareClosed)
}

// compareClosed returns the change that ends the login. If the account cannot be read or closed, it counts as open
// and the step does not fail, because the server may have left the manifest too.
func (r *resource) compareClosed(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	if err == nil && (!have.isPresent() || r.isRespelled(have)) {
		return &kit.Change{}, nil
	}
	if err == nil {
		err = r.protectDeclared(have)
	}
	var c *change
	if err == nil {
		c, err = r.findChange(have)
	}
	if err != nil {
		stillOpen := &kit.Change{}
		stillOpen.Login = model.LoginState{LetsIn: !ask.Preview, Exempt: err.Error()}
		return stillOpen, nil //nolint:nilerr // the run reports it as unmet
	}
	c.Login = model.LoginState{IsClosed: c.Action == model.NoAction, LetsIn: c.Action != model.NoAction}
	c.Reversal = r.reverse(c, have, ask)
	for i := 0; c.Reversal != nil && i < len(c.Reversal.Targets); i++ {
		r.markClosed(&c.Reversal.Targets[i])
	}
	c.Make = func(ctx context.Context, stage model.Stage, effect *model.Effect) error {
		return r.converge(ctx, stage, effect, c)
	}
	return &c.Change, nil
}

// protectDeclared returns an error if closing the orphaned account would also end the logins of a declared account. The
// script prints an `@object` for each account that is affected.
func (r *resource) protectDeclared(have state) error {
	for _, object := range have[saysObject] {
		if other := r.findDeclarer(object); other != nil {
			return errors.New(r.env.Redact.Redact("closing it would also shut out " + other.id))
		}
	}
	return nil
}

// markClosed marks s as access, so that `settle undo` reopens the account only with --only.
func (r *resource) markClosed(s *model.UndoTarget) { s.IsGate, s.Account = true, r.object.String() }

// markRevoked records in s whether a change of a declared account ends its login, replaces its password, or
// revokes a privilege. former has the previous values.
func (r *resource) markRevoked(s *model.UndoTarget, c *change, have state, former *resource) {
	for property, closed := range r.Access.Close {
		wasOpen := have.isPresent() && !slices.Contains(have[property], closed)
		if wasOpen && (r.Absent || slices.Contains(c.changed, property)) {
			r.markClosed(s)
		}
	}
	if r.Access.Close != nil && !s.IsGate {
		s.Revokes = s.HasSecret || c.Action == model.ActionChange && r.lacksPrivilegeOf(former)
	}
}

// compareReopened is compareFormer for a change that markRevoked has marked. wasClosed is set if it ended the login.
func (r *resource) compareReopened(ctx context.Context, ask model.Ask, wasClosed bool) (*kit.Change, error) {
	c, err := r.compareFormer(ctx, ask)
	if err != nil || c.Action == model.NoAction {
		return c, err
	}
	way := model.Reentry{Account: r.object.String()}
	if !wasClosed {
		isSecret := func(cause model.Cause) bool { return findProperty(r.Properties, cause.Property).Secret }
		way.IsPassword = slices.ContainsFunc(c.Causes, isSecret)
		way.IsPrivilege = !way.IsPassword
	}
	c.Reentries = []model.Reentry{way}
	return c, nil
}
