package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// machineStatus is a machine's status and when the broker got it.
type machineStatus struct {
	status.Status
	Told   time.Time `json:"told"` // the broker's time
	Silent bool      `json:"silent"`
}

// machinesCommand reads the status of every machine by one request of the operator. No
// machine is asked, so it also shows those that are off.
type machinesCommand struct {
	Selector string `arg:"" optional:"" help:"${selector}"`
	fleetFlags
	Drift   bool   `help:"Only machines where a run changed something although the release was the same."`
	Failed  bool   `help:"Only machines where a release failed, is blocked or was refused."`
	Silent  bool   `help:"Only machines that have not reported for two intervals."`
	On      string `placeholder:"NAME@VERSION" help:"Only machines whose current release is this one."`
	Reports uint   `default:"200" placeholder:"N" help:"With -o html: how many machines have their last report in the page, failing ones first. Default: 200."`
	Output  string `short:"o" enum:"text,json,metrics,html" default:"text" placeholder:"FORMAT" help:"text, json, metrics or html (a self-contained page)."`
}

// Validate refuses a selector or a release that could match nothing. kong calls it.
func (c *machinesCommand) Validate() error {
	if _, err := release.ParseSelector(c.Selector); err != nil {
		return err
	}
	if c.On != "" {
		if _, _, err := parseRelease(c.On); err != nil {
			return fmt.Errorf("--on: %w", err)
		}
	}
	return c.fleetFlags.Validate()
}

// runOver names forged statuses on standard error and leaves them out of every format.
func (c *machinesCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	selector, err := release.ParseSelector(c.Selector)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	all, forged, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	if err := needMatch(c.Selector, all); err != nil {
		return err
	}
	for _, name := range forged {
		a.log.Warn("a status that is not the machine's own was dropped", "machine", name)
	}
	shown := slices.DeleteFunc(slices.Clone(all), func(m machineStatus) bool { return !selector.Matches(m.Machine, m.Labels) || !c.keeps(&m) })
	switch c.Output {
	case "json":
		return printJSON(a.out, map[string]any{"machines": append([]machineStatus{}, shown...), "failures": groupFailures(shown)})
	case "metrics":
		return writeMetrics(a.out, c.Fleet, shown)
	case "html":
		return c.writePage(ctx, a.out, conn, all, shown)
	}
	return writeMachines(a.out, shown)
}

// needMatch returns an error when a selector chooses no known machine or names an unknown one, with
// the closest name. The empty selector stands for all machines, also while the fleet has no machines.
func needMatch(text string, known []machineStatus) error {
	selector, err := release.ParseSelector(text)
	if err != nil || text == "" {
		return exitWith(exitUsage, err)
	}
	names, matches := make([]string, len(known)), false
	for i := range known {
		matches = matches || selector.Matches(known[i].Machine, known[i].Labels)
		names[i] = known[i].Machine
	}
	if matches {
		unknown := slices.DeleteFunc(selector.Names(), func(name string) bool { return slices.Contains(names, name) })
		if len(unknown) == 0 {
			return nil
		}
		text = unknown[0]
	}
	hint := "settle-fleet machines lists them"
	if near := spelling.Suggest(text, names); near != "" {
		hint = "did you mean " + near + "?"
	}
	return exitWith(exitUsage, fmt.Errorf("no machine matches %q: %s", text, hint))
}

// warnOfUsedVersion names a machine that has another bundle under the version of a release, or a
// newer version. It only warns, because a machine that lies must not block a release.
func warnOfUsedVersion(a *app, r *release.Release, machines []machineStatus) {
	for _, m := range machines {
		if has := m.Releases[r.Name]; has.Version > r.Version || has.Version == r.Version && has.Digest != r.Digest {
			a.log.Warn("machines that have used this version or a newer one keep what they have: publish again with a higher --version", "machine", m.Machine, "has", has.Name(r.Name))
			return
		}
	}
}

// keeps reports whether the flags ask for a machine.
func (c *machinesCommand) keeps(m *machineStatus) bool {
	if c.Silent && !m.Silent {
		return false
	}
	if !c.Drift && !c.Failed && c.On == "" {
		return true
	}
	for name, r := range m.Releases {
		if (!c.Drift || r.Drift != nil) && (!c.Failed || isFailed(&r)) && (c.On == "" || r.Name(name) == c.On) {
			return true
		}
	}
	return false
}

