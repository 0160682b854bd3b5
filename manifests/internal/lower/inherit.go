package lower

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// join fills r.instances with the instances that contain the resource.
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

// inherit copies common properties, such as `tags` and `timeout`, from the enclosing instances to the resource.
func (r *resource) inherit() {
	hasMore := func(u *use) bool { return len(u.Values) > len(u.Variables) }
	if r.Type == model.FactType || !slices.ContainsFunc(r.ways, func(way []*use) bool { return slices.ContainsFunc(way, hasMore) }) {
		return
	}
	for _, way := range r.ways {
		r.inheritOwn(way)
		for _, u := range way {
			if r.Listens == nil { // not for handlers: the tag would also select every task that notifies them
				r.addTags(u.Get("tags"))
			}
			if keep := u.Get("keep"); keep != nil && keep.Bool {
				r.Set("keep", *keep)
			}
			if v := u.Get("sensitive"); v != nil && v.Bool && (!r.Vocabulary.IsCommand() || r.Get(r.Vocabulary.For(model.ForCommand).Name) != nil) {
				r.Set("sensitive", *v)
			}
		}
	}
	if p := r.Vocabulary.ByName["undo"]; r.staysWithInstance() && p.Purpose != model.ForVariable { // only needed for rendering the manifest
		r.Set("undo", model.Value{Pos: r.Pos, Text: "false"})
	}
	r.inheritDefaults()
}

// inheritOwn copies `own` from the nearest enclosing instance that sets it, if the resource can be pruned.
func (r *resource) inheritOwn(way []*use) {
	if r.Get("own") != nil || r.Vocabulary.Remove == nil || r.Vocabulary.ByName["own"] != schema.OwnProperty {
		return
	}
	for _, u := range slices.Backward(way) {
		if own := u.Get("own"); own != nil && u.Vocabulary.ByName["own"] == schema.OwnProperty {
			r.Set("own", *own)
			return
		}
	}
}

// inheritDefaults copies settings such as `timeout` to the resource, if it lacks them and every instance chain sets them.
func (r *resource) inheritDefaults() {
	for _, name := range []string{"timeout", "tries", "try_sleep", "ignore_failure", "on_refresh"} {
		lacks := func(way []*use) bool { return findIn(way, name) == nil }
		if r.Get(name) == nil && !slices.ContainsFunc(r.ways, lacks) {
			v := *findIn(r.ways[0], name)
			v.Default = true
			r.Set(name, v)
		}
	}
}

// staysWithInstance reports whether an enclosing instance has `undo: false`.
func (r *resource) staysWithInstance() bool {
	stays := func(u *use) bool {
		v := u.Get("undo")
		return v != nil && !v.Bool && u.Vocabulary.ByName["undo"] == schema.UndoProperty
	}
	return slices.ContainsFunc(r.ways, func(way []*use) bool { return slices.ContainsFunc(way, stays) })
}

// copyGuards copies `onlyif` and `unless` from the enclosing instances to the resource, because a rendered manifest has no
// role instances.
func (r *resource) copyGuards() {
	if r.isShared() || !r.Vocabulary.Has("onlyif") {
		return
	}
	getsFirstGuard := r.Get("onlyif") == nil && r.Get("unless") == nil && areGuarded(r.ways)
	if getsFirstGuard && r.Get("on_refresh") == nil {
		r.Set("on_refresh", model.Value{Pos: r.Pos, Text: "run"}) // a refreshed resource with guards of its own has to write it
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

// findIn returns the named property from the innermost instance that sets it, or nil.
func findIn(way []*use, name string) *model.Value {
	for _, u := range slices.Backward(way) {
		if v := u.Get(name); v != nil {
			return v
		}
	}
	return nil
}

// addTags adds the tags that a resource lacks. tags may be nil.
func (r *resource) addTags(tags *model.Value) {
	if tags == nil {
		return
	}
	var items []model.Value
	if ours := r.Get("tags"); ours != nil {
		items = slices.Clip(ours.Each())
	}
	for _, tag := range tags.Each() {
		if !slices.ContainsFunc(items, func(v model.Value) bool { return v.Text == tag.Text }) {
			items = append(items, tag)
		}
	}
	r.Set("tags", model.Value{Pos: tags.Pos, Shape: model.List, Items: items})
}
