package manifests

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// An include with a name, as in {web: web/settle.yaml}, opens a namespace: the tasks of its file get "web:" before their names.

// keysOutsideNamespace are the keys of an included file that a namespace cannot have, because they concern an apply or the values
// of the whole manifest.
var keysOutsideNamespace = []string{"resources", "checks", "alerts", "vars_from", "overrides", "overrides_from"}

// isMapOfNamespaces reports whether n has the form {NAME: FILE, …}, and not the keys of an entry.
func isMapOfNamespaces(n *yaml.Node) bool {
	for key := range parse.Pairs(n) {
		if slices.Contains(entryKeys, key.Value) || !value.IsName(key.Value) {
			return false
		}
	}
	return n.Kind == yaml.MappingNode && len(n.Content) > 0
}

// readItem reads one item under `include`. It returns false after reporting a mistake.
func (r includeReader) readItem(item *yaml.Node) (list []inclusion, all bool) {
	all = true
	add := func(namespace string, n *yaml.Node) {
		one, ok := r.readEntry(n)
		if one.namespace, all = namespace, all && ok; ok && one.path.Text != "" {
			list = append(list, one)
		}
	}
	if !isMapOfNamespaces(item) {
		add("", item)
		return list, all
	}
	for name, n := range parse.Pairs(item) {
		add(name.Value, n)
	}
	return list, all
}

// refuseInNamespace reports a part of a file that its namespace cannot have.
func (f *file) refuseInNamespace(sink *entry.Sink, at *yaml.Node, what string) {
	f.Refuse(sink, at, "an include with a name has only tasks, so its file cannot have "+what,
		"move that to a file which is included without a name, as in include: [FILE]")
}

// FindNamespace returns the prefix that the manifest gives to the tasks of the file at an absolute path, such as "web:". It
// returns "" unless exactly one include with a name leads to that file.
func FindNamespace(src Source, path string) (namespace string) {
	src.Inputs = Inputs{Include: src.Include, Follow: src.Follow}
	if src.Follow != nil {
		path = src.Follow(path)
	}
	for _, f := range gather(src, nil, entry.NewSink(src.Path)).all {
		switch own := f.scope.Namespace(); {
		case f.real != path, own == namespace:
		case namespace != "":
			return ""
		default:
			namespace = own
		}
	}
	return namespace
}
