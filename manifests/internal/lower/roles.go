package lower

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// A report for people speaks of the roles that the manifest declares, with the properties that it gives them.

// findRole returns the first role that declares a resource, or nil when the manifest declares it too.
func (r *resource) findRole() *model.RoleInstance {
	if slices.ContainsFunc(r.ways, func(way []*use) bool { return findOutermost(way) == nil }) {
		return nil
	}
	in := findOutermost(r.ways[0])
	if in.role == nil {
		in.role = &model.RoleInstance{ID: in.id}
	}
	return in.role
}

// findOutermost returns the role at the beginning of a way, or nil. An imported play counts as a
// part of the manifest, and a shipped type as an ordinary resource.
func findOutermost(way []*use) *instance {
	at := slices.IndexFunc(way, func(u *use) bool { return !u.folder.IsPlay })
	if at < 0 || way[at].folder.IsShipped {
		return nil
	}
	return way[at].instance
}

// listDefaulted returns the properties that the instance of a program leaves out. It is nil for another resource.
func (r *resource) listDefaulted() (names []string) {
	if r.in == nil || r.in.program != r {
		return nil
	}
	for _, v := range r.in.folder.Variables {
		if _, isGiven := r.in.given[v.Name]; !isGiven {
			names = append(names, v.Name)
		}
	}
	return names
}

// describeRoles gives each role its properties.
func (l *lowering) describeRoles() {
	for _, in := range l.all {
		if in.role != nil {
			in.role.Given = in.listGiven(l.hidesValues(in))
		}
	}
}

// noteSensitiveChecks looks at the checks as they are written, because a load does not keep those that are off.
func (in *instance) noteSensitiveChecks() {
	for _, check := range parse.Pairs(parse.Lookup(in.folder.File.Root, "checks")) {
		flag := parse.Lookup(check, "sensitive")
		if flag == nil || flag.Value == "false" {
			continue
		}
		for outer := in; outer != nil; outer = outer.in {
			outer.hasSensitiveCheck = true
		}
	}
}

// hidesValues reports whether any property of an instance may be meant for something sensitive.
func (l *lowering) hidesValues(in *instance) bool {
	added := l.stages.Entries().Resources
	return in.hasSensitiveCheck || slices.ContainsFunc(in.members, func(r *resource) bool { return added[r.index].Sensitive })
}

// secretName matches the name of a property whose value a row does not show, whether or not its type calls it secret.
var secretName = model.Pattern(`(?i)pass|secret|token|key|credential`)

// maxValue bounds a value, which each changed resource of the role carries. No value is cut, because the
// redactor would not find a part of a secret.
const maxValue = 2000

// listGiven returns the given properties in the order of the manifest.
func (in *instance) listGiven(hidesValues bool) (list []model.Given) {
	names := slices.SortedFunc(maps.Keys(in.given), func(a, b string) int {
		first := in.given[a].pos()
		second := in.given[b].pos()
		return cmp.Or(cmp.Compare(first.Line, second.Line), cmp.Compare(first.Column, second.Column), cmp.Compare(a, b))
	})
	for _, name := range names {
		v, isSecret := in.scope.Peek(name)
		_, isSwitch := v.(bool)
		text := secret.HideCredentials(writeFlow(v))
		switch {
		case isSecret, hidesValues, !isSwitch && secretName().MatchString(name):
			text = "***"
		case v == nil, len(text) > maxValue:
			text = "…"
		}
		list = append(list, model.Given{Name: name, Value: text})
	}
	return list
}

// writeFlow returns a value in one line. Of a map it has only the keys, because people put passwords into an environment.
func writeFlow(v any) string {
	switch v := v.(type) {
	case []any:
		items := make([]string, len(v))
		for i, item := range v {
			items[i] = writeFlow(item)
		}
		return "[" + strings.Join(items, ", ") + "]"
	case value.Map:
		return "{" + strings.Join(v.Keys(), ", ") + "}"
	}
	return show(v)
}
