package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// CommandResult returns the job log line with the result and duration of an `exec` command.
func CommandResult(o *model.ResourceReport) string {
	note := noteText(o)
	if !isUnresolved(o) {
		note = appendDuration(note, o)
	}
	return escape.Text(o.ID) + " " + joinReason(statusText(o.Status), note)
}

// showsDuration reports whether to append the duration to o's row. A failure message already includes it.
func showsDuration(o *model.ResourceReport, opts Options) bool {
	return opts.Durations && o.Type == "exec" && o.Attempts > 0 && !isUnresolved(o)
}

func appendDuration(note string, o *model.ResourceReport) string {
	return strings.TrimPrefix(note+", took "+Duration(o.DurationMS), ", ")
}

// pointToLog returns a suffix that refers the reader to the job log, if o's output was logged there.
func pointToLog(o *model.ResourceReport) string {
	if o.IsOutputLogged {
		return ": the job log has the rest"
	}
	return ""
}

// PassAnnotation returns the GitHub workflow command for an output line that is an ::error, ::warning or ::notice, and
// false for any other line. Passing it on is safe, because GitHub recognizes at most one command per line.
func PassAnnotation(line string) (command []byte, ok bool) {
	if !strings.Contains(line, "::") { // fast path
		return nil, false
	}
	line = strings.TrimLeft(escape.StripColors(line), " \t")
	if !annotationCommand().MatchString(line) {
		return nil, false
	}
	return []byte(escape.Line(line) + "\n"), true
}
