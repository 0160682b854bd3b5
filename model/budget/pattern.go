package budget

import (
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	repetition = model.Pattern(`(\)?)\{(?:\d+,)?(\d{1,4}),?\}`)
	wideRange  = model.Pattern(`-(\\+x\{|[^[:ascii:]])`)
)

// SizeOfPattern returns the CodeBytes for compiling a text that is a regular expression, or
// may hold some. It is more than its length for the forms that package regexp writes out:
// repetitions such as {1000}, Unicode classes, and ranges that ignore case.
func SizeOfPattern(text string) int {
	const (
		mostCopies            = 1000 // package regexp refuses more
		classBytes, foldBytes = 100, 5000
		mostBytes             = 1 << 30
	)
	if !strings.ContainsAny(text, `{\?`) {
		return len(text)
	}
	classes := strings.Count(text, `\p`) + strings.Count(text, `\P`)
	size, copies, atom := int64(len(text)+classBytes*classes), 1, 1
	if classes > 0 {
		atom = classBytes
	}
	if strings.Contains(text, "(?") {
		size += foldBytes * int64(len(wideRange().FindAllStringIndex(text, -1)))
	}
	for _, m := range repetition().FindAllStringSubmatch(text, -1) {
		times, _ := strconv.Atoi(m[2]) // it has digits only
		if isGroup := m[1] != ""; isGroup {
			copies = min(mostCopies, copies*max(1, times))
		} else {
			size += int64(times * atom)
		}
	}
	return int(min(mostBytes, int64(copies)*size))
}
