package programs

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// record is the ownership record of an object: what the script needs to remove it later. Journals store it, so its JSON
// keys must not change.
type record struct {
	Name       string          `json:"name"`
	Properties json.RawMessage `json:"properties"`
	Identity   []string        `json:"identity"` // the type's identity properties when recorded
	RunAs      string          `json:"run_as,omitempty"`
	Owns       []string        `json:"owns,omitempty"`
	Sensitive  bool            `json:"sensitive,omitempty"`
	Foreign    []string        `json:"foreign,omitempty"`
	Inherited  []string        `json:"inherited,omitempty"` // names from Instance.Inherited that Properties omits
}

// prove returns the object's ownership record as JSON. It omits secrets, and for a `sensitive` resource all properties
// except the identity, `backup`, and the properties that decidesAccess names.
func (r *resource) prove() string {
	values := slices.DeleteFunc(slices.Clone(r.Values), func(e value.Entry) bool {
		return findProperty(r.Properties, e.Key).Secret || r.isPrivate(e) && !r.decidesAccess(e.Key) || r.hasSecret(e.Value)
	})
	proof, _ := json.Marshal(record{ // all fields can be marshaled
		Name: r.env.Redact.Redact(r.Name), Properties: json.RawMessage(value.JSON(values)), RunAs: r.env.Redact.Redact(r.RunAs),
		Owns: slices.DeleteFunc(slices.Clone(r.Owns), func(name string) bool { return r.hasSecret(name) }), Sensitive: r.sensitive,
		Identity: r.Identity, Foreign: slices.DeleteFunc(slices.Clone(r.foreign), func(object string) bool { return r.isCreated(object) || r.hasSecret(object) }),
		Inherited: slices.DeleteFunc(slices.Clone(r.Inherited), func(name string) bool {
			_, isRecorded := values.At(name)
			return isRecorded
		}),
	})
	return string(proof)
}

// trace returns the ownership record updates for an action.
func (r *resource) trace(action model.Action) []model.Trace {
	if r.Keys != "" {
		return r.traceKeys()
	}
	if r.Absent {
		return []model.Trace{{Object: r.object, How: model.TraceGone}}
	}
	trace := model.Trace{Object: r.object, How: model.TraceChanged, Proof: r.prove()}
	if action == model.ActionCreate {
		trace.How = model.TraceCreated
	}
	if action == model.ActionCreate || len(r.Identity) == 0 {
		return []model.Trace{trace}
	}
	found := trace // used only if settle did not create the object, to report it as orphaned later
	found.How = model.TraceFound
	return []model.Trace{trace, found}
}

// traceUncreated drops the ownership records after a failed creation, so that settle never prunes an object that someone
// else creates later.
func (r *resource) traceUncreated(c *change) []model.Trace {
	traces := []model.Trace{{Object: r.object, How: model.TraceGone}}
	for _, t := range c.Traces {
		if t.How == model.TraceCreated && t.Object != r.object { // one of several ssh keys
			traces = append(traces, model.Trace{Object: t.Object, How: model.TraceGone})
		}
	}
	return traces
}

// listForeign returns the existing `@object` names that settle is not known to have created.
func (r *resource) listForeign(ask model.Ask, have state) []string {
	var stored record
	if len(have[saysFound]) == 0 || ask.Proof == nil || json.Unmarshal([]byte(ask.Proof(r.object)), &stored) != nil {
		return have[saysFound]
	}
	return slices.DeleteFunc(stored.Foreign, func(object string) bool { return !slices.Contains(have[saysFound], object) })
}

