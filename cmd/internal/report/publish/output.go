package publish

import (
	"bytes"
	"strings"
)

// showsOutput reports whether a line of a resource's output is printed live. Without -v, the output of services is hidden:
// it only repeats the report row, and a failure shows it anyway.
func (p *Publisher) showsOutput(id string, line []byte) bool {
	if p.JobLog.IsOn() && isExec(id) { // the job log prints the line, with its colours
		return false
	}
	if p.Verbose {
		return true
	}
	return len(bytes.TrimSpace(line)) > 0 && !strings.HasPrefix(id, "service#")
}
