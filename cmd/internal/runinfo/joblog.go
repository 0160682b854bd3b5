package runinfo

// LogOptions control what the CI job log shows of the commands of exec resources. The zero value shows nothing.
type LogOptions struct {
	InCI   bool `json:"in_ci"`  // announce each command, and print the whole output of a command that fails
	Stream bool `json:"stream"` // --stream: print all output while it is written
	Quiet  bool `json:"quiet"`  // -q: print only the output of a command that fails, and only in CI

	ReadsAzure bool `json:"reads_azure,omitempty"` // see redact.Set
}

// IsOn reports whether the job log is responsible for the output of commands.
func (o LogOptions) IsOn() bool { return o.InCI || o.Stream }

// LogEntry is a command's start or output, for the CI job log. Unlike Event, it is not a public format.
type LogEntry struct {
	Kind    LogKind `json:"kind"`
	ID      string  `json:"id"`                // the resource id
	Attempt int     `json:"attempt,omitempty"` // for LogStart; counts from 1
	Lines   string  `json:"lines,omitempty"`   // with LogOutput: whole lines, redacted but not escaped
}

// LogKind is the kind of a LogEntry.
type LogKind int

// The kinds of entries.
const (
	LogStart    LogKind = iota + 1 // an attempt of the command starts
	LogOutput                      // output to print
	LogActivity                    // the command has written something that is not printed now
)
