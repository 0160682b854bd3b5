package health

import (
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// HostState is the one-word state that `settle status` shows for a host.
type HostState string

// The host states. The first four give the outcome of the last full apply, one without --only or tags.
const (
	HostOK           HostState = "ok"
	HostFailed       HostState = "failed"
	HostHeld         HostState = "held"     // applies skip changes that were rolled back
	HostDeferred     HostState = "deferred" // a `provision` helper asked to be retried later
	HostNew          HostState = "new"      // no full apply has run yet
	HostUnreachable  HostState = "unreachable"
	HostUnknown      HostState = "unknown"  // its state could not be read
	HostFaulty       HostState = "faulty"   // replaces HostOK if there are faults
	HostWrongMachine HostState = "mistaken" // the wrong machine was reached; replaces any other state
)

// OutdatedState is the message for a state that has the marker journal.Outdated.
const OutdatedState = "the state may lack the last apply"

// Status is the result of `settle status` for one host, and its JSON output.
type Status struct {
	Host     string    `json:"host"`
	State    HostState `json:"state"`
	ExitCode int       `json:"exit_code"`
	Error    string    `json:"error"`         // the last apply's error, or why the state is unknown
	Time     time.Time `json:"time,omitzero"` // when the state was read, by the host's clock

	Last      *model.RunRecord `json:"last"`              // the last apply without --only or tags
	IsRefused bool             `json:"refused,omitempty"` // Last ended before its first resource
	Problem   *model.Pos       `json:"problem,omitempty"` // position of the manifest error that refused Last
	Failed    []string         `json:"failed,omitempty"`  // ids of the resources and checks that failed in Last

	Rejected *model.RefusedRun `json:"rejected,omitempty"` // an apply refused because of its caller's mistake

	KnownAs    string `json:"known_as,omitempty"` // another inventory name that the machine was applied as
	Twin       string `json:"twin,omitempty"`     // another manifest on the host, possibly this one's previous name
	IsMistaken bool   `json:"mistaken,omitempty"` // see identity.Visit.IsWrongMachine

	Behind      int  `json:"behind,omitempty"`          // commits in the local checkout since Last's commit
	LacksCommit bool `json:"not_in_checkout,omitempty"` // the local checkout does not descend from Last's commit

	Held           *model.Held      `json:"held,omitempty"`
	Partial        *model.RunRecord `json:"partial,omitempty"` // the last run, if it had --only or tags
	Running        *model.RunRecord `json:"running,omitempty"`
	Pause          *journal.Pause   `json:"pause,omitempty"`
	Owed           []string         `json:"owed,omitempty"`     // ids of the resources with a pending refresh
	Cleanups       []string         `json:"cleanups,omitempty"` // the part of Owed that closes an open pair
	Repaired       []string         `json:"repaired,omitempty"` // ids of resources whose drift was corrected in the last 24 hours
	IsOutdated     bool             `json:"outdated,omitempty"` // see OutdatedState
	IsOutOfService bool             `json:"out_of_service,omitempty"`
	NeedsReboot    bool             `json:"reboot_due,omitempty"`
	Timer          *TimerStatus     `json:"timer,omitempty"`

	Kept           []model.LeftBehind `json:"kept,omitempty"`            // orphaned firewall rules whose removal could block ssh
	DifferingFacts []string           `json:"differing_facts,omitempty"` // facts for which other hosts read a different value

	Faults      []model.Fault `json:"faults,omitempty"`       // checks that failed in the last `settle check`
	Checked     time.Time     `json:"checked,omitzero"`       // when Faults were found
	FailedUnits []string      `json:"failed_units,omitempty"` // failed declared units, including services of declared timers

	Runs []runinfo.PastRun `json:"runs,omitempty"` // newest first; only for HTML output
}

// DisplayState returns the host state to display. The JSON output keeps State, the outcome of the apply.
func (h *Status) DisplayState() HostState {
	if h.IsMistaken {
		return HostWrongMachine
	}
	if h.State == HostOK && len(h.Faults)+len(h.FailedUnits) > 0 {
		return HostFaulty
	}
	return h.State
}

// NeedsAttention reports whether `settle status --quiet` shows the host.
func (h *Status) NeedsAttention() bool {
	switch {
	case h.ExitCode != exit.OK, h.DisplayState() == HostFaulty:
		return true
	case h.KnownAs != "", h.Twin != "", len(h.DifferingFacts) > 0, h.IsOutdated:
		return true
	}
	return h.Timer != nil && h.Timer.State != TimerOK
}

// NewUnknown returns the status of a host whose state could not be read.
func NewUnknown(reason string) Status {
	return Status{State: HostUnknown, ExitCode: exit.Failed, Error: reason}
}

// TimerState is the health of an enabled systemd timer.
type TimerState string

// The states of a timer.
const (
	TimerOK      TimerState = "ok"
	TimerFailed  TimerState = "failed"
	TimerStopped TimerState = "stopped"
	TimerSilent  TimerState = "silent" // it fired, but no apply followed
)

// TimerStatus describes the systemd timer that applies a manifest.
type TimerStatus struct {
	Unit    string     `json:"unit"`
	Service string     `json:"service"`
	State   TimerState `json:"state"`
}
