package budget

import (
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	patternToken = model.Pattern(`(?s)\\[pPx]\{\w*\}|\\.|\{(?:\d+,)?(\d{1,4}),?\}|.`)
	wideRange    = model.Pattern(`-(\\+x\{|[^[:ascii:]])`)
)

// maxPattern is more than any budget allows.
const maxPattern = 1 << 25

// SizeOfPattern returns the CodeBytes for compiling a text that is a regular expression, or
// may hold some. Package regexp keeps a table for each repetition of a Unicode class, and
// writes out ranges that ignore case.
func SizeOfPattern(text string) int {
	const classBytes, foldBytes = 40, 5000
	size := int64(CountStates(text))
	if classes := strings.Count(text, `\p`) + strings.Count(text, `\P`); classes > 0 {
		size += classBytes * (size - int64(len(text)-classes))
	}
	if strings.Contains(text, "(?") {
		size += foldBytes * int64(len(wideRange().FindAllStringIndex(text, -1)))
	}
	return int(min(maxPattern, size))
}

// CountStates estimates the states of a regular expression: its length after repetitions
// such as {1000} are written out.
func CountStates(text string) int {
	if !strings.Contains(text, "{") || len(text) > works[CodeBytes].most {
		return len(text)
	}
	var size, last int64 // of the text so far, and of the part that a repetition would repeat
	var groups []int64   // the size at each open parenthesis
	for _, m := range patternToken().FindAllStringSubmatch(text, -1) {
		times, _ := strconv.ParseInt(m[1], 10, 64) // 0 for another token
		size, last = min(maxPattern, size+int64(len(m[0]))+times*last), 1
		switch {
		case m[0] == "(":
			groups = append(groups, size)
		case m[0] == ")" && len(groups) > 0:
			last, groups = size-groups[len(groups)-1], groups[:len(groups)-1]
		}
	}
	return int(size)
}
