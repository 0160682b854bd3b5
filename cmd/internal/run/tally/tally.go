// Package tally counts what the helpers of a manifest did, over all its runs.
package tally

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
	"github.com/settle-cm/settle/resources/provision"
)

// Tally holds the counters of the helpers of one manifest.
type Tally struct {
	manifest string
	file     string   // keeps the counters between runs; "" keeps none
	sites    []string // of its provisions; none: there is nothing to tell
	counts   map[string]provision.Counts
	paused   map[string]bool
}

// Read reads the counters of earlier runs from a file. An unreadable file counts from zero
// again, which readers of counters expect. m is nil for a manifest that was refused.
func Read(path string, m *model.Manifest, file string) *Tally {
	t := &Tally{manifest: path, file: file, counts: map[string]provision.Counts{}, paused: map[string]bool{}}
	if m == nil {
		return t
	}
	if t.sites = listSites(m); len(t.sites) == 0 || file == "" {
		return t
	}
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &t.counts) != nil || t.counts == nil {
		t.counts = map[string]provision.Counts{}
	}
	return t
}

// listSites lists the sites of a manifest's provisions.
func listSites(m *model.Manifest) []string {
	sites := map[string]bool{}
	for i := range m.Resources {
		if site, ok := provision.Site(m.Resources[i].Spec); ok {
			sites[site] = true
		}
	}
	return slices.Sorted(maps.Keys(sites))
}

// Add adds a run to the counters, and saves them. The state must be locked.
func (t *Tally) Add(m *model.Manifest, results []model.Result) error {
	if len(t.sites) == 0 {
		return nil
	}
	before := maps.Clone(t.counts)
	t.paused = provision.Count(t.counts, m, results)
	if t.file == "" || maps.Equal(before, t.counts) {
		return nil
	}
	text, err := json.Marshal(t.counts)
	if err == nil {
		err = replace.File(t.file, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("keep the counts of helpers: %w", err)
	}
	return nil
}

// Pause marks every site as paused, for a manifest that was not run because it is paused.
func (t *Tally) Pause() {
	for _, site := range t.sites {
		t.paused[site] = true
	}
}

// Families returns the metrics that dashboards of Choria Provisioner use. It is
// empty when no manifest has a provision.
func Families(tallies []*Tally) []render.Family {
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
		if seen[t.manifest] {
			continue
		}
		seen[t.manifest] = true
		for _, site := range t.sites {
			c := t.counts[site]
			labels := []render.Label{{Name: "manifest", Value: t.manifest}, {Name: "site", Value: site}}
			families[0].Samples = append(families[0].Samples,
				render.Sample{Suffix: "_sum", Labels: labels, Value: c.Seconds}, render.Sample{Suffix: "_count", Labels: labels, Value: float64(c.Asked)})
			paused := 0
			if t.paused[site] {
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
