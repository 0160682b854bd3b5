package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/spool"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
	"github.com/settle-cm/settle/model"
)

// event is one run of one machine, as the bus has it.
type event struct {
	Time     time.Time       `json:"time"`    // the broker's
	Started  time.Time       `json:"started"` // the run, by the machine's clock
	Machine  string          `json:"machine"`
	Release  string          `json:"release"`
	Run      string          `json:"run"`
	ExitCode int             `json:"exit_code"`
	Summary  runner.Summary  `json:"summary"`
	Report   json.RawMessage `json:"report,omitempty"`
	failure  string          // of the run as a whole
}

// readEvent returns the event of a message, nil for one that is not the
// machine's own account.
func readEvent(m *bus.Message) *event {
	subject := bytes.SplitN([]byte(m.Subject), []byte("."), 5) // settle.F.runs.NAME.MACHINE
	if m.Forged() || len(subject) != 5 {
		return nil
	}
	text, err := m.Report()
	if err != nil {
		return nil
	}
	report, err := runner.ParseReport(text)
	if err != nil || report.Run != spool.RunOf(m.Get("Nats-Msg-Id")) {
		return nil
	}
	return &event{
		Time: m.Time, Started: report.Started, Machine: string(subject[4]), Release: told.Line(m.Get(agent.HeaderRelease)), Run: report.Run,
		ExitCode: report.ExitCode, Summary: report.Summary, Report: escape.Invisible(text), failure: report.Error,
	}
}

