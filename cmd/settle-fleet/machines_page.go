package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/page"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
)

// writePage prints the machines that are shown as an HTML page. all are the
// machines of the fleet: a rollout is counted over them, whatever the selector shows.
func (c *machinesCommand) writePage(ctx context.Context, w io.Writer, conn *bus.Conn, rollouts []*release.Rollout, all, shown []machineStatus) error {
	now := time.Now()
	f := newPage(c.Fleet, c.Selector, shown, now)
	for _, r := range rollouts {
		t := rollout.Count(r, rolloutMachines(all, r.Name), time.Time{}, now)
		f.Rollouts = append(f.Rollouts, describeRollout(conn, r, t))
		if r.State == release.Paused || r.State == release.Halted {
			f.Stopped = append(f.Stopped, fmt.Sprintf("%s@%d %s", r.Name, r.Version, r.State))
		}
	}
	for i := range min(c.Reports, uint(len(f.Rows))) {
		row := &f.Rows[i]
		name, _, _ := strings.Cut(row.Release, "@")
		var err error
		if row.Report, err = readLastReport(ctx, conn, name, row.Machine); err != nil {
			return err
		}
	}
	_, err := w.Write(page.HTML(f))
	return exitWith(exitUnwritten, err)
}

// newPage returns the page of some machines, without its rollouts. The rows of failing
// and silent machines come first: on a page of 10,000 they are what it is opened for.
func newPage(fleet, selector string, shown []machineStatus, now time.Time) *page.Fleet {
	f := &page.Fleet{Name: fleet, Selector: selector, At: now, Machines: len(shown)}
	counts := map[string]int{}
	var well []page.Row
	for i := range shown {
		m := &shown[i]
		if m.Silent {
			f.Silent = append(f.Silent, page.Silent{Machine: m.Machine, Since: m.Told})
		}
		if len(machineFailures(m)) > 0 {
			f.Failed++
		}
		for _, name := range sortedKeys(m.Releases) {
			r := m.Releases[name]
			row := page.Row{
				Machine: m.Machine, Release: r.Name(name), State: r.State, Bad: m.Silent || isFailed(&r), Notes: strings.Join(notesOf(m, name, ""), "; "),
				Behind: m.Behind[name] > 0, Contact: ago(now.Sub(m.Told)), Agent: m.Agent, Labels: ownLabels(m.Labels),
			}
			if m.Silent {
				row.State = "silent" // its last state is no longer known to hold
			}
			counts[row.Release+" "+row.State]++
			if r.Run != nil {
				row.Run = r.Run.ID
			}
			if row.Bad {
				f.Rows = append(f.Rows, row)
			} else {
				well = append(well, row)
			}
		}
	}
	f.Rows = append(f.Rows, well...)
	for _, key := range sortedKeys(counts) {
		release, state, _ := strings.Cut(key, " ")
		f.Counts = append(f.Counts, page.Count{Release: release, State: state, Machines: counts[key]})
	}
	for _, group := range groupFailures(shown) {
		f.Failures = append(f.Failures, page.Failure{Reason: group.Reason, Machines: group.Machines})
	}
	return f
}

// ownLabels lists the labels of a machine's configuration, without its facts.
func ownLabels(labels map[string]string) string {
	var all []string
	for _, key := range sortedKeys(labels) {
		if !strings.HasPrefix(key, "host.") {
			all = append(all, key+"="+labels[key])
		}
	}
	return strings.Join(all, " ")
}
