package lower

import (
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/model"
)

// listInstances returns the value of model.Manifest.Instances.
func (l *lowering) listInstances() (list []model.Instance) {
	for _, in := range l.all {
		if in.folder.IsShipped || in.Off != "" || in.isAbsent {
			continue
		}
		listed := model.Instance{Ref: in.Ref, Pos: in.Pos, Dir: in.folder.Dir, Data: in.folder.ReadData()}
		if listed.Data != nil {
			name, _, _ := l.env.Value(in.scope, "name")
			separate, _, _ := l.env.Value(in.scope, folders.Separate)
			listed.DataName, listed.IsSeparate = show(name), show(separate) == "true"
			listed.IsUndecided = in.IsUndecided()
		}
		list = append(list, listed)
	}
	return list
}
