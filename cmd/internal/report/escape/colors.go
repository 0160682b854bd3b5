package escape

import (
	"bytes"

	"github.com/settle-cm/settle/model"
)

// colorCode matches an ANSI colour or style sequence, captured as group 1. The match also includes the "select ASCII" code
// that tput writes before it, and the "erase to end of line" code that grep and gcc write after it, so that both are
// dropped instead of escaped.
var colorCode = model.Pattern(colorPattern)

const colorPattern = `(?:\x1b\(B)?(\x1b\[[0-9;:]*m)(?:\x1b\[K)?`

// StripColors removes ANSI colour codes from text.
func StripColors(text string) string { return colorCode().ReplaceAllString(text, "") }

// colorRun matches adjacent colour codes.
var colorRun = model.Pattern("(?:" + colorPattern + ")+")

// maxColorRun is how many bytes of adjacent escape sequences package secret skips inside a secret.
const maxColorRun = 256

// StripColorsOfRedacted is StripColors for a text whose secrets are already hidden. It keeps a run of codes that is longer
// than the redactor skips, because removing that run could join the two halves of a secret.
func StripColorsOfRedacted(text string) string {
	return colorRun().ReplaceAllStringFunc(text, func(run string) string {
		if len(run) > maxColorRun {
			return run
		}
		return ""
	})
}

// AppendColoredLine is AppendLine, but keeps the colour codes. It resets the colour at the end
// of the line, because the next line may belong to another command.
func AppendColoredLine(to, line []byte) []byte {
	if bytes.IndexByte(line, 0x1b) < 0 {
		return AppendLine(to, line)
	}
	const reset = "\x1b[0m"
	done, needsReset := 0, false
	for _, at := range colorCode().FindAllSubmatchIndex(line, -1) {
		code := line[at[2]:at[3]]
		to = append(AppendLine(to, line[done:at[0]]), code...)
		done = at[1]
		needsReset = string(code) != reset
	}
	to = AppendLine(to, line[done:])
	if needsReset {
		to = append(to, reset...)
	}
	return to
}
