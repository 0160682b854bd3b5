package decode

import (
	"cmp"
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// Stages splits Decode into two steps, Read and Add. Between them, the caller can expand role instances and merge
// declarations.
type Stages struct{ d *decoder }

// NewStages returns the stages for a manifest with these sections.
func NewStages(sections []Section, env *eval.Env, opts Options, sink *entry.Sink) Stages {
	return Stages{newDecoder(sections, env, opts, sink)}
}

// Declaration is a resource whose properties have been read, but which its type has not decoded yet.
type Declaration struct {
	model.Ref
	model.Pos
	Vocabulary *schema.Vocabulary
	Base       model.Base
	Frame      eval.Frame // evaluation context; Frame.Ref keeps the original name
	Values     []Property
	Variables  []Variable // the properties passed to a role or script type
	Found      eval.Found
	Off        string   // why it is disabled on this host, or ""
	Settings   []string // the env.NAME and var.NAME inputs that determine whether it exists
	Serial     int      // sequence number, in reading order
	Written    string   // the unevaluated name, which is the same for all items of a loop
	Listens    []string // for a handler, the names that notify it; otherwise nil

	named          model.Value
	clearName      string // see resource.clearName
	wrong          map[string]bool
	properties     *yaml.Node
	waiting        waiting
	digest         model.Digest // see model.ResourceDigests.Unevaluated
	mergedDefaults model.Digest // see model.ResourceDigests.MergedDefaults
	object         string       // see WaitingObject
	call           call
	depth          int // how many calls with values lead to it
}

// Property is a property of a Declaration.
type Property struct {
	Name string
	model.Value
}

// Get returns the value of a property, or nil if it is not set.
func (c *Declaration) Get(name string) *model.Value {
	for i := range c.Values {
		if c.Values[i].Name == name {
			return &c.Values[i].Value
		}
	}
	return nil
}

// Set adds or replaces a property.
func (c *Declaration) Set(name string, v model.Value) {
	if old := c.Get(name); old != nil {
		*old = v
		return
	}
	c.Values = append(c.Values, Property{name, v})
}

// IsWrong reports whether a property could not be read. The name "" stands for any property that the type does not define.
func (c *Declaration) IsWrong(name string) bool { return c.wrong[name] }

// SetWrong marks a property's value as invalid or unknown.
func (c *Declaration) SetWrong(name string) { c.wrong = entry.Put(c.wrong, name, true) }

// IsUnnamed reports whether the resource's name depends on a fact that has not been read yet.
func (c *Declaration) IsUnnamed() bool { return c.waiting.isUnnamed }

// WaitingObject returns "" unless the property that names the managed object depends on an unread fact. In that case it
// returns the partly evaluated value, and makes IsUnnamed true.
func (c *Declaration) WaitingObject() string {
	c.waiting.isUnnamed = c.waiting.isUnnamed || c.object != ""
	return c.object
}

// ListWaits returns the ids of the unread facts in the declaration's condition, name, dependencies and guards. All
// resources of an instance must wait for them.
func (c *Declaration) ListWaits() []string {
	if len(c.waiting.deciding) > 0 || c.Off != "" {
		return c.waiting.deciding
	}
	return c.Found.ListUnreadFacts()
}

// IsUndecided reports whether an unread fact determines if the declaration is enabled.
func (c *Declaration) IsUndecided() bool { return len(c.waiting.deciding) > 0 }

// Absorb merges in the unresolved expressions, errors and Settings of another declaration of the same resource.
func (c *Declaration) Absorb(other *Declaration) {
	c.Found.Add(eval.Found{Missing: other.Found.Missing, After: other.Found.After, Facts: other.Found.Facts})
	for name := range other.wrong {
		c.SetWrong(name)
	}
	c.AddSettings(other.Settings)
	if len(other.waiting.deciding) == 0 { // the resource exists regardless of any fact
		c.waiting.deciding = nil
	}
}

// RequireOutputs adds to an instance's `require` the dependencies of the outputs used in its name, condition and guards.
func (c *Declaration) RequireOutputs() {
	for _, ref := range c.Found.After {
		c.Set("require", addRequired(*cmp.Or(c.Get("require"), &model.Value{}), c.Pos, ref))
	}
}

// AddSettings adds names to Settings, keeping it sorted and free of duplicates.
func (c *Declaration) AddSettings(names []string) {
	for _, name := range names {
		if at, has := slices.BinarySearch(c.Settings, name); !has {
			c.Settings = slices.Insert(slices.Clip(c.Settings), at, name)
		}
	}
}

// AsResource returns a copy of an instance's declaration as a resource of type v, keeping only the properties `alias`,
// `description` and `when`.
func (c *Declaration) AsResource(v *schema.Vocabulary) *Declaration {
	r := *c
	r.Vocabulary, r.Variables, r.wrong = v, nil, maps.Clone(c.wrong)
	r.Values = slices.DeleteFunc(slices.Clone(c.Values), func(p Property) bool {
		return p.Name != "alias" && p.Name != "description" && p.Name != "when"
	})
	return &r
}

// Copy returns a declaration of the same resource under another name.
func (c *Declaration) Copy(name string) *Declaration {
	other := *c
	other.Name, other.Values, other.wrong = name, slices.Clone(c.Values), maps.Clone(c.wrong)
	return &other
}

// Read reads the resources of a section, and calls visit for each. It omits items for which skip returns true. skip may be
// nil.
func (s Stages) Read(section Section, skip func(outline.Item) bool, visit func(*Declaration)) {
	d := s.d
	d.skip, d.hold = skip, s.hold(visit)
	if taken := d.taken; section.Scope.IsClosed() && section.Off != "" { // an instance has its own namespace
		d.taken = map[model.Ref]bool{}
		defer func() { d.taken = taken }()
	}
	d.decodeSection(section)
}

// hold returns a decoder.hold that passes each resource to visit.
func (s Stages) hold(visit func(*Declaration)) func(eval.Frame, outline.Item, resource) {
	d := s.d
	return func(frame eval.Frame, item outline.Item, r resource) {
		body := &d.body
		c := &Declaration{
			Ref: body.Ref, Pos: body.Pos, Vocabulary: item.Type, Base: body.Base, Frame: frame,
			Values: make([]Property, 0, len(body.Values)), Variables: r.variables, Found: r.found, Off: r.off, Settings: r.settings,
			named: body.Named, wrong: r.wrong, properties: item.Properties, waiting: r.waiting, digest: r.unevaluated,
			mergedDefaults: r.mergedDefaults, clearName: r.clearName, call: r.call,
		}
		c.Written, c.Listens = item.Name.Value, r.task.listens
		d.serial++
		c.Serial = d.serial
		c.Frame.Ref, c.object = new(body.Ref), d.nameWaitingObject(frame, item, &r)
		for name, v := range body.Values {
			if item.Type.ByName[name].Kind == model.Refs { // copy, because the next resource reuses the slice
				v.Items = slices.Clone(v.Items)
			}
			c.Values = append(c.Values, Property{name, v})
		}
		if c.Off == "" {
			d.env.AddToPlay(c.Type, frame.Scope, c.properties, len(r.deciding) == 0)
		}
		visit(c)
	}
}

// Add decodes a declaration with its type, and appends the resource to the entries.
func (s Stages) Add(c *Declaration) {
	d := s.d
	body := d.resetBody(c.Ref, c.Pos, c.Base)
	body.Named = c.named
	for i := range c.Values {
		body.Values[c.Values[i].Name] = c.Values[i].Value
	}
	frame := c.Frame
	if *frame.Ref != c.Ref {
		frame.ID = c.Ref.String()
		if p := c.Vocabulary.For(model.ForCommand); d.KeepBodies && p != nil && !body.Has(p.Name) {
			body.Values[p.Name] = c.named
		}
	}
	since := d.sink.Mark()
	r := resource{each: frame.Item, found: c.Found, wrong: c.wrong, off: c.Off, settings: c.Settings, waiting: c.waiting, unevaluated: c.digest}
	r.mergedDefaults, r.clearName, r.call = c.mergedDefaults, c.clearName, c.call
	d.finish(frame, c.Vocabulary, c.properties, &r)
	if c.Off != "" && !d.lacksOnlyValue(c.Off) { // a sample stands for any value in a command
		d.sink.DropComputedSince(since)
	}
	if body.Bool("sensitive") || r.wrong["sensitive"] {
		d.redactSince(c.Vocabulary, since)
	}
}

// RefuseMissing reports an instance's expressions that refer to missing values, as Add does for a resource.
func (s Stages) RefuseMissing(c *Declaration) {
	if c.Off == "" && len(c.waiting.deciding) == 0 {
		s.d.refuseMissing(c.Found)
	}
}

// Entries returns the resources that were added.
func (s Stages) Entries() *entry.Entries { return &s.d.out }
