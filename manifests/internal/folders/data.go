package folders

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Separate is the property with which an instance of a role with `data` says that it is no rename.
const Separate = "separate"

// ReadData returns the key `data`, or nil. Its texts are not evaluated, because they also apply to instances that have
// left the manifest.
func (f *Folder) ReadData() *model.RoleData {
	n := parse.Lookup(f.File.Root, "data")
	if n == nil || parse.IsNull(n) {
		return nil
	}
	return &model.RoleData{Exists: readText(n, "exists"), Rename: readText(n, "rename")}
}

// checkData rejects an incomplete key `data`. It needs the type's variables.
func (r reader) checkData() {
	data, n := r.folder.ReadData(), parse.Lookup(r.folder.File.Root, "data")
	switch {
	case data == nil:
	case data.Exists == "" || data.Rename == "" || len(parse.Flatten(n)) != 4:
		r.refuse("data", n, "want the keys exists and rename", "write {exists: SCRIPT, rename: COMMAND}")
	case !slices.ContainsFunc(r.folder.Variables, func(v Variable) bool { return v.Name == Separate }):
		r.refuse("data", n, "a type with data needs the property separate", "add separate: {type: bool} under vars")
	}
}

// readText returns the scalar under key in the map n, or "".
func readText(n *yaml.Node, key string) string {
	if under := parse.Lookup(n, key); under != nil && !parse.IsNull(under) {
		return under.Value
	}
	return ""
}
