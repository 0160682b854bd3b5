// Package lower replaces the instances of types that are folders by ordinary resources, and
// makes one resource of the declarations of one object that agree. It stands between the two
// stages of package decode, so later stages know no instance.
package lower

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// Options are what Lower needs beside the options of the stages.
type Options struct {
	decode.Options
	Folders []*folders.Folder // each after those that it uses
	// Guards decodes onlyif and unless of an instance. It may be nil.
	Guards func(*model.Body) func(context.Context, model.Ask) (model.Decision, error)
}

// use is one declaration of an instance.
type use struct {
	*decode.Declaration
	id       string
	folder   *folders.Folder
	in       *instance // that declares it; nil for the manifest
	instance *instance // that it declares; nil when it gives way to another declaration
	scope    *eval.Scope
	given    map[string]given
	guard    *guard // nil without onlyif and unless
}

// given is a variable as the declaration of an instance gives it.
type given struct {
	by *use
	decode.Variable
}

func (g given) pos() model.Pos { return g.by.Frame.File.Pos(g.Node) }

// instance is an instance of a type. Its first declaration has the values of all.
type instance struct {
	*use
	uses    []*use
	parts   []part
	local   map[model.Ref]string // the ids of its parts, by their names and aliases inside
	members []*resource          // also those of the instances within it
	program *resource            // nil without one

	isAbsent      bool
	after, before []string
}

// part is an entry of a manifest or of an instance: either a resource or an instance.
type part struct {
	resource *resource
	use      *use
}

// resource is the declaration of an ordinary resource.
type resource struct {
	*decode.Declaration
	in        *instance // nil for the manifest
	isPrivate bool      // its name begins with the id of that instance

	into      *resource   // that it was merged into; nil for none
	last      *resource   // the last one that was merged into it; nil for none
	isDropped bool        // it is off, and gives way to another one of its name
	ways      [][]*use    // for each time that it is declared, the instances that lead there
	instances []*instance // of all ways
	index     int         // in the entries; -1 before it is added
}

// isShared reports whether the resource is declared in several places.
func (r *resource) isShared() bool { return len(r.ways) > 1 }

// lowering is the state of one manifest.
type lowering struct {
	Options
	env    *eval.Env
	sink   *entry.Sink
	stages decode.Stages

	byName    map[string]*folders.Folder
	uses      map[string][]*use    // by type
	instances map[string]*instance // by the ids and aliases of their declarations
	all       []*instance
	resources []*resource       // in the order of the manifest
	renamed   map[string]string // the ids of merged declarations, with that of their resource
}

// Lower is decode.Decode for a manifest that has instances, or resources in several files.
func Lower(sections []decode.Section, env *eval.Env, opts Options, sink *entry.Sink) entry.Entries {
	l := &lowering{
		Options: opts, env: env, sink: sink, stages: decode.NewStages(sections, env, opts.Options, sink),
		byName: map[string]*folders.Folder{}, uses: map[string][]*use{}, instances: map[string]*instance{}, renamed: map[string]string{},
	}
	for _, f := range opts.Folders {
		l.byName[f.Name] = f
	}
	var parts []part
	for _, s := range sections {
		l.stages.Read(s, func(c *decode.Declaration) { parts = append(parts, l.declare(c, nil)) })
	}
	for _, f := range slices.Backward(opts.Folders) { // all declarations of a type are known before its first instance is opened
		for _, in := range l.instantiate(l.uses[f.Name]) {
			l.open(in)
		}
	}
	l.collect(parts, make([]*use, 0, len(opts.Folders)))
	l.merge()
	l.add()
	l.link()
	return *l.stages.Entries()
}

// declare notes a declaration of the manifest, or of an instance.
func (l *lowering) declare(c *decode.Declaration, in *instance) part {
	folder := l.byName[c.Type]
	if in != nil && in.folder.IsShipped {
		c.Base.Dir, c.Pos = "/", in.Pos
	}
	if folder == nil {
		r := &resource{Declaration: c, in: in, index: -1}
		if in != nil {
			r.isPrivate = in.name(c, nameObject(c))
		}
		return part{resource: r}
	}
	if in != nil {
		isPublic := folder.IsObject && (len(folder.Identity) == 0 || slices.Contains(folder.Identity, "name"))
		public := ""
		if isPublic {
			public = c.Name
		}
		in.name(c, public)
	}
	u := &use{Declaration: c, id: c.Ref.String(), folder: folder, in: in}
	l.uses[c.Type] = append(l.uses[c.Type], u)
	return part{use: u}
}

