package escape

import (
	"bytes"
	"regexp"
	"sync"
)

// colorCode matches an escape sequence that sets a colour or a style; the group is the sequence itself.
// tput writes "select ASCII" before it, and grep and gcc write "erase the rest of the line" after it.
// These two are part of the match, so that they are dropped instead of being spelled out.
var colorCode = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?:\x1b\(B)?(\x1b\[[0-9;:]*m)(?:\x1b\[K)?`)
})

// StripColors returns a text without its colour codes.
func StripColors(text string) string { return colorCode().ReplaceAllString(text, "") }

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
