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

// This file collects what text reports show about roles: the role instances that the manifest declares, and the properties
// passed to them.

// findRole returns the first role instance that declares the resource, or nil if the manifest also declares it directly.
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

// findOutermost returns the outermost role in a chain of instances, or nil. An imported Ansible play counts as part of the
// manifest, and a built-in type as an ordinary resource.
func findOutermost(way []*use) *instance {
	at := slices.IndexFunc(way, func(u *use) bool { return !u.folder.IsPlay })
	if at < 0 || way[at].folder.IsShipped {
		return nil
	}
	return way[at].instance
}

// isAutoPruned reports whether each declaration of the resource is in a role with `auto_prune: true`. Only the outermost
// role counts, so that a role is never removed in part because it contains such a role.
func (r *resource) isAutoPruned() bool {
	return !slices.ContainsFunc(r.ways, func(way []*use) bool {
		in := findOutermost(way)
		return in == nil || !in.folder.AutoPrune
	})
}

// listDefaulted returns the properties that an instance of a script type does not set. It returns nil for other resources.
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

// describeRoles records the properties passed to each role instance, for reports.
func (l *lowering) describeRoles() {
	for _, in := range l.all {
		if in.role != nil {
			in.role.Given = in.listGiven(l.hidesValues(in))
		}
	}
}

// noteSensitiveChecks flags the instance and its ancestors if a health check has `sensitive`. It inspects the raw YAML,
// because loading drops disabled checks.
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

// hidesValues reports whether reports must mask the instance's properties, because it has a sensitive resource or health
// check.
func (l *lowering) hidesValues(in *instance) bool {
	added := l.stages.Entries().Resources
	return in.hasSensitiveCheck || slices.ContainsFunc(in.members, func(r *resource) bool { return added[r.index].Sensitive })
}

// maxValue limits the length of a reported value, because every changed resource of the role carries it. A longer value is
// omitted, not truncated, because the redactor would miss a partial secret.
const maxValue = 2000

// listGiven formats the properties passed to the instance, in manifest order and with secrets masked. It adds the default of
// `user`, because a reviewer has to see which account runs a role's commands.
func (in *instance) listGiven(hidesValues bool) (list []model.Given) {
	names := slices.SortedFunc(maps.Keys(in.given), func(a, b string) int {
		first := in.given[a].pos()
		second := in.given[b].pos()
		return cmp.Or(cmp.Compare(first.Line, second.Line), cmp.Compare(first.Column, second.Column), cmp.Compare(a, b))
	})
	if user, _ := in.scope.PeekOrDefault("user"); user != nil && user != "" && !slices.Contains(names, "user") {
		names = append(names, "user")
	}
	for _, name := range names {
		v, isSecret := in.scope.PeekOrDefault(name)
		_, isSwitch := v.(bool)
		text := secret.HideCredentials(writeFlow(v))
		switch {
		case isSecret, hidesValues, !isSwitch && secret.Mentions(name):
			text = "***"
		case v == nil, len(text) > maxValue:
			text = "…"
		}
		list = append(list, model.Given{Name: name, Value: text})
	}
	return list
}

// writeFlow formats a value on one line. For a map it shows only the keys, because environment maps often contain
// passwords.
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
