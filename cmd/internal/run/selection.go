package run

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// SelectResources reduces each manifest to its selected resources, and returns the selection with a type in
// front of every name. A name or a tag that is in no manifest, and a name that several resources have, refuse all manifests.
func SelectResources(all []*scope.Project, s model.Selection) model.Selection {
	var manifests []*model.Manifest
	var paths []string
	for _, l := range all {
		if l.Manifest == nil {
			return s // nothing will run, and it may be the one that knows the name
		}
		manifests, paths = append(manifests, l.Manifest), append(paths, l.Report.Manifest)
	}
	s, ambiguous := s.AddTypes(manifests)
	unknown, tags := s.FindUnknown(manifests)
	refused := refuseRefs("--only", ambiguous, unknown, manifests, paths)
	if refused == nil && len(tags) > 0 {
		_, known := listNames(manifests)
		refused = exit.Refuse(exit.Usage, "no resource in %s has the tag %q%s",
			strings.Join(paths, ", "), tags[0], suggestName(tags[0], known, "settle list shows tags"))
	}
	refused = cmp.Or(refused, refuseWithoutValue(manifests, s.Only))
	for _, l := range all {
		if refused != nil {
			l.Refuse(refused)
		} else {
			l.Manifest = s.Select(l.Manifest)
		}
	}
	return s
}

// refuseRefs refuses references of a flag that several resources have, or none of the
// manifests. It returns nil when there are no such references.
func refuseRefs(flag string, ambiguous, unknown []string, manifests []*model.Manifest, paths []string) *exit.Refusal {
	switch {
	case len(ambiguous) > 0:
		return exit.Refuse(exit.Usage, "%s: several resources have this name: %s: name one with its type", flag, strings.Join(ambiguous, ", "))
	case len(unknown) > 0:
		for _, m := range manifests {
			name := strings.TrimPrefix(unknown[0], "exec#")
			if id := declaredfacts.FindUnnamed(m, "exec#"+name); id != "" && !strings.Contains(name, "#") { // # marks another type
				return exit.Refuse(exit.Usage, "%s: no resource %s in %s: a value in the name of %s is missing", flag, unknown[0], m.Path, id)
			}
		}
		ids, _ := listNames(manifests)
		return exit.Refuse(exit.Usage, "%s: no resource %s in %s%s", flag, unknown[0], strings.Join(paths, ", "), suggestName(unknown[0], inFormOf(unknown[0], ids), "settle list names them"))
	}
	return nil
}

// inFormOf returns ids without their types when ref has none, for a suggestion in the
// form that was given.
func inFormOf(ref string, ids []string) []string {
	if strings.Contains(ref, "#") {
		return ids
	}
	names := make([]string, len(ids))
	for i, id := range ids {
		_, names[i], _ = strings.Cut(id, "#")
	}
	return names
}

// listNames returns the names that resources can be selected by: ids and tags.
func listNames(manifests []*model.Manifest) (ids, tags []string) {
	for _, m := range manifests {
		for i := range m.Resources {
			r := &m.Resources[i]
			ids, tags = append(append(ids, r.ID()), r.Origin.Instances...), append(tags, r.Tags...)
			if r.Alias != "" {
				ids = append(ids, r.AliasID())
			}
		}
	}
	return ids, tags
}

// suggestName returns the end of a message about an unknown name: the closest known
// name, or else where to find the names.
func suggestName(word string, known []string, otherwise string) string {
	if meant := spelling.Suggest(word, known); meant != "" {
		return fmt.Sprintf("; did you mean %q?", meant)
	}
	return ": " + otherwise
}

// CheckSelection refuses names of --only, --tags and --refresh that a manifest does not have.
func (j *Request) CheckSelection(m *model.Manifest) *exit.Refusal {
	all := []*scope.Project{scope.NewProject(model.Report{Manifest: m.Path}, &project.Loaded{Whole: m})}
	SelectResources(all, j.Selection)
	resolveRefreshes(all, j.Refresh)
	return all[0].Refused
}
