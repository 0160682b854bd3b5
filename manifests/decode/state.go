package decode

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// Options are what Decode knows of the manifest around the resources.
type Options struct {
	Types       schema.Types
	CleanEnv    bool
	Secrets     []string // names of secrets
	KeepBodies  bool     // for rendering
	ListsPlaces bool     // asks for Entries.Places

	DecodeFact func(*model.Body) model.Spec // may be nil
}

// decoder collects the entries of a manifest.
type decoder struct {
	Options
	env      *eval.Env
	sink     *entry.Sink
	out      entry.Entries
	applied  map[string][]string // the resources that a reference to an applied file stands for
	unrolled int                 // resources made by for_each
	serial   int                 // of the last Declaration
	// body serves one resource after the other. A new one for each, with its map,
	// would take a third of the time of loading.
	body model.Body

	digests digests.Builder

	unknown map[[2]string]schema.Unknown // by type and property: for_each and aliases repeat a mistake

	taken     map[model.Ref]bool  // names and aliases that a resource which is off cannot have
	facts     map[*yaml.Node]bool // the keys of the facts that are decoded: a file may be included both on and off
	checks    map[string]int      // indexes of out.Checks, by id
	ofTasks   schema.Types        // see selectTypes
	namesOnly bool                // the decoder only fills taken

	// hold takes the resource in body when its properties are read. Without it, its type decodes it at once.
	hold func(eval.Frame, outline.Item, resource)
	skip func(outline.Item) bool // may be nil
}

// file is one file while its resources are decoded.
type file struct {
	*parse.File
	base     model.Base
	scope    *eval.Scope
	defaults map[string]*defaults // by type
	off      string
	isAbsent bool
	settings []string      // as in model.Resource, of the includes and of the present entry
	waits    []string      // as in Section
	after    []model.Value // as in eval.Found, of the for_each of the present entry

	hasHandlers bool // see Section.HasHandlers
}

// resource is one resource while it is decoded.
type resource struct {
	name  eval.Name
	each  *eval.Item      // the item of for_each that it is made for; nil for none
	found eval.Found      // values in its name and its properties
	wrong map[string]bool // properties that could not be read, with "" for an unknown one
	off   string          // why the include of its file is off, and once its conditions are evaluated why it is
	with  *yaml.Node      // the values for its Jinja template; nil for none

	variables []Variable   // of an instance
	settings  []string     // as in model.Resource
	digest    model.Digest // of its properties
	task      task
	waiting
}

// waiting says how a resource depends on facts that were not read.
type waiting struct {
	deciding  []string        // ids of the facts that decide whether the resource exists
	isUnnamed bool            // its name has an expression in the place of a value
	excused   map[string]bool // properties whose problems may follow from an unknown value
}

// Variable is a property of an instance, as it is written.
type Variable struct {
	Name string
	Node *yaml.Node

	IsDefault bool // the defaults of the manifest give it
}

// defaults are values for the properties of many resources. Nil means no defaults.
type defaults struct {
	values map[string]model.Value
	uses   map[string][]model.ValueUse // values that were put into them, by property
	later  map[string]later            // defaults whose value differs from resource to resource
}

// later is a default with ${self.…} or ${each.…} in it, or a template, which may
// have them. It is read again for every resource.
type later struct {
	p          *model.Property
	key, under *yaml.Node
}

// addUnread notes a resource that exists but cannot be read.
func (d *decoder) addUnread(ref model.Ref) { d.out.Unread = entry.Put(d.out.Unread, ref, true) }

// refuse records a problem. uses are named in its message where they caused it.
func (d *decoder) refuse(s entry.Subject, pos model.Pos, uses []model.ValueUse, message, suggestion string) {
	d.sink.RefuseValue(s.Problem(pos, message, suggestion), uses)
}

// refuseMissing reports the expressions of a resource that lead to nothing.
func (d *decoder) refuseMissing(found eval.Found) {
	for _, p := range found.Missing {
		if !eval.IsUnreadFact(p) {
			d.sink.RefuseValue(p, found.Uses)
		}
	}
}

// refuseProperty reports a property that the type lacks.
func (d *decoder) refuseProperty(frame eval.Frame, v *schema.Vocabulary, key *yaml.Node) {
	if d.sink.SkipProblem(frame.File.Pos(key)) {
		return
	}
	u, ok := d.unknown[[2]string{v.Name, key.Value}]
	if !ok {
		u = v.UnknownProperty(key.Value)
		d.unknown = entry.Put(d.unknown, [2]string{v.Name, key.Value}, u)
	}
	d.refuse(frame.In(key.Value).Subject, frame.File.Pos(key), nil, u.Message, u.Suggestion)
}
