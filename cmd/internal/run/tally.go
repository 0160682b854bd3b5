package run

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/provision"
)

// Tally holds the counters of the helpers of one manifest.
type Tally struct {
	Manifest string
	store    journal.Store // keeps the counters between runs, unless it has no Dir
	Sites    []string      // of its provisions; none: there is nothing to tell
	Counts   map[string]provision.Counts
	Paused   map[string]bool
}

// readTally reads the counters of earlier runs. An unreadable file counts from zero
// again, which readers of counters expect. m is nil for a manifest that was refused.
func readTally(path string, m *model.Manifest, store journal.Store) *Tally {
	t := &Tally{Manifest: path, store: store, Counts: map[string]provision.Counts{}, Paused: map[string]bool{}}
	if m == nil {
		return t
	}
	if t.Sites = listSites(m); len(t.Sites) == 0 || store.Dir == "" {
		return t
	}
	if json.Unmarshal(store.ReadHelperCounts(), &t.Counts) != nil || t.Counts == nil {
		t.Counts = map[string]provision.Counts{}
	}
	return t
}

// listSites lists the sites of a manifest's provisions.
func listSites(m *model.Manifest) []string {
	sites := map[string]bool{}
	for i := range m.Resources {
		if site, ok := provision.Site(&m.Resources[i]); ok {
			sites[site] = true
		}
	}
	return slices.Sorted(maps.Keys(sites))
}

// Add adds a run to the counters, and saves them. The state must be locked.
func (t *Tally) Add(m *model.Manifest, results []model.Result) error {
	if len(t.Sites) == 0 {
		return nil
	}
	before := maps.Clone(t.Counts)
	t.Paused = provision.Count(t.Counts, m, results)
	if t.store.Dir == "" || maps.Equal(before, t.Counts) {
		return nil
	}
	text, err := json.Marshal(t.Counts)
	if err == nil {
		err = t.store.SaveHelperCounts(text)
	}
	if err != nil {
		return fmt.Errorf("keep the counts of helpers: %w", err)
	}
	return nil
}

// Pause marks every site as paused, for a manifest that was not run because it is paused.
func (t *Tally) Pause() {
	for _, site := range t.Sites {
		t.Paused[site] = true
	}
}

// count adds a run to the counters of the manifest's helpers.
func (j *Request) count(l *scope.Project, results []model.Result) error {
	j.tallies = entry.Put(j.tallies, l, readTallyOf(l))
	return j.tallies[l].Add(l.Manifest, results)
}

// FinishTally returns the counters for a report, also for a run that was refused.
func (j *Request) FinishTally(l *scope.Project) *Tally {
	if counted := j.tallies[l]; counted != nil {
		return counted
	}
	t := readTallyOf(l)
	if l.Refused != nil && errors.As(l.Refused, new(*journal.Pause)) {
		t.Pause()
	}
	return t
}

// readTallyOf reads the counters of earlier runs, which are kept beside the journal.
func readTallyOf(l *scope.Project) *Tally {
	var store journal.Store
	if l.Manifest != nil && l.Report.State.Dir != "" {
		store = journal.Store{Dir: l.Report.State.Dir, Identity: cmp.Or(l.Store.Identity, l.Manifest.Identity)}
	}
	return readTally(l.Report.Manifest, l.Manifest, store)
}

// ListHelperCounts returns the counters for the metrics. A manifest that was given twice is listed once.
func (j *Request) ListHelperCounts(all []*scope.Project) (list []runinfo.HelperCounts) {
	seen := map[string]bool{}
	for _, l := range all {
		t := j.FinishTally(l)
		if seen[t.Manifest] {
			continue
		}
		seen[t.Manifest] = true
		for _, site := range t.Sites {
			c := t.Counts[site]
			list = append(list, runinfo.HelperCounts{
				Manifest: t.Manifest, Site: site, IsPaused: t.Paused[site],
				Seconds: c.Seconds, Asked: c.Asked, Errors: c.Errors, Shutdowns: c.Shutdowns, Provisioned: c.Provisioned, Failures: c.Failures,
			})
		}
	}
	return list
}
