// Package mode identifies the settle command being run. cmd/settle passes a [Mode] to packages project, run, remote and
// report.
//
// Mode is an integer type so that the compiler rejects a string in its place. Reports store the command's name instead,
// because their JSON and Go field are public API; [Mode.String] and [Parse] convert between the two.
package mode

import "slices"

// Mode is a command that works on a manifest or its state.
type Mode int

// The modes that appear in a report. settle undo also runs as Plan or Apply.
const (
	None Mode = iota
	Plan
	Apply
	Validate

	// The other commands use their mode only to load a manifest and connect to its hosts.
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
