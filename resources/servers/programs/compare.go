package programs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// maxNotes limits the notes per resource, because the output of `set` is unbounded.
const maxNotes = 100

// change is a kit.Change plus the details needed to run the script.
type change struct {
	kit.Change
	changed []string // names of properties
	drift   []string
	losses  []string // the paths to back up first
	lost    string   // summary of `@loses`, for the change's reason
	chosen  []string // the `@chosen` lines
	loader  string   // restore command from `@dump`; set if a dump must be made first
}

// tellChosen returns SETTLE_CHOSEN, so that `set` and the following `get` use what the first `get` chose, such as a commit.
func (c *change) tellChosen() []string {
	if len(c.chosen) == 0 {
		return nil
	}
	return []string{"SETTLE_CHOSEN=" + strings.Join(c.chosen, "\n")}
}

// compare returns the change needed to reach the declared state. In a plan, it also lists missing executables.
func (r *resource) compare(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	c, err := r.compareObject(ctx, ask)
	if !ask.Preview || r.Absent {
		return c, err
	}
	if _, missing := r.findPrograms(); missing != nil {
		c = cmp.Or(c, &kit.Change{})
		c.Lacks = missing
	}
	return c, err
}

// compareObject reads the object's current state, and compares it with the declaration.
func (r *resource) compareObject(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	last := parseLastState(ask.Last.State)
	r.storedItems = last.items()
	have, err := r.read(ctx, ask)
	r.onceSecret = last.secrets()
	plansObject := ask.Preview && !r.Absent
	if _, isUnready := errors.AsType[model.UnreadyError](err); isUnready && plansObject {
		return r.showDeclared(), err
	}
	if err != nil {
		return nil, err
	}
	if !r.Absent {
		r.objects, r.hasFound, r.foreign = have[saysObject], len(have[saysFound]) > 0, r.listForeign(ask, have)
		for _, object := range r.objects {
			r.declared.LoadOrStore(object, r)
		}
	}
	if ask.Preview && len(have[saysRefuse]) > 0 && !have.isPresent() && r.isCleared(ask) {
		have[saysUnknown] = append(have[saysUnknown], "known once the previous files have left its directory")
	}
	if ask.Preview && len(have[saysUnknown]) > 0 {
		return r.showUnknown(have, ask), nil
	}
	return r.compareAnswer(have, ask)
}

// isCleared reports whether the plan removes something from a directory that the object owns, which may resolve a
// `@refuse`.
func (r *resource) isCleared(ask model.Ask) bool {
	isRemoved := func(o model.Outcome) bool { return o.Absent }
	return slices.ContainsFunc(r.Owns, func(dir string) bool {
		return slices.ContainsFunc(ask.Planned.State.ListBelow(dir), isRemoved)
	})
}

// showUnknown returns a "may run" change for an object whose state is known only at apply time.
func (r *resource) showUnknown(have state, ask model.Ask) *kit.Change {
	c := &change{}
	c.Action, c.MayChange, c.Reason = model.ActionChange, true, r.join(have[saysUnknown])
	r.addNotes(&c.Messages, nil, have[saysNote]...)
	c.Reversal = r.reverse(c, have, ask)
	r.addReadings(c, have, ask)
	return &c.Change
}

// compareAnswer returns the change needed for the state that `get` printed.
func (r *resource) compareAnswer(have state, ask model.Ask) (*kit.Change, error) {
	plansObject := ask.Preview && !r.Absent
	c, err := r.findChange(have)
	if len(have[saysWaits]) > 0 && plansObject && !have.isPresent() {
		return r.showDeclared(), err
	}
	if err != nil {
		return nil, err
	}
	if err := r.findContradiction(have); err != nil {
		return nil, err
	}
	return r.complete(c, have, ask)
}

// complete finishes c with the directives from `get`, such as `@note` and `@diff`, and with state from earlier runs.
func (r *resource) complete(c *change, have state, ask model.Ask) (*kit.Change, error) {
	c.chosen = have[saysChosen]
	c.Binds += strings.Join(c.chosen, "\n")
	c.LastState = r.listSecrets().String()
	r.addNotes(&c.Messages, nil, have[saysNote]...)
	if (ask.Last.Unfinished != "" || r.failed) && !r.Absent && have.isPresent() {
		c.Action, c.changed = model.ActionChange, r.listDeclared()
		c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnfinished, Object: r.object})
	}
	if err := r.showLosses(c, have); err != nil {
		return nil, err
	}
	if err := r.planDump(c, have, ask); err != nil {
		return nil, err
	}
	r.addReadings(c, have, ask)
	r.showDiff(c, hideCredentials(have[saysDiff]))
	c.Reason = r.describe(c)
	c.Warn(hideCredentials(have[saysWarning])...)
	c.Traces = append(r.trace(c.Action), r.traceGrants()...)
	if c.Action == model.NoAction || ask.Preview { // otherwise the `get` after `set` decides
		c.Unmet = r.listUnmet(have)
	}
	c.Missing = c.Action != model.NoAction && !r.Absent // lets the journal detect an unfinished `set`
	c.Reversal = r.reverse(c, have, ask)
	r.prepare(c, ask)
	r.leave(c, ask, have)
	return &c.Change, nil
}

