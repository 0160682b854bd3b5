package render

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// projectLabel matches the label that addProjectLabels adds.
var projectLabel = model.Pattern(`,project="(?:[^"\\]|\\.)*"`)

// nameProjects returns the value of the label `project` for each manifest path: the manifest's name, or else its
// absolute path, as for its state. Two projects may both run "settle.yaml", and node_exporter drops equal series.
func nameProjects(reports []model.Report, workDir string) map[string]string {
	projects := map[string]string{}
	for i := range reports {
		switch r := &reports[i]; {
		case r.Name != "":
			projects[r.Manifest] = r.Name
		case projects[r.Manifest] != "": // the report of an unreachable host lacks the name
		case filepath.IsAbs(r.Manifest):
			projects[r.Manifest] = r.Manifest
		default:
			projects[r.Manifest] = filepath.Join(workDir, r.Manifest)
		}
	}
	return projects
}

// addProjectLabels inserts the label `project` after each label `manifest`. It copies the samples, which the caller
// may use for another file.
func addProjectLabels(families []Family, projects map[string]string) []Family {
	for n := range families {
		samples := slices.Clone(families[n].Samples)
		for i, s := range samples {
			if at := slices.IndexFunc(s.Labels, func(l Label) bool { return l.Name == "manifest" }); at >= 0 {
				samples[i].Labels = slices.Insert(slices.Clone(s.Labels), at+1, Label{"project", projects[s.Labels[at].Value]})
			}
		}
		families[n].Samples = samples
	}
	return families
}
