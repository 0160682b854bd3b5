package runinfo

import (
	"time"

	"github.com/settle-cm/settle/model"
)

// EventsSchema identifies the format of -o jsonl output.
const EventsSchema = "settle.events/v1"

// Event is one line of -o jsonl. Type determines which of the other fields are
// set; Seq and Time always are.
type Event struct {
	Type     string                `json:"type"`
	Seq      int                   `json:"seq"`
	Time     time.Time             `json:"time"`
	Host     string                `json:"host,omitempty"`    // set over ssh, in all events except EventVersion
	Schema   string                `json:"schema,omitempty"`  // set in EventVersion
	Version  string                `json:"version,omitempty"` // set in EventVersion
	Run      string                `json:"run,omitempty"`     // set in all events except EventVersion
	Mode     string                `json:"mode,omitempty"`    // set in EventRunStarted
	Manifest string                `json:"manifest,omitempty"`
	Name     string                `json:"name,omitempty"`
	ID       string                `json:"id,omitempty"`   // set in EventResourceStarted, EventOutput and the health check events
	Line     *string               `json:"line,omitempty"` // set in EventOutput
	Resource *model.ResourceReport `json:"resource,omitempty"`
	Report   *model.Report         `json:"report,omitempty"` // set in EventRunFinished; omits the resources
}

// The types of events, in the order in which a run sends them.
const (
	EventVersion          = "version"
	EventRunStarted       = "run_started"
	EventResourceStarted  = "resource_started"
	EventOutput           = "output"
	EventResourceFinished = "resource_finished"
	EventRunFinished      = "run_finished"
)

// The events sent before and after each health check. They can occur at any point in a run.
const (
	EventCheckStarted  = "check_started"
	EventCheckFinished = "check_finished"
)