// open reads the resources of an instance.
func (l *lowering) open(in *instance) {
	since := l.sink.Mark()
	l.check(in)
	f := in.folder
	in.local = map[model.Ref]string{*in.Frame.Ref: in.id}
	section := decode.Section{Section: f.Section, Dir: f.Dir, Scope: in.scope, Off: in.Off, Settings: in.Settings, Waits: in.ListWaits()}
	l.stages.Read(section, func(c *decode.Declaration) { in.parts = append(in.parts, l.declare(c, in)) })
	for _, p := range in.parts {
		in.localize(p.declaration())
	}
	in.after, in.before = l.evaluateAll(in, "after", f.After, nil), l.evaluateAll(in, "before", f.Before, nil)
	if f.Runner != nil {
		in.program = &resource{Declaration: in.AsResource(f.Runner), in: in, index: -1}
		if in.isAbsent {
			in.parts = slices.Insert(in.parts, 0, part{resource: in.program})
		} else {
			in.parts = append(in.parts, part{resource: in.program})
		}
	}
	l.blame(since, in)
}

func (p part) declaration() *decode.Declaration {
	if p.use != nil {
		return p.use.Declaration
	}
	return p.resource.Declaration
}

// collect lists the resources among parts in order. way has the instances that lead to the parts.
func (l *lowering) collect(parts []part, way []*use) {
	kept := slices.Clip(slices.Clone(way))
	for _, p := range parts {
		switch r := p.resource; {
		case r != nil:
			if len(r.ways) == 0 {
				l.resources = append(l.resources, r)
			}
			r.ways = append(r.ways, kept)
		case p.use.instance != nil && l.sink.Spend(p.use.Pos, budget.Steps, len(p.use.instance.parts)):
			l.collect(p.use.instance.parts, append(way, p.use))
		}
	}
}

// add has the types decode the resources, and adds them to the entries.
func (l *lowering) add() {
	out := l.stages.Entries()
	out.Resources = slices.Grow(out.Resources, len(l.resources))
	for _, r := range l.resources {
		if l.sink.Count() > entry.MaxProblems || l.sink.Budget.IsExhausted() {
			return
		}
		since, index := l.sink.Mark(), len(out.Resources)
		r.join()
		if r.inherit(); l.KeepBodies {
			r.copyGuards()
		}
		if r.in != nil && r.in.program == r {
			l.prepareProgram(r.in)
		}
		l.stages.Add(r.Declaration)
		l.blame(since, r.in)
		if len(out.Resources) == index {
			continue
		}
		r.index = index
		added := &out.Resources[index]
		for _, in := range r.instances {
			added.Instances, in.members = append(added.Instances, in.id), append(in.members, r)
		}
		added.Spec = guardAll(added, r.ways)
	}
}

// join lists the instances that a resource is part of.
func (r *resource) join() {
	var known map[*instance]bool
	for _, way := range r.ways {
		for _, u := range way {
			if !known[u.instance] {
				r.instances = append(r.instances, u.instance)
			}
			if r.isShared() {
				known = entry.Put(known, u.instance, true)
			}
		}
	}
}

// inherit gives a resource the properties of its instances.
func (r *resource) inherit() {
	if len(r.instances) == 0 || r.Type == model.FactType {
		return
	}
	for _, way := range r.ways {
		for _, u := range way {
			r.addTags(u.Get("tags"))
			if keep := u.Get("keep"); keep != nil && keep.Bool {
				r.Set("keep", *keep)
			}
			if v := u.Get("sensitive"); v != nil && v.Bool && (!r.Vocabulary.IsCommand() || r.Get(r.Vocabulary.For(model.ForCommand).Name) != nil) {
				r.Set("sensitive", *v)
			}
		}
	}
	for _, name := range []string{"timeout", "tries", "try_sleep", "ignore_failure", "on_refresh"} {
		lacks := func(way []*use) bool { return findIn(way, name) == nil }
		if r.Get(name) == nil && !slices.ContainsFunc(r.ways, lacks) {
			v := *findIn(r.ways[0], name)
			v.Default = true
			r.Set(name, v)
		}
	}
}

// copyGuards gives a resource the guards of its instances, because a rendered manifest has none of them.
func (r *resource) copyGuards() {
	if r.isShared() || !r.Vocabulary.Has("onlyif") {
		return
	}
	for _, u := range r.ways[0] {
		for _, name := range []string{"onlyif", "unless"} {
			all := model.Value{Pos: r.Pos, Shape: model.List}
			for _, v := range []*model.Value{u.Get(name), r.Get(name)} {
				if v != nil {
					all.Items = append(all.Items, v.Each()...)
				}
			}
			if u.Get(name) != nil {
				r.Set(name, all)
			}
		}
	}
}

// findIn returns a property of the innermost instance that has it, nil for none.
func findIn(way []*use, name string) *model.Value {
	for _, u := range slices.Backward(way) {
		if v := u.Get(name); v != nil {
			return v
		}
	}
	return nil
}
