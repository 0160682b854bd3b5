package render

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// listAlerts returns the warnings marked IsAlert, which are printed even with --quiet.
func listAlerts(r *model.Report, o Options) (texts []string) {
	for _, w := range allWarnings(r) {
		if w.IsAlert && !o.Printed[w.String()] {
			texts = append(texts, WarningText(w, o))
		}
	}
	return texts
}

// gaugeFamilies collects the Prometheus gauges that resources report, by gauge name.
type gaugeFamilies map[string][]Sample

func (g gaugeFamilies) add(r *model.Report, labels []Label) {
	for i := range r.Resources {
		o := &r.Resources[i]
		for name, value := range o.Gauges {
			g[name] = append(g[name], Sample{Labels: append(slices.Clip(labels), Label{"resource", o.ID}), Value: value})
		}
	}
}

func (g gaugeFamilies) list() (families []Family) {
	for _, name := range slices.Sorted(maps.Keys(g)) {
		families = append(families, Family{
			Name: "settle_resource_" + name, Type: "gauge", Help: "A value that the type of a resource has read in the last run.", Samples: g[name],
		})
	}
	return families
}