// readMachineStatuses returns the status of every machine, sorted by name. A
// status that was forged, or speaks for another machine, is only named.
func readMachineStatuses(ctx context.Context, conn *bus.Conn) (all []machineStatus, forged []string, err error) {
	messages, err := conn.Statuses(ctx)
	if err != nil {
		return nil, nil, exitWith(exitUnreadable, err)
	}
	prefix := conn.StatusSubject("")
	now := time.Now()
	decoded := decodeStatuses(messages)
	all = decoded[:0]
	for i, m := range decoded {
		name := strings.TrimPrefix(messages[i].Subject, prefix)
		if messages[i].Forged() || m.Machine != name || m.Schema != status.Schema {
			forged = append(forged, name)
			continue
		}
		m.Told = messages[i].Time
		m.Silent = status.Silent(m.Interval, m.Told, now)
		all = append(all, m)
	}
	// slices.SortFunc would compile a sort for this type alone: 8 KB, and the program has a limit.
	sort.Slice(all, func(i, j int) bool { return all[i].Machine < all[j].Machine })
	return all, forged, nil
}

// decodeStatuses returns the status in each message, the zero value for a malformed one. It
// uses all processors, because a fleet may have 10,000 machines.
func decodeStatuses(messages []bus.Message) []machineStatus {
	decoded, workers := make([]machineStatus, len(messages)), runtime.GOMAXPROCS(0)
	var wait sync.WaitGroup
	for first := range workers {
		wait.Go(func() {
			for i := first; i < len(messages); i += workers {
				if told.Unmarshal(messages[i].Data, &decoded[i].Status) != nil {
					decoded[i] = machineStatus{}
				}
			}
		})
	}
	wait.Wait()
	return decoded
}

// writeMachines prints a line for each release of each machine, then the sum, and the
// causes of failures last: on a terminal the end is what stays in sight.
func writeMachines(w io.Writer, machines []machineStatus) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	silent := 0
	for _, m := range machines {
		seen := ""
		if m.Silent {
			silent++
			seen = "silent since " + m.Told.UTC().Format("2006-01-02 15:04:05")
		}
		for _, name := range sortedKeys(m.Releases) {
			r := m.Releases[name]
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", m.Machine, r.Name(name), r.State, strings.Join(notesOf(&m, name, seen), "; "))
		}
	}
	fmt.Fprintf(table, "%s, %d silent\n", model.CountNoun(len(machines), "machine"), silent)
	if err := table.Flush(); err != nil {
		return exitWith(exitUnwritten, err)
	}
	for _, group := range groupFailures(machines) {
		if _, err := fmt.Fprintf(w, "%s: %s\n", machineCount(group.Machines), group.Reason); err != nil {
			return exitWith(exitUnwritten, err)
		}
	}
	return nil
}

// notesOf returns the notes on a release of one machine, for the operator.
func notesOf(m *machineStatus, name, seen string) []string {
	var notes []string
	if seen != "" {
		notes = append(notes, seen)
	}
	if m.Other != "" {
		notes = append(notes, "two machines tell under this name")
	}
	if m.Unsent > 0 {
		notes = append(notes, model.CountNoun(m.Unsent, "report")+" not sent yet")
	}
	for _, note := range m.Notes {
		if text, about := strings.CutPrefix(note, name+": "); about {
			notes = append(notes, text)
		}
	}
	r := m.Releases[name]
	r.Signer = ""
	return append(notes, explain(&r)...)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// writeMetrics prints counts for a monitoring system. No label is a machine's
// name: their number would grow with the fleet.
func writeMetrics(w io.Writer, fleet string, machines []machineStatus) error {
	silent, drift := 0, 0
	states := map[string]int{}
	for _, m := range machines {
		if m.Silent {
			silent++
		}
		for name, r := range m.Releases {
			states[fmt.Sprintf("release=%q,version=\"%d\",state=%q", name, r.Version, r.State)]++
			if r.Drift != nil {
				drift++
			}
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "# TYPE settle_fleet_machines gauge\nsettle_fleet_machines{fleet=%q} %d\n", fleet, len(machines))
	fmt.Fprintf(&b, "# TYPE settle_fleet_silent_machines gauge\nsettle_fleet_silent_machines{fleet=%q} %d\n", fleet, silent)
	fmt.Fprintf(&b, "# TYPE settle_fleet_drifted_releases gauge\nsettle_fleet_drifted_releases{fleet=%q} %d\n", fleet, drift)
	fmt.Fprint(&b, "# TYPE settle_fleet_releases gauge\n")
	for _, key := range sortedKeys(states) {
		fmt.Fprintf(&b, "settle_fleet_releases{fleet=%q,%s} %d\n", fleet, key, states[key])
	}
	_, err := io.WriteString(w, b.String())
	return exitWith(exitUnwritten, err)
}
