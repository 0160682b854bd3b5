package runinfo

import (
	"time"

	"github.com/settle-cm/settle/model"
)

// EventsSchema names the form of the lines of -o jsonl.
const EventsSchema = "settle.events/v1"

// Event is one line of -o jsonl. Type determines which of the other fields are
// set; Seq and Time always are.
type Event struct {
	Type     string                `json:"type"`
	Seq      int                   `json:"seq"`
	Time     time.Time             `json:"time"`
	Host     string                `json:"host,omitempty"`    // over ssh: all events except version
	Schema   string                `json:"schema,omitempty"`  // version
	Version  string                `json:"version,omitempty"` // version
	Run      string                `json:"run,omitempty"`     // all events except version
	Mode     string                `json:"mode,omitempty"`    // run_started
	Manifest string                `json:"manifest,omitempty"`
	Name     string                `json:"name,omitempty"`
	ID       string                `json:"id,omitempty"`   // resource_started, output, check_started, check_finished
	Line     *string               `json:"line,omitempty"` // output
	Resource *model.ResourceReport `json:"resource,omitempty"`
	Report   *model.Report         `json:"report,omitempty"` // run_finished, without its resources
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

// The events around each question to a check. They may come at any time of a run.
const (
	EventCheckStarted  = "check_started"
	EventCheckFinished = "check_finished"
)