// remove returns the step that prunes an object that is no longer declared.
func (k *kind) remove(left model.Leftover) model.Spec {
	stored, values, ok := readRecord(left)
	if !ok {
		return nil
	}
	r := &resource{
		kind: k, object: left.Object, sensitive: stored.Sensitive,
		Name: stored.Name, Absent: true, Values: values, RunAs: stored.RunAs, Owns: stored.Owns, Inherited: stored.Inherited,
	}
	if left.Kind == model.ObjectGrants {
		return r.revokeGrants()
	}
	r.keys.formerID = left.ID
	if k.Defaults != nil && k.Prune && !left.Found {
		r.addDefaults(k.Defaults())
	}
	if !left.Found && !left.Own {
		r.foreign = stored.Foreign
	}
	return r.drive(func(ctx context.Context, ask model.Ask) (*kit.Change, error) {
		return r.compareLeftover(ctx, ask, left, stored.Identity)
	})
}

// readRecord decodes the newest ownership record of an orphaned object.
func readRecord(left model.Leftover) (stored record, values value.Map, ok bool) {
	if len(left.Proofs) == 0 || json.Unmarshal([]byte(left.Proofs[len(left.Proofs)-1]), &stored) != nil {
		return stored, nil, false
	}
	values, err := readValues(stored.Properties)
	return stored, values, err == nil
}

// declareAbsent implements model.Type.DeclareAbsent.
func (k *kind) declareAbsent(left model.Leftover) (name string, properties []string) {
	stored, values, _ := readRecord(left)
	for _, e := range values {
		if slices.Contains(k.Identity, e.Key) || findProperty(k.Properties, e.Key).IsRequired {
			properties = append(properties, e.Key+": "+value.JSON(e.Value))
		}
	}
	if k.Keys != "" {
		stored.Name = nameRevocation(left)
	}
	return stored.Name, append(properties, "ensure: absent")
}

// addDefaults fills in values that an orphan's ownership record omits, such as the script's login password, from the
// manifest's `defaults`.
func (r *resource) addDefaults(defaults value.Map) {
	var unknown []string // secrets that the run's redactor may lack
	wasSensitive := r.sensitive
	for _, p := range r.Properties {
		v, isGiven := defaults.At(p.Name)
		_, isRecorded := r.Values.At(p.Name)
		// Any other missing value was unset or specific to the resource, so the default could select a different object.
		applies := p.Secret || slices.Contains(r.Inherited, p.Name)
		if isGiven && !isRecorded && applies && !slices.Contains(r.Identity, p.Name) {
			r.Values = append(r.Values, value.Entry{Key: p.Name, Value: v})
			r.sensitive = r.sensitive || p.Secret && !r.hasSecret(v)
			if p.Secret || wasSensitive {
				value.EachScalar(v, func(scalar any) { unknown = append(unknown, toText(scalar)) })
			}
		}
	}
	r.formerSecrets, _ = secret.New(unknown)
}

// readValues decodes a JSON object.
func readValues(text []byte) (value.Map, error) {
	var properties map[string]any
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err := d.Decode(&properties)
	values, _ := value.FromNative(readNumbers(properties)).(value.Map)
	return values, err
}

// readNumbers replaces each json.Number in v with the number type that package value uses.
func readNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		return value.ParsePlain(v.String())
	case []any:
		for i := range v {
			v[i] = readNumbers(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = readNumbers(v[key])
		}
	}
	return v
}

// compareLeftover returns the change that prunes an orphaned object. identity is the type's identity when the object was
// recorded.
func (r *resource) compareLeftover(ctx context.Context, ask model.Ask, left model.Leftover, identity []string) (*kit.Change, error) {
	c := &change{Object: r.object}
	if !slices.Equal(identity, r.Identity) { // the same object may still be declared, under its new identity
		c.Keep = "the identity of its type has changed"
		return &c.Change, nil
	}
	have, passed, err := r.getUnshared(ctx, ask, left)
	c.Traces, c.KnowsSpellings = passed, len(have[saysObject]) > 0
	r.addNotes(&c.Messages, nil, have[saysNote]...)
	isGone := err == nil && !have.isPresent() && len(have[saysRefuse]) == 0
	switch {
	case isGone && !left.IsStep && !left.Found && len(r.spared) > 0: // ownership is transferred only by a real removal step
		c.Keep = r.findUser(ask, left, state{saysObject: r.spared})
	case isGone, left.Found && r.isRespelled(have):
	case !r.Prune || left.Found:
		c.Keep = "its type is never pruned"
	case err != nil:
		return nil, err
	case len(have[saysRefuse]) > 0:
		c.Keep = r.join(have[saysRefuse])
		c.KeepsGate = len(have[saysGate]) > 0
	default:
		r.removeUnused(c, ask, left, have)
		r.leave(c, ask, have)
		c.Reversal = r.reverse(c, have, ask)
	}
	c.Make = func(ctx context.Context, stage model.Stage, effect *model.Effect) error {
		err := r.converge(ctx, stage, effect, c)
		effect.Traces = passed
		return err
	}
	return &c.Change, nil
}

