package render

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// HostState is the word that settle status has for a host.
type HostState string

// The states of a host. The first four say how the last apply without a selection has ended.
const (
	HostOK          HostState = "ok"
	HostFailed      HostState = "failed"
	HostHeld        HostState = "held"     // an undo has taken changes back, and applies skip them
	HostDeferred    HostState = "deferred" // a helper has put its work off
	HostNew         HostState = "new"      // there is no such apply
	HostUnreachable HostState = "unreachable"
	HostUnknown     HostState = "unknown"  // its state could not be read
	hostFaulty      HostState = "faulty"   // shown in place of ok
	hostMistaken    HostState = "mistaken" // shown in place of any other state
)

// HostStatus is the line of one host in settle status, and its JSON object.
type HostStatus struct {
	Host     string    `json:"host"`
	State    HostState `json:"state"`
	ExitCode int       `json:"exit_code"`
	Error    string    `json:"error"`         // of the last apply, or why the state is not known
	Time     time.Time `json:"time,omitzero"` // when the state was read, by the clock of the host

	Last      *model.RunRecord `json:"last"`              // apply without a selection
	IsRefused bool             `json:"refused,omitempty"` // that apply has ended before its first resource
	Problem   *model.Pos       `json:"problem,omitempty"` // because the manifest has a problem here
	Failed    []string         `json:"failed,omitempty"`  // ids of its resources and checks

	Rejected *model.RefusedRun `json:"rejected,omitempty"` // an apply that was refused for a mistake of its caller

	KnownAs    string `json:"known_as,omitempty"` // the other name under which the machine was applied
	Twin       string `json:"twin,omitempty"`     // another manifest of the machine, which may be the former name of this one
	IsMistaken bool   `json:"mistaken,omitempty"` // KnownAs now leads to a different machine

	Behind      int  `json:"behind,omitempty"`          // commits of this checkout after that of Last
	LacksCommit bool `json:"not_in_checkout,omitempty"` // this checkout does not descend from it

	Held           *model.Held      `json:"held,omitempty"`
	Partial        *model.RunRecord `json:"partial,omitempty"` // the last run, if it had a selection
	Running        *model.RunRecord `json:"running,omitempty"`
	Pause          *journal.Pause   `json:"pause,omitempty"`
	Owed           []string         `json:"owed,omitempty"`     // ids of the subscribers
	Repaired       []string         `json:"repaired,omitempty"` // ids, of the last 24 hours
	IsOutOfService bool             `json:"out_of_service,omitempty"`
	NeedsReboot    bool             `json:"reboot_due,omitempty"`
	Timer          *TimerStatus     `json:"timer,omitempty"`

	Kept           []model.LeftBehind `json:"kept,omitempty"`            // firewall rules whose removal could close ssh
	DifferingFacts []string           `json:"differing_facts,omitempty"` // other hosts read another value

	Faults      []model.Fault `json:"faults,omitempty"`       // that the last settle check has found by asking
	Checked     time.Time     `json:"checked,omitzero"`       // when it has found them
	FailedUnits []string      `json:"failed_units,omitempty"` // declared ones, and the services of declared timers

	Runs []runinfo.PastRun `json:"runs,omitempty"` // newest first; only for the page
}

func (h *HostStatus) needsAttention() bool {
	hasBadTimer := h.Timer != nil && h.Timer.State != TimerOK
	return h.ExitCode != 0 || hasBadTimer || len(h.DifferingFacts) > 0 || h.KnownAs+h.Twin != "" || h.showState() == hostFaulty
}

// showState returns the word for a person. The JSON keeps the result of the apply.
func (h *HostStatus) showState() HostState {
	if h.IsMistaken {
		return hostMistaken
	}
	if h.State == HostOK && len(h.Faults)+len(h.FailedUnits) > 0 {
		return hostFaulty
	}
	return h.State
}

// TimerState says how an enabled timer is doing.
type TimerState string

