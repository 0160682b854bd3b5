package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
	"github.com/settle-cm/settle/model/spelling"
)

// machineStatus is a machine's status and when the broker got it.
type machineStatus struct {
	status.Status
	Told   time.Time `json:"told"` // the broker's time
	Silent bool      `json:"silent"`
	Absent bool      `json:"absent,omitempty"` // it is silent because it has missed a roll call

	Behind map[string]int64 `json:"behind,omitempty"` // by release name: the newer version that is out
}

// machinesCommand reads the status of every machine by one request of the operator, so it
// also shows those that are off. It asks only machines that lag behind a rollout.
type machinesCommand struct {
	Selector string `arg:"" optional:"" help:"${selector}"`
	fleetFlags
	Drift   bool   `help:"Only machines where a run changed something although the release was the same."`
	Failed  bool   `help:"Only machines where a release failed, is blocked or was refused."`
	Silent  bool   `help:"Only machines whose agent was stopped, or has not reported for two intervals."`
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
		a.log.Warn("ignoring a status that is damaged or was not sent by its machine", "machine", name)
	}
	shown := slices.DeleteFunc(slices.Clone(all), func(m machineStatus) bool { return !selector.Matches(m.Machine, m.Labels) })
	rollouts, err := markBehind(ctx, conn, shown)
	if err != nil {
		return err
	}
	markAbsent(ctx, conn, c.Selector, shown)
	shown = slices.DeleteFunc(shown, func(m machineStatus) bool { return !c.keeps(&m) })
	switch c.Output {
	case "json":
		return printJSON(a.out, map[string]any{"machines": append([]machineStatus{}, shown...), "failures": groupFailures(shown)})
	case "metrics":
		return writeMetrics(a.out, c.Fleet, shown)
	case "html":
		return c.writePage(ctx, a.out, conn, rollouts, all, shown)
	}
	return writeMachines(a.out, shown, isTerminal(a.out), time.Now())
}

// markBehind notes the machines that lack a version which is meant for them, or whose rollout is
// done. It returns the rollouts of the machines' release names.
func markBehind(ctx context.Context, conn *bus.Conn, machines []machineStatus) ([]*release.Rollout, error) {
	names := map[string]status.Release{}
	for i := range machines {
		maps.Copy(names, machines[i].Releases)
	}
	rollouts, err := readRollouts(ctx, conn, sortedKeys(names))
	if e, ok := errors.AsType[*exit](err); ok && e.code == exitInvalid {
		return nil, nil // a damaged rollout must not hide the machines, which report it
	}
	for _, r := range rollouts {
		for i := range machines {
			m := &machines[i]
			has, follows := m.Releases[r.Name]
			want := r.Version
			if r.State != release.Done {
				want = release.Pick(m.Machine, m.Labels, r, has.Version).Version
			}
			if follows && want > has.Version {
				if m.Behind == nil {
					m.Behind = map[string]int64{}
				}
				m.Behind[r.Name] = want
			}
		}
	}
	return rollouts, err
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
		m.Silent = m.Status.Silent(m.Told, now)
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