// findContradiction returns an error if an earlier resource declares the same `@object` with different values, because the
// two would revert each other in every run.
func (r *resource) findContradiction(have state) error {
	if r.Absent {
		return nil
	}
	for _, object := range have[saysObject] {
		other := r.findDeclarer(object)
		if other == nil || other.id == r.id {
			continue
		}
		for _, p := range r.Properties {
			mine, isMine := r.Values.At(p.Name)
			theirs, isTheirs := other.Values.At(p.Name)
			counts := isMine && isTheirs && r.isCompared(p)
			if counts && !slices.Equal(toItems(mine, p), toItems(theirs, p)) {
				return fmt.Errorf("%s#%s declares %q too, with another %s: declare it in only one of them", r.Type.Name, other.Name, object, p.Name)
			}
		}
	}
	return nil
}

// prepare sets c.Make, which runs `set` or `remove`, and then `refresh` if one is pending.
func (r *resource) prepare(c *change, ask model.Ask) {
	sets := c.Action != model.NoAction
	refreshes := r.Refresh && ask.Refresh.Due == model.Yes && !r.Absent && c.Action != model.ActionCreate
	switch {
	case refreshes && !sets:
		c.Action, c.Reason = model.ActionChange, model.RefreshReason(ask)
	case !sets, len(c.drift) > 0 && r.needsDuePath(ask):
		c.Read = []string{verbGet} // a dependency may change anything that `get` reads
	}
	c.Make = func(ctx context.Context, stage model.Stage, effect *model.Effect) (err error) {
		r.watches.beginChange(r.object, c.Action)
		if sets {
			err = r.converge(ctx, stage, effect, c)
		}
		if effect.LastState = c.LastState; err != nil { // after a failure, the previous secrets and items may remain
			effect.LastState = parseLastState(c.LastState).merge(r.onceSecret, r.storedItems).String()
		} else if refreshes {
			err = r.act(ctx, stage, effect, verbRefresh, c)
		}
		if err == nil && r.TellsHealth {
			r.watches.endChange(r.object)
		}
		return err
	}
}

// showDeclared returns the declared properties, to show in a plan when the object cannot be read yet.
func (r *resource) showDeclared() *kit.Change {
	c, _ := r.findChange(state{}) // an empty state causes no error
	return &kit.Change{Causes: c.Causes[1:], Diff: c.Diff}
}

// findChange compares the output of `get` with the declaration.
func (r *resource) findChange(have state) (*change, error) {
	c := &change{Object: r.object}
	switch {
	case len(have[saysRefuse]) > 0:
		return nil, r.refuse(have)
	case r.Absent && have.isPresent():
		r.showRemoval(c, have)
		return c, nil
	case r.Absent:
		return c, nil
	case !have.isPresent():
		c.Create()
	}
	for _, p := range r.listProperties() {
		if err := r.compareProperty(c, p, have); err != nil {
			return nil, r.fault(verbGet, err)
		}
	}
	for _, text := range hideCredentials(have[saysDrift]) {
		if c.Action == model.ActionCreate {
			c.Causes = append(c.Causes, model.Cause{Kind: model.CauseInitial, Object: r.object, To: text})
			continue
		}
		c.Action, c.drift = model.ActionChange, append(c.drift, text)
		c.Causes = append(c.Causes, model.Cause{Kind: program.CauseDrift, Object: r.object, To: text})
	}
	return c, nil
}

