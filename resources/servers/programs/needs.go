package programs

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// needsSource is the object kind for `sources` under `needs` in type.yaml.
const needsSource = "source"

// need registers the dependencies under `needs` in type.yaml. A source is a path that also must not be removed.
func (r *resource) need(b *model.Body) {
	r.Needs = slices.Clone(r.Needs)
	for i, o := range r.Needs {
		if o.Kind == needsSource {
			r.Needs[i].Kind = model.ObjectPath
		}
		if o.Kind == needsSource && path.IsAbs(o.Name) && !r.Absent {
			b.Objects.Sources = append(b.Objects.Sources, path.Clean(o.Name))
		}
	}
	r.addNeeds(b)
}

// addNeeds adds r.Needs to b.Objects. It skips relative paths, so that `needs` can refer to a property that may also
// be a URL or a device such as tmpfs.
func (r *resource) addNeeds(b *model.Body) {
	for _, o := range r.Needs {
		switch isPath := o.Kind == model.ObjectPath || o.Kind == model.ObjectProgram && strings.Contains(o.Name, "/"); {
		case isPath && !path.IsAbs(o.Name):
			continue
		case isPath:
			o = model.PathObject(path.Clean(o.Name))
		}
		b.Objects.Needs = append(b.Objects.Needs, o)
		if o.Kind == model.ObjectPath && !r.Absent {
			b.Objects.Uses = append(b.Objects.Uses, o.Name)
		}
	}
	if !b.Off && !r.Absent && slices.ContainsFunc(r.Needs, func(o model.Object) bool { return o.Kind == model.ObjectProgram }) {
		r.needing = append(r.needing, r)
	}
}

// needsDuePath reports whether an earlier resource in the plan changes a path that r needs.
func (r *resource) needsDuePath(ask model.Ask) bool {
	for _, o := range r.Needs {
		if o.Kind == model.ObjectPath && path.IsAbs(o.Name) {
			ask.Planned.State.Distrust(model.PathObject(path.Clean(o.Name)))
		}
	}
	for _, file := range r.ProjectFiles {
		ask.Planned.State.Distrust(model.PathObject(file))
	}
	return ask.Planned.State.Doubt() != ""
}

// findPrograms looks up the executables that the resource needs.
func (r *resource) findPrograms() (found []string, missing []model.Object) {
	for _, o := range r.Needs {
		if o.Kind != model.ObjectProgram || strings.Contains(o.Name, "/") && !path.IsAbs(o.Name) {
			continue
		}
		name, err := proc.LookPath(o.Name, "/", r.searchPath(otherUser(r.RunAs) != ""))
		if err != nil {
			missing = append(missing, o)
		} else {
			found = append(found, name)
		}
	}
	return found, missing
}

// listPrograms implements Usage.Needs. Pruning keeps the returned executables and their packages.
func (k *kind) listPrograms(context.Context, int) (map[model.Object]string, error) {
	users := map[model.Object]string{}
	for _, r := range slices.Backward(k.needing) {
		found, _ := r.findPrograms()
		for _, name := range found {
			users[model.PathObject(name)] = r.id
		}
	}
	return users, nil
}

// refuse converts `@refuse` lines into an error, which includes any objects named by `@waits`.
func (r *resource) refuse(have state) error {
	waiting := model.WaitError{Err: errors.New(r.join(have[saysRefuse]))}
	for _, text := range have[saysWaits] {
		kind, name, _ := strings.Cut(strings.TrimSpace(text), " ")
		switch name = strings.TrimSpace(name); {
		case path.IsAbs(kind):
			kind, name = model.ObjectPath, path.Clean(strings.TrimSpace(text))
		case kind == model.ObjectPath, kind == model.ObjectProgram && path.IsAbs(name):
			kind, name = model.ObjectPath, path.Clean(name)
		}
		waiting.Objects = append(waiting.Objects, model.Object{Kind: kind, Name: name})
	}
	waiting.Refusals = len(have[saysRefuse])
	if len(waiting.Objects) == 0 {
		return waiting.Err
	}
	return waiting
}
