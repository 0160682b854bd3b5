package model

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model/fileset"
)

// WritesFiles reports whether r is a resource such as `file`, `line` or `git`. A directory without `source` is not, and
// neither is a package or a command.
func (r *Resource) WritesFiles() bool {
	if r.IsDirectory() {
		return len(r.Spec.About().Files.Sources) > 0
	}
	isWritten := func(c Claim) bool { return c.Kind == ObjectPath && c.Relation != ClaimNeeds }
	return r.Type == "file" || r.Exec == nil && slices.ContainsFunc(r.Objects.Claims, isWritten)
}

// IndexOutputs returns the declared outputs of m: the paths under `generates` and `creates`, and the paths whose whole content
// a resource manages.
func (m *Manifest) IndexOutputs() *fileset.Outputs {
	outputs := &fileset.Outputs{}
	for n := range m.Resources {
		r := &m.Resources[n]
		if r.IsDisabled() {
			continue
		}
		outputs.Add(r.Generates())
		for _, name := range r.ListCreates() {
			if path.Base(name) == ".git" && path.Dir(name) != m.Dir { // as for git clone
				name = path.Dir(name)
			}
			outputs.AddPath(name)
		}
		for _, claim := range r.Objects.Claims {
			if ownsContent(claim) && r.WritesFiles() {
				outputs.AddPath(claim.Name)
			}
		}
	}
	return outputs
}

// ownsContent reports whether c is for the whole content of a path, and not only for its mode or for one of its lines.
func ownsContent(c Claim) bool {
	isContent := c.Part == Whole || c.Part == PartContent
	return c.Kind == ObjectPath && c.Relation == ClaimOwns && isContent
}
