// Package mode names the command for which a manifest is loaded, a run is made, or a report is shown.
//
// A [Mode] is a number, so the compiler refuses a text in its place. A report has the name, because its JSON and its
// Go field are released: [Mode.String] gives that name, and [Parse] reads it.
package mode

import "slices"

// Mode is a command that works on a manifest or its state.
type Mode int

// The modes of a run, and of the report of validate. The run of settle undo is a Plan or an Apply too.
const (
	None Mode = iota
	Plan
	Apply
	Validate

	// The other commands, for how they load a manifest and reach its hosts.
	Access
	Capture
	Check
	Forget
	Gather
	Graph
	Helper
	HelperTest
	History
	List
	Owed
	Pause
	Render
	Restore
	Resume
	Run
	Show
	Status
	Undo
)

var names = [...]string{
	Plan:       "plan",
	Apply:      "apply",
	Validate:   "validate",
	Access:     "access",
	Capture:    "capture",
	Check:      "check",
	Forget:     "forget",
	Gather:     "gather",
	Graph:      "graph",
	Helper:     "helper",
	HelperTest: "helper test",
	History:    "history",
	List:       "list",
	Owed:       "owed",
	Pause:      "pause",
	Render:     "render",
	Restore:    "restore",
	Resume:     "resume",
	Run:        "run",
	Show:       "show",
	Status:     "status",
	Undo:       "undo",
}

// String returns the name of the command, or "" for None.
func (m Mode) String() string { return names[m] }

// Parse reverses String. It returns None for a name that this release does not know.
func Parse(name string) Mode { return Mode(max(slices.Index(names[:], name), 0)) }