func (r *resource) compareProperty(c *change, p program.Property, have state) error {
	declared, isDeclared := r.valueOf(p.Name)
	want := toItems(declared, p)
	current, isPrinted := have[p.Name]
	switch {
	case !isDeclared:
		return nil
	case c.Action == model.ActionCreate && r.isShown(p, declared):
		current = nil
	case c.Action == model.ActionCreate:
		c.changed = append(c.changed, p.Name)
		return nil
	case slices.Contains(have[saysDiffers], p.Name):
	case slices.Contains(have[saysSame], p.Name), !r.isCompared(p), isPrinted && slices.Equal(current, want):
		return nil
	case !isPrinted:
		return fmt.Errorf("it did not print %[1]s: print %[1]s=VALUE, or give the property compare: false", p.Name)
	}
	c.changed = append(c.changed, p.Name)
	c.Binds += fmt.Sprintf("%s%q%q", p.Name, current, want)
	r.showDifference(c, p, current, want)
	return nil
}

// showRemoval marks c as a removal. It shows no current values, because they may contain a secret that the manifest no
// longer declares.
func (r *resource) showRemoval(c *change, have state) {
	c.Remove()
	for _, name := range r.Owns {
		c.Leaves = append(c.Leaves, model.Outcome{Object: model.PathObject(name), Unknown: true})
	}
	for _, p := range r.Properties {
		c.Binds += fmt.Sprintf("%q", have[p.Name])
	}
	if r.id != "" {
		return
	}
	if err := r.showLosses(c, have); err != nil { // when pruning, keep the object instead of failing
		c.Keep = err.Error()
	}
}

// describe formats the reason for a change.
func (r *resource) describe(c *change) string {
	causes := c.Causes
	if r.sensitive {
		causes = kit.WithoutValues(causes)
	}
	parts := []string{model.DescribeCauses(causes), r.join(c.drift), c.lost}
	if c.Action == model.ActionRemove { // a type name may not read well as a noun
		parts[0] = "present → absent"
	}
	if model.HasCause(c.Causes, model.CauseUnfinished) {
		parts = append(parts, "its last change did not finish")
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

// join joins and redacts script output for use in a message.
func (r *resource) join(texts []string) string {
	if r.sensitive && len(texts) > 0 {
		return kit.Hidden
	}
	return r.hide(r.env.Redact.Redact(strings.Join(texts, "; ")))
}

// addNotes adds the redacted texts as notes, skipping any that are already among the notes or in known.
func (r *resource) addNotes(to *model.Messages, known []string, texts ...string) {
	notes := to.Notes()
	before := len(notes)
	for _, text := range texts {
		if strings.TrimSpace(text) == "" || len(known)+len(notes) >= maxNotes {
			continue
		}
		note := r.join([]string{text})
		if !slices.Contains(known, note) && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	to.Note(notes[before:]...)
}

// listSecrets returns the names of the non-secret properties whose values contain a secret. They are stored as LastState,
// because the secret can no longer be redacted once it leaves the manifest.
func (r *resource) listSecrets() (names lastState) {
	for _, e := range r.Values {
		if !findProperty(r.Properties, e.Key).Secret && r.hasOtherSecret(e.Value) {
			names = append(names, e.Key)
		}
	}
	return names
}

// listDeclared returns the names of the properties that have a value.
func (r *resource) listDeclared() []string {
	return append([]string{propertyName}, r.Values.Keys()...)
}

// converge runs `set` or `remove`, and then `get` to verify the result.
func (r *resource) converge(ctx context.Context, stage model.Stage, effect *model.Effect, c *change) error {
	verb := verbSet
	if r.Absent {
		verb = verbRemove
	}
	if err := r.backUp(ctx, stage, effect, c); err != nil {
		return err
	}
	err := r.act(ctx, stage, effect, verb, c)
	r.wasSet, r.failed = true, err != nil && effect.Began
	if err != nil && c.Action != model.ActionCreate {
		return err
	}
	have, getErr := r.get(ctx, model.Ask{}, c.tellChosen()...)
	r.addNotes(&effect.Messages, c.Notes(), have[saysNote]...)
	if getErr == nil && c.Action == model.ActionCreate && !have.isPresent() {
		effect.Traces = r.traceUncreated(c)
	}
	if err != nil {
		return err
	}
	var left *change
	if getErr == nil {
		left, getErr = r.findChange(have)
	}
	switch {
	case getErr != nil:
		return fmt.Errorf("after %s: %w", verb, getErr)
	case left.Action != model.NoAction:
		return fmt.Errorf("%s succeeded, but get still finds a difference: %s", verb, r.describe(left))
	}
	effect.Unmet = r.listUnmet(have)
	known := c.Warnings()
	isKnown := func(text string) bool { return slices.Contains(known, text) }
	effect.Warn(slices.DeleteFunc(hideCredentials(have[saysWarning]), isKnown)...)
	return nil
}
