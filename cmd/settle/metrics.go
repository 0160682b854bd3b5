package main

import (
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run"
)

// listFamilies returns the Prometheus metrics that Choria Provisioner dashboards use, or nil if no manifest has a
// `provision` resource.
func listFamilies(tallies []*run.Tally) []render.Family {
	const name = "choria_provisioner_"
	families := []render.Family{
		{Name: name + "helper_time", Type: "summary", Help: "How long helpers ran, in seconds."},
		{Name: name + "helper_errors", Type: "counter", Help: "How many times a helper gave no answer that could be used."},
		{Name: name + "helper_shutdown_requests", Type: "counter", Help: "How many times a helper asked to shut a server down."},
		{Name: name + "provisioned", Type: "counter", Help: "How many times a server was provisioned."},
		{Name: name + "provision_errors", Type: "counter", Help: "How many times a server could not be provisioned, or was deferred."},
		{Name: name + "paused", Type: "gauge", Help: "Whether provisioning is paused."},
	}
	seen := map[string]bool{}
	for _, t := range tallies {
		if seen[t.Manifest] {
			continue
		}
		seen[t.Manifest] = true
		for _, site := range t.Sites {
			c := t.Counts[site]
			labels := []render.Label{{Name: "manifest", Value: t.Manifest}, {Name: "site", Value: site}}
			families[0].Samples = append(families[0].Samples,
				render.Sample{Suffix: "_sum", Labels: labels, Value: c.Seconds}, render.Sample{Suffix: "_count", Labels: labels, Value: float64(c.Asked)})
			paused := 0
			if t.Paused[site] {
				paused = 1
			}
			for n, value := range []int{c.Errors, c.Shutdowns, c.Provisioned, c.Failures, paused} {
				families[n+1].Samples = append(families[n+1].Samples, render.Sample{Labels: labels, Value: float64(value)})
			}
		}
	}
	if len(families[0].Samples) == 0 {
		return nil
	}
	return families
}
