package main

import (
	"github.com/settle-cm/settle/cmd/internal/run/picked"
	"github.com/settle-cm/settle/model"
)

// selectResources reduces each manifest to its selected resources, and returns the
// selection with a type in front of every name. A mistake in it refuses all manifests.
func selectResources(all []*loadedManifest, s model.Selection) model.Selection {
	var manifests []*model.Manifest
	var paths []string
	for _, l := range all {
		if l.manifest == nil {
			return s // nothing will run, and it may be the one that knows the name
		}
		manifests, paths = append(manifests, l.manifest), append(paths, l.report.Manifest)
	}
	s, refused := picked.Resolve(s, manifests, paths)
	for _, l := range all {
		if refused != nil {
			l.refuse(refused)
		} else {
			l.manifest = s.Select(l.manifest)
		}
	}
	return s
}
