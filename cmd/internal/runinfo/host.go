// Package runinfo defines the data types shared by packages run, remote and report, so that they need not import each other
// for a struct: a progress [Event], the [HostRun] of one host, the [Earlier] part of an apply before a reboot, and a
// [PastRun] in the history. It does no I/O.
//
// The JSON of Event, HostRun and PastRun is public, so keys may only be added.
package runinfo

import "github.com/settle-cm/settle/model"

// The values of HostRun.Connection.
const (
	Unreachable = "unreachable" // nothing was run
	Broken      = "broken"      // the connection broke, so it is unknown what ran
)

// HookType is the resource type under which a host's report lists the rollout hooks `before` and `after`.
const HookType = "hosts"

// HostRun is the report of one host of a run over ssh. Its Host is the name that the user gave.
type HostRun struct {
	model.Report
	Connection string `json:"connection,omitempty"`        // Unreachable or Broken if the connection failed
	Said       string `json:"connection_output,omitempty"` // output of ssh or the host's shell, if there is no report

	Helpers []HelperCounts `json:"-"`
}
