package health

import (
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// Faults is the result of `settle check` on one host, and its JSON output.
type Faults struct {
	Host     string    `json:"host"`
	Manifest string    `json:"manifest"` // its name, or its path if it has none
	ExitCode int       `json:"exit_code"`
	Error    string    `json:"error"`         // why the host could not be checked
	Time     time.Time `json:"time,omitzero"` // by the host's clock

	Questions int           `json:"questions"` // number of checks that were run
	Faults    []model.Fault `json:"faults"`
	Pending   []model.Fault `json:"pending,omitempty"`   // alerts failing for less than their `for` duration
	NotAsked  []string      `json:"not_asked,omitempty"` // ids of the checks that were not run

	IsApplying bool `json:"applying,omitempty"`
	IsPaused   bool `json:"paused,omitempty"`
}

// DisplayState returns the host state to display.
func (h *Faults) DisplayState() HostState {
	switch {
	case h.ExitCode == exit.Later:
		return HostUnreachable
	case h.Error != "":
		return HostUnknown
	case len(h.Faults) > 0:
		return HostFaulty
	}
	return HostOK
}
