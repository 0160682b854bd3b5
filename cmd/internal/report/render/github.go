package render

import (
	"bytes"
	"fmt"
	"iter"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// GitHub's runner finds commands in the output of a step: lines that begin with ::
// (after spaces), and ##[…] anywhere in a line. This file writes settle's own
// commands, and disarms those in the output of others.

// maxAnnotations is how many annotations GitHub shows of one step: the overview and
// nine beside their lines.
const maxAnnotations = 10

// Annotations returns the failures of all reports as commands that make GitHub show
// them beside the lines of the manifests: warnings about the whole run, an overview of
// the failures, and the first nine of them. Place turns a path into the one that the repository knows.
func Annotations(reports []model.Report, place func(file string) string) []byte {
	var each, overview, warnings []string
	for i := range reports {
		r := &reports[i]
		for _, p := range r.Problems {
			message := p
			message.Pos = model.Pos{}
			each = append(each, annotation("error", place, p.Pos, message.String()))
		}
		for _, o := range listUnresolved(r) {
			if isFailure(o) {
				each = append(each, annotation("error", place, o.Pos, failureMessage(o)))
			}
		}
		for n := range r.Checks {
			if c := &r.Checks[n]; showsFailure(c) {
				each = append(each, annotation("error", place, c.Pos, c.ID+" "+joinReason("failed", checkReason(c))))
			}
		}
		run, _ := splitWarnings(r)
		for _, w := range run {
			message := w
			message.Pos = model.Pos{}
			warnings = append(warnings, annotation("warning", place, w.Pos, message.String()))
		}
		if text := failureSummary(r); text != "" {
			overview = append(overview, text)
		}
	}
	var b bytes.Buffer
	for _, line := range warnings[:min(len(warnings), maxAnnotations)] {
		b.WriteString(line)
	}
	if len(overview) == 0 {
		return b.Bytes()
	}
	fmt.Fprintf(&b, "::error title=settle %s::%s\n", workflowProperty(reports[0].Mode), workflowText(strings.Join(overview, "\n")))
	for _, line := range each[:min(len(each), maxAnnotations-1)] {
		b.WriteString(line)
	}
	return b.Bytes()
}

// failureMessage returns the failure of a resource, with the last line of its output.
func failureMessage(o *model.ResourceReport) string {
	message := o.ID + " " + joinReason(statusText(o.Status), o.Reason)
	if line := lastOutputLine(o); line != "" {
		message += ": " + line
	}
	return message
}

// failureSummary returns what failed in a report, and what was undone; "" when nothing did.
func failureSummary(r *model.Report) string {
	n := r.Summary.Count[model.Failed] + r.Summary.Count[model.Interrupted]
	switch {
	case r.Error != "":
		return r.Error
	case n > 0, describeAlarm(r) != "":
		return joinLines(append([]string{r.Manifest + ": " + summaryLine(r)}, undoLines(r)...))
	}
	return ""
}

// annotation returns the command for one message at a place of a manifest. The level is
// error or warning.
func annotation(level string, place func(string) string, at model.Pos, message string) string {
	var where []string
	if at.File != "" && at.File != "-" {
		where = append(where, "file="+workflowProperty(place(at.File)))
		if at.Line > 0 {
			where = append(where, fmt.Sprintf("line=%d", at.Line))
		}
		if at.Column > 0 {
			where = append(where, fmt.Sprintf("col=%d", at.Column))
		}
	}
	return "::" + strings.TrimSpace(level+" "+strings.Join(where, ",")) + "::" + workflowText(message) + "\n"
}

// A workflow command ends at the end of its line, and its properties at a comma
// or a colon: GitHub decodes them from percent signs.
var (
	workflowEscapes = []string{"%", "%25", "\r", "%0D", "\n", "%0A"}
	escapeText      = strings.NewReplacer(workflowEscapes...).Replace
	escapeProperty  = strings.NewReplacer(append(workflowEscapes, ":", "%3A", ",", "%2C")...).Replace
)

func workflowText(text string) string     { return escapeText(spellControls(text)) }
func workflowProperty(text string) string { return escapeProperty(spellControls(text)) }

// spellControls spells out control characters, except line ends, which GitHub
// decodes from percent signs.
func spellControls(text string) string {
	if escape.IsPlain(text) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		end := strings.IndexAny(text, "\r\n")
		if end < 0 {
			end = len(text)
		}
		b.WriteString(escape.Line(text[:end]))
		if end < len(text) {
			b.WriteByte(text[end])
			end++
		}
		text = text[end:]
	}
	return b.String()
}

// MaskCommands returns the commands that make GitHub redact these values wherever
// they are printed. A value of several lines is masked line by line, as it is printed.
// What is too short to be redacted is not masked: GitHub would redact every "1".
func MaskCommands(values []string) []byte {
	var b bytes.Buffer
	for _, value := range values {
		for _, line := range strings.FieldsFunc(value, func(c rune) bool { return c == '\n' || c == '\r' }) {
			if len(strings.TrimSpace(line)) >= secret.MinLength {
				fmt.Fprintf(&b, "::add-mask::%s\n", escapeText(line))
			}
		}
	}
	return b.Bytes()
}

