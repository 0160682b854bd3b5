// Package runinfo has the data about a run that the run, its transport over ssh and the reports all know: an
// [Event] while it goes on, the [HostRun] of one host, the [Earlier] part before a reboot, and a [PastRun] of the history.
// It lies below these three, so that none has to import another for a struct, and it does no IO.
//
// The JSON of Event, HostRun and PastRun is public: only new keys may be added.
package runinfo

import "github.com/settle-cm/settle/model"

// The values of HostRun.Connection.
const (
	Unreachable = "unreachable" // nothing was run
	Broken      = "broken"      // what was run is not known
)

// HookType is the type of before and after, which the report of a host lists among its resources.
const HookType = "hosts"

// HostRun is the report of one host of a run over ssh. Its Host is the name that the user gave.
type HostRun struct {
	model.Report
	Connection string `json:"connection,omitempty"`        // what went wrong with it
	Said       string `json:"connection_output,omitempty"` // by ssh, or the host's shell, when there is no report
}