// The states of a timer.
const (
	TimerOK      TimerState = "ok"
	TimerFailed  TimerState = "failed"
	TimerStopped TimerState = "stopped"
	TimerSilent  TimerState = "silent" // it was due, and no apply has followed
)

// TimerStatus describes the enabled timer of a manifest.
type TimerStatus struct {
	Unit    string     `json:"unit"`
	Service string     `json:"service"`
	State   TimerState `json:"state"`
}

// statusLine has the texts of a host, for the terminal and for the page.
type statusLine struct {
	Host, State, Age, By, Commit string
	Remarks                      []string
}

func newStatusLine(h *HostStatus) statusLine {
	line := statusLine{Host: escape.Text(h.Host), State: escape.Text(string(h.showState()))}
	if h.Last != nil {
		line.Age, line.By = describeAge(h.Time.Sub(h.Last.Ended())), escape.Text(nameStarter(h.Last))
		line.Commit = escape.Text(describeCommit(h))
	}
	for _, describe := range remarks {
		if remark := describe(h); remark != "" {
			line.Remarks = append(line.Remarks, escape.Text(remark))
		}
	}
	return line
}

// StatusText returns one line for each host. Quiet leaves out the hosts that need no attention.
func StatusText(hosts []HostStatus, o Options) (text []byte) {
	const gap, stateColumn, leastRemark = 2, 1, 30
	var widths [5]int
	rows, ends := make([][len(widths)]string, len(hosts)), make([]string, len(hosts))
	for i := range hosts {
		line := newStatusLine(&hosts[i])
		rows[i], ends[i] = [...]string{line.Host, line.State, line.Age, line.By, line.Commit}, strings.Join(line.Remarks, "; ")
		for n, cell := range rows[i] {
			if cell != "" {
				widths[n] = max(widths[n], columns.Cells(cell)+gap)
			}
		}
	}
	for i, row := range rows {
		if o.Quiet && !hosts[i].needsAttention() {
			continue
		}
		line, used := "", 0
		for n, cell := range row {
			padding := strings.Repeat(" ", widths[n]-columns.Cells(cell))
			if n == stateColumn {
				cell = o.paint(styleState(hosts[i].showState()).color, cell)
			}
			line, used = line+cell+padding, used+widths[n]
		}
		if o.Columns > 0 && o.Columns-used < min(leastRemark, columns.Cells(ends[i])) {
			line, used = strings.TrimRight(line, " ")+"\n"+strings.Repeat(" ", detailIndent), detailIndent
		}
		line += columns.Wrap(ends[i], used, used, o.Columns)
		text = append(text, strings.TrimRight(line, " \n")+"\n"...)
	}
	return text
}

// stateStyle is the colour of a state on a terminal, and its tone on the page.
type stateStyle struct{ color, tone string }

func styleState(s HostState) stateStyle {
	switch s {
	case HostOK:
		return stateStyle{green, "run"}
	case HostFailed, HostHeld, HostUnknown, hostFaulty, hostMistaken:
		return stateStyle{red, "bad"}
	}
	return stateStyle{yellow, "change"}
}

// nameStarter returns "timer", or the person who has started a run.
func nameStarter(r *model.RunRecord) string {
	if r.Timer != "" {
		return "timer"
	}
	operator, _, _ := strings.Cut(r.Operator, "@")
	return cmp.Or(operator, r.Admin, r.User)
}

func describeAge(age time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case age < time.Minute:
		return "just now"
	case age < time.Hour:
		return fmt.Sprintf("%dm ago", age/time.Minute)
	case age < 2*day:
		return fmt.Sprintf("%dh ago", age/time.Hour)
	}
	return fmt.Sprintf("%dd ago", age/day)
}

func describeCommit(h *HostStatus) string {
	commit := fmt.Sprintf("%.7s", h.Last.Commit)
	switch {
	case h.LacksCommit:
		return commit + " (not in this checkout)"
	case h.Behind > 0:
		return fmt.Sprintf("%s (%d behind)", commit, h.Behind)
	}
	return commit
}
