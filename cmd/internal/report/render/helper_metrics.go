package render

import "github.com/settle-cm/settle/cmd/internal/runinfo"

// HelperFamilies returns the Prometheus metrics that Choria Provisioner dashboards use, or nil if no manifest has a
// `provision` resource.
func HelperFamilies(counts []runinfo.HelperCounts) []Family {
	if len(counts) == 0 {
		return nil
	}
	const name = "choria_provisioner_"
	families := []Family{
		{Name: name + "helper_time", Type: "summary", Help: "How long helpers ran, in seconds."},
		{Name: name + "helper_errors", Type: "counter", Help: "How many times a helper gave no answer that could be used."},
		{Name: name + "helper_shutdown_requests", Type: "counter", Help: "How many times a helper asked to shut a server down."},
		{Name: name + "provisioned", Type: "counter", Help: "How many times a server was provisioned."},
		{Name: name + "provision_errors", Type: "counter", Help: "How many times a server could not be provisioned, or was deferred."},
		{Name: name + "paused", Type: "gauge", Help: "Whether provisioning is paused."},
	}
	for _, c := range counts {
		labels := []Label{{"manifest", c.Manifest}, {"site", c.Site}}
		if c.Host != "" {
			labels = append(labels, Label{"host", c.Host})
		}
		families[0].Samples = append(families[0].Samples,
			Sample{Suffix: "_sum", Labels: labels, Value: c.Seconds}, Sample{Suffix: "_count", Labels: labels, Value: float64(c.Asked)})
		paused := 0
		if c.IsPaused {
			paused = 1
		}
		for n, value := range []int{c.Errors, c.Shutdowns, c.Provisioned, c.Failures, paused} {
			families[n+1].Samples = append(families[n+1].Samples, Sample{Labels: labels, Value: float64(value)})
		}
	}
	return families
}