// removeUnused marks c as a removal, unless a declared resource still uses the orphaned object.
func (r *resource) removeUnused(c *change, ask model.Ask, left model.Leftover, have state) {
	c.Keep = r.findUser(ask, left, have)
	if c.Keep != "" {
		c.IsTakenOver = true
		return
	}
	r.showRemoval(c, have)
	if err := r.planDump(c, have, ask); err != nil {
		c.Keep = err.Error()
	}
	if len(r.foreign) > 0 && r.Keys == "" {
		c.Note("the parts that settle has not created stay")
	}
}

// isRespelled reports whether every `@object` in have is still declared, under another spelling.
func (r *resource) isRespelled(have state) bool {
	return len(have[saysObject]) > 0 && !slices.ContainsFunc(have[saysObject], func(object string) bool { return r.findDeclarer(object) == nil })
}

// getUnshared runs `get` for an orphan. If declared resources share some of its `@object` names, it runs `get` again with
// those names in SETTLE_SPARE. passed transfers ownership to those resources, if mayInherit allows it.
func (r *resource) getUnshared(ctx context.Context, ask model.Ask, left model.Leftover) (have state, passed []model.Trace, err error) {
	r.spared = slices.Clone(r.foreign)
	have, err = r.get(ctx, ask)
	for _, object := range have[saysObject] {
		declarer := r.findDeclarer(object)
		if declarer == nil || !have.isPresent() {
			continue
		}
		r.spared = append(r.spared, object)
		if left.Found || r.Keys != "" {
			continue
		}
		r.created.Store(object, true)
		if declarer.mayInherit() {
			trace := declarer.trace(model.NoAction)[0]
			trace.How = model.TracePassed
			passed = append(passed, trace)
		}
	}
	if len(r.spared) > len(r.foreign) {
		have, err = r.get(ctx, ask)
	}
	return have, passed, err
}

// mayInherit reports whether r may take over ownership from an orphan. It may not if r needed no `set` and has an `@object`
// that no orphan had, because someone else created that part. With `@found`, r's record lists such parts, so it may.
func (r *resource) mayInherit() bool {
	return r.wasSet || r.hasFound || !slices.ContainsFunc(r.objects, func(object string) bool { return !r.isCreated(object) })
}

// isCreated reports whether object is an `@object` of an orphan that settle created.
func (k *kind) isCreated(object string) bool {
	_, ok := k.created.Load(object)
	return ok
}

// findDeclarer returns the present resource whose `get` printed the `@object` name, or nil.
func (k *kind) findDeclarer(object string) *resource {
	found, _ := k.declared.Load(object)
	declarer, _ := found.(*resource)
	return declarer
}

// findUser returns a reason to keep an orphan if another resource now declares it under another spelling, or declares one
// of its paths. Otherwise it returns "".
func (r *resource) findUser(ask model.Ask, left model.Leftover, have state) string {
	for _, object := range have[saysObject] {
		if other := r.findDeclarer(object); other != nil {
			return r.env.Redact.Redact(fmt.Sprintf("%s#%s declares it in another spelling", r.Type.Name, other.Name))
		}
	}
	for i := 0; ask.Owner != nil && i < len(r.Owns); i++ {
		if owner := ask.Owner(model.PathObject(r.Owns[i])); owner != "" && owner != left.ID {
			return owner + " still needs " + r.Owns[i]
		}
	}
	return ""
}
