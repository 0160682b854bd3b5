package health

import (
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// Faults is what settle check has found on one host, and its JSON object.
type Faults struct {
	Host     string    `json:"host"`
	Manifest string    `json:"manifest"` // its name, or without one its path
	ExitCode int       `json:"exit_code"`
	Error    string    `json:"error"`         // why the host was not asked
	Time     time.Time `json:"time,omitzero"` // by the clock of the host

	Questions int           `json:"questions"` // that were asked
	Faults    []model.Fault `json:"faults"`
	Pending   []model.Fault `json:"pending,omitempty"`   // alerts that have not failed for their time yet
	NotAsked  []string      `json:"not_asked,omitempty"` // ids

	IsApplying bool `json:"applying,omitempty"`
	IsPaused   bool `json:"paused,omitempty"`
}

// Judge returns the word for a person.
func (h *Faults) Judge() HostState {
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