// showCommand prints a report as the machine has told it. It works when the machine is
// gone.
type showCommand struct {
	Machine string `arg:"" help:"The machine."`
	Run     string `arg:"" optional:"" default:"last" help:"The run, as events lists it. Default: the last one."`
	fleetFlags
	Name   string `placeholder:"NAME" help:"The release name. Default: any."`
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json (settle's own report)."`
}

// runOver prints the newest report that fits.
func (c *showCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	if err := release.CheckMachine(c.Machine); err != nil {
		return exitWith(exitUsage, err)
	}
	var found *event
	err := conn.Reports(ctx, cmp.Or(c.Name, "*"), c.Machine, time.Now().Add(-bus.MaxAge), func(m *bus.Message) error {
		if c.Run == "last" || c.Run == spool.RunOf(m.Get("Nats-Msg-Id")) {
			found = cmp.Or(readEvent(m), found)
		}
		return nil
	})
	switch {
	case err != nil:
		return exitWith(exitUnreadable, err)
	case found == nil && c.Run == "last":
		return exitWith(exitUsage, fmt.Errorf("%s has reported no run that changed something or failed: settle-fleet machines shows its status", c.Machine))
	case found == nil:
		return exitWith(exitUsage, fmt.Errorf("%s has reported no run %s: settle-fleet events %s lists its runs", c.Machine, c.Run, c.Machine))
	case c.Output == "json":
		return a.printf("%s", found.Report)
	}
	text, err := formatReport(found)
	if err != nil {
		return exitWith(exitInvalid, err)
	}
	return a.printf("%s", text)
}

// readLastReport returns the text of a machine's last report for a release name, "" without
// a valid one. Both names come from a status, which is not trusted.
func readLastReport(ctx context.Context, conn *bus.Conn, name, machine string) (string, error) {
	if release.CheckName("name", name) != nil || release.CheckMachine(machine) != nil {
		return "", nil
	}
	m, err := conn.LastRun(ctx, name, machine)
	if err != nil || m == nil {
		return "", exitWith(exitUnreadable, err)
	}
	e := readEvent(m)
	if e == nil {
		return "", nil
	}
	text, _ := formatReport(e) // settle-fleet show names the error
	return text, nil
}

// formatReport lists the resources that were not stable, with diffs, and command and output of a failed one. Of
// hundreds that are as declared, a reader learns nothing.
func formatReport(e *event) (string, error) {
	var details struct {
		Resources []struct {
			Command, Output string // with their line feeds
			Cut             bool   `json:"output_truncated"`
		}
	}
	report, err := runner.ParseReport(e.Report)
	if err == nil {
		err = json.Unmarshal(e.Report, &details)
	}
	if err != nil {
		return "", err
	}
	report.AddDiffs(e.Report)
	var text strings.Builder
	fmt.Fprintf(&text, "run %s of %s on %s: exit %d\n", e.Run, e.Release, e.Machine, e.ExitCode)
	if report.Error != "" {
		fmt.Fprintln(&text, report.Error)
	}
	for i, outcome := range report.Resources {
		if outcome.Status == "stable" {
			continue
		}
		if ref, ok := model.ParseRef(outcome.ID); ok && outcome.Status == "changed" {
			outcome.Reason = model.PastReason(ref.Type, outcome.Reason)
		}
		fmt.Fprintf(&text, "%s   %s   %s\n", outcome.ID, outcome.Status, outcome.Reason)
		for _, line := range outcome.DiffLines {
			fmt.Fprintf(&text, "    %s\n", line)
		}
		if one := details.Resources[i]; outcome.Status == "failed" && one.Command != "" {
			fmt.Fprintf(&text, "  command  %s\n", told.Line(one.Command))
			for line := range strings.Lines(one.Output) {
				fmt.Fprintf(&text, "  | %s\n", escape.Line(strings.TrimSuffix(line, "\n")))
			}
			if one.Cut {
				fmt.Fprintln(&text, "  the output was cut: settle show on the machine may have more")
			}
		}
	}
	for _, line := range report.ListVerdicts() {
		fmt.Fprintln(&text, line)
	}
	fmt.Fprintf(&text, "%d changed, %d failed, %d unchanged\n", report.Summary["changed"], report.Summary["failed"], report.Summary["stable"])
	return text.String(), nil
}

// eventsCommand lists runs in the order in which the server got them. The clocks of
// machines do not agree, and a report can arrive long after its run.
type eventsCommand struct {
	Selector string `arg:"" optional:"" help:"${selector}"`
	fleetFlags
	Since  string `default:"1d" placeholder:"TIME" help:"How far to look back. Default: 1d."`
	Follow bool   `help:"Keep printing new runs until a signal arrives."`
	Output string `short:"o" enum:"text,jsonl" default:"text" placeholder:"FORMAT" help:"text, or jsonl: one event per line, with the whole report."`
}

// runOver prints past runs, and goes on with new ones when it follows.
func (c *eventsCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	back, err := model.ParseDuration(c.Since)
	if err != nil {
		return exitWith(exitUsage, fmt.Errorf("--since %q is not a time such as 1h", c.Since))
	}
	selector, err := release.ParseSelector(c.Selector)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	labels := map[string]map[string]string{} // by machine: reports have none
	if c.Selector != "" {
		known, _, err := readMachineStatuses(ctx, conn)
		if err == nil {
			err = needMatch(c.Selector, known)
		}
		if err != nil {
			return err
		}
		for _, m := range known {
			labels[m.Machine] = m.Labels
		}
	}
	machine := ">"
	if _, only := labels[c.Selector]; only {
		machine = c.Selector
	}
	write := func(m *bus.Message) error {
		if e := readEvent(m); e == nil || selector.Matches(e.Machine, labels[e.Machine]) {
			return c.write(a, m, e)
		}
		return nil
	}
	read := conn.Reports
	if c.Follow {
		read = conn.Follow
	}
	err = read(ctx, "*", machine, time.Now().Add(-back), write)
	if _, hasCode := errors.AsType[*exit](err); hasCode {
		return err
	}
	return exitWith(exitUnreadable, err)
}

// write prints one event. A forged report has no event. It is named on standard error and left out:
// other programs read standard output.
func (c *eventsCommand) write(a *app, m *bus.Message, e *event) error {
	switch {
	case e == nil:
		a.log.Warn("ignoring a report that is damaged or was not sent by its machine", "subject", m.Subject)
		return nil
	case c.Output == "jsonl":
		var compact bytes.Buffer
		if err := json.Compact(&compact, e.Report); err != nil {
			return exitWith(exitInvalid, err)
		}
		e.Report = compact.Bytes()
		text, err := json.Marshal(e)
		if err != nil {
			return exitWith(exitInvalid, err)
		}
		return a.printf("%s\n", text)
	}
	line := fmt.Sprintf("%s   %s   %s   %s   exit %d   %d changed, %d failed", e.Started.UTC().Format("2006-01-02 15:04:05"), e.Machine, e.Release, e.Run, e.ExitCode, e.Summary["changed"], e.Summary["failed"])
	if e.failure != "" {
		line += "   " + e.failure
	}
	return a.printf("%s\n", line)
}