// Outputs returns the outputs of a step, which later steps can read. What is pending is
// left out where a plan is not complete.
func Outputs(reports []model.Report) []byte {
	var changed, failed, pending, unknown int
	for i := range reports {
		changed += reports[i].Summary.Count[model.Changed]
		failed += reports[i].Summary.Count[model.Failed]
		pending += reports[i].Pending()
		unknown += reports[i].Summary.Count[model.Interrupted] + reports[i].Summary.Count[model.NotReached]
		if reports[i].Error != "" && len(reports[i].Resources) == 0 {
			unknown++
		}
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "changed=%d\nfailed=%d\n", changed, failed)
	if len(reports) > 0 && mode.Parse(reports[0].Mode) == mode.Plan && unknown == 0 {
		fmt.Fprintf(&b, "pending=%d\nhas_changes=%t\n", pending, pending > 0)
	}
	return b.Bytes()
}

// Fence returns the lines between which GitHub ignores commands. The token must be
// random: any text that contains it ends the fence.
func Fence(token string) (begin, end string) {
	return "::stop-commands::" + token + "\n", "::" + token + "::\n"
}

// HasCommand reports whether GitHub could take part of a text for a command.
func HasCommand(text []byte) bool {
	if bytes.Contains(text, []byte("##[")) {
		return true
	}
	if !bytes.Contains(text, []byte("::")) {
		return false
	}
	for line := range runnerLines(text) {
		if bytes.HasPrefix(TrimIndent(line), []byte("::")) {
			return true
		}
	}
	return false
}

// runnerLines returns the lines of a text as the runner splits them: a carriage
// return ends a line too.
func runnerLines(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for len(text) > 0 {
			end := bytes.IndexAny(text, "\r\n") + 1
			if end == 0 {
				end = len(text)
			}
			if !yield(text[:end]) {
				return
			}
			text = text[end:]
		}
	}
}

// TrimIndent removes what the runner ignores before a command: white space, and a byte order mark.
func TrimIndent(line []byte) []byte {
	return bytes.TrimLeftFunc(line, func(c rune) bool { return unicode.IsSpace(c) || c == '\uFEFF' })
}

// EscapeCommands returns a text in which GitHub finds no command, whatever its name. It is for text that people read.
func EscapeCommands(text []byte) []byte {
	if !HasCommand(text) {
		return text
	}
	return bytes.ReplaceAll(escapeColons(text, func([]byte) bool { return true }), []byte("##["), []byte(`#\x23[`))
}

// The commands that GitHub's runner registers. act knows a subset. Neither runs a command with another name.
const (
	annotationNames = `error|warning|notice`
	controlNames    = `add-mask|add-matcher|add-path|debug|echo|endgroup|group|internal-set-repo-path|remove-matcher|` +
		`save-state|set-env|set-output|stop-commands`
)

var (
	annotationCommand = model.Pattern(`^::(?:` + annotationNames + `)(?: .*)?::`)
	// A line without its line feed may still get the second ::. For act, a carriage return does not end the line.
	colonCommand   = model.Pattern(`(?i)^::(?:` + controlNames + `)(?:::| .*(?:::|$))`)
	bracketCommand = model.Pattern(`(?i)##(\[(?:` + controlNames + `|` + annotationNames + `)[ \]])`)
)

// EscapeKnownCommands is EscapeCommands for text that may be data, such as CSS or C++. It escapes only what a runner would
// execute, and leaves the annotations that begin with ::.
func EscapeKnownCommands(text []byte) []byte {
	if bytes.Contains(text, []byte("##[")) {
		text = bracketCommand().ReplaceAll(text, []byte(`#\x23$1`))
	}
	return escapeColons(text, colonCommand().Match)
}

// escapeColons replaces the first colon of each line that begins with ::, if isCommand accepts the text from that colon on.
func escapeColons(text []byte, isCommand func(rest []byte) bool) []byte {
	if !bytes.Contains(text, []byte("::")) {
		return text
	}
	escaped, end := make([]byte, 0, len(text)), 0
	for line := range runnerLines(text) {
		end += len(line)
		if rest := TrimIndent(line); bytes.HasPrefix(rest, []byte("::")) && isCommand(text[end-len(rest):]) {
			escaped = append(append(escaped, line[:len(line)-len(rest)]...), `\x3a`...)
			line = rest[1:]
		}
		escaped = append(escaped, line...)
	}
	return escaped
}

// EscapeCommandsJSON is EscapeCommands for a JSON document. Its value stays the
// same: ##[ occurs only inside strings, and no line begins with a colon.
func EscapeCommandsJSON(doc []byte) []byte {
	return bytes.ReplaceAll(doc, []byte("##["), []byte(`#\u0023[`))
}
