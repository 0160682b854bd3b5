package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// CommandResult returns the line of a job log that says how the command of an exec has ended, and how long it took.
func CommandResult(o *model.ResourceReport) string {
	note := noteText(o)
	if !isUnresolved(o) {
		note = appendDuration(note, o)
	}
	return escape.Text(o.ID) + " " + joinReason(statusText(o.Status), note)
}

// showsDuration reports whether Options.Durations applies to a resource. The reason of a failure has the duration already.
func showsDuration(o *model.ResourceReport, opts Options) bool {
	return opts.Durations && o.Type == "exec" && o.Attempts > 0 && !isUnresolved(o)
}

func appendDuration(note string, o *model.ResourceReport) string {
	return strings.TrimPrefix(note+", took "+Duration(o.DurationMS), ", ")
}

// pointToLog returns the end of a sentence about output that a report leaves out.
func pointToLog(o *model.ResourceReport) string {
	if o.IsOutputLogged {
		return ": the job log has the rest"
	}
	return ""
}

// PassAnnotation returns the workflow command for a line of output that is an ::error, ::warning or ::notice.
// It returns false for any other line. GitHub looks for no further command in a line that it has recognized.
func PassAnnotation(line string) (command []byte, ok bool) {
	if !strings.Contains(line, "::") { // nearly every line
		return nil, false
	}
	line = strings.TrimLeft(escape.StripColors(line), " \t")
	rest, isCommand := strings.CutPrefix(line, "::")
	head, _, isComplete := strings.Cut(rest, "::")
	name, _, _ := strings.Cut(head, " ")
	isAnnotation := name == "error" || name == "warning" || name == "notice"
	if !isCommand || !isComplete || !isAnnotation {
		return nil, false
	}
	return []byte(escape.Line(line) + "\n"), true
}
