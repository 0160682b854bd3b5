package kit

import (
	"fmt"
	"strconv"
	"strings"
)

// contextLines is how many unchanged lines a diff needs on each side of its changes.
const contextLines = 3

// trimCommon cuts the common leading and trailing lines that a diff would not show, and returns the number of leading lines
// cut. This keeps the diff of a small edit cheap in a large file.
func trimCommon(before, after string) (skipped int, _, _ string) {
	const stride = 256
	shorter := min(len(before), len(after))
	start := 0
	for _, step := range []int{stride, 1} {
		for start+step <= shorter && before[start:start+step] == after[start:start+step] {
			start += step
		}
	}
	same := 0
	for _, step := range []int{stride, 1} {
		for start+same+step <= shorter && before[len(before)-same-step:][:step] == after[len(after)-same-step:][:step] {
			same += step
		}
	}
	for range contextLines + 1 { // one extra round for the rest of the changed line
		start = max(strings.LastIndexByte(before[:start], '\n'), 0)
		_, rest, _ := strings.Cut(before[len(before)-same:], "\n")
		same = len(rest)
	}
	if start > 0 {
		start++
	}
	return strings.Count(before[:start], "\n"), before[start : len(before)-same], after[start : len(after)-same]
}

// shiftHunk adds by to the line numbers in a hunk header, such as "@@ -1,3 +1,4 @@".
func shiftHunk(head string, by int) string {
	words := strings.Fields(head)
	for i := 1; i <= 2; i++ {
		first, count, _ := strings.Cut(words[i][1:], ",")
		n, _ := strconv.Atoi(first) // we generated the header, so it is valid
		words[i] = fmt.Sprintf("%c%d,%s", words[i][0], n+by, count)
	}
	return strings.Join(words, " ") + "\n"
}
