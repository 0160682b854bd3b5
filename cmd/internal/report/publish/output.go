package publish

import (
	"bytes"
	"strings"
)

// showsOutput reports whether people get a line of a resource's output while it runs. What a service
// manager says stands in the details of a failure, and otherwise only repeats the row.
func (p *Publisher) showsOutput(id string, line []byte) bool {
	if p.JobLog.IsOn() && isExec(id) { // the job log prints the line, with its colours
		return false
	}
	if p.Verbose {
		return true
	}
	return len(bytes.TrimSpace(line)) > 0 && !strings.HasPrefix(id, "service#")
}
