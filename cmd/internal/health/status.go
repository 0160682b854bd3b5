package health

import (
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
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
	HostFaulty      HostState = "faulty"   // shown in place of ok
	HostMistaken    HostState = "mistaken" // shown in place of any other state
)

// Status is the line of one host in settle status, and its JSON object.
type Status struct {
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
	IsMistaken bool   `json:"mistaken,omitempty"` // as in identity.Visit.IsMistaken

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

// Judge returns the word for a person. The JSON keeps the result of the apply.
func (h *Status) Judge() HostState {
	if h.IsMistaken {
		return HostMistaken
	}
	if h.State == HostOK && len(h.Faults)+len(h.FailedUnits) > 0 {
		return HostFaulty
	}
	return h.State
}

// NeedsAttention reports whether settle status --quiet shows the host.
func (h *Status) NeedsAttention() bool {
	switch {
	case h.ExitCode != exit.OK, h.Judge() == HostFaulty:
		return true
	case h.KnownAs != "", h.Twin != "", len(h.DifferingFacts) > 0:
		return true
	}
	return h.Timer != nil && h.Timer.State != TimerOK
}

// NewUnknown returns the status of a host whose state could not be read.
func NewUnknown(reason string) Status {
	return Status{State: HostUnknown, ExitCode: exit.Failed, Error: reason}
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
