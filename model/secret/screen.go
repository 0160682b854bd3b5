package secret

import (
	"bytes"
	"strings"
)

// This file hides a secret that a pager or an editor has cut at the edge of a row. Such a program draws each row when it scrolls
// into view, so the stream may never have the whole secret.

// minPiece is the length from which a piece of a long secret is hidden. Shorter pieces are often ordinary words.
const minPiece = 8

// screenSwitches are the control sequences that a program prints when it takes the screen, if h follows, and when it leaves the
// screen, if l follows: the mode of the cursor keys, and the alternate screen.
var screenSwitches = []string{"\x1b[?1", "\x1b[?1049"}

// minCutStart is the length from which the start of a secret is hidden at the end of a row, although no program has the screen.
// It exceeds minPiece, because such output is stored, and a secret may begin with https:// or an ordinary word.
const minCutStart = 12

// hideCutStart hides the start of a value that precedes the carriage return at offset end. On a terminal, a program such as ps
// cuts its lines to the window. next is the state after that byte.
func (f *filter) hideCutStart(end int, next int32) {
	nodes := f.redactor.nodes
	if n := nodes[f.at]; n.depth >= minCutStart && n.found < n.depth && nodes[next].depth <= n.depth {
		f.add(f.findStart(end, n.depth), end)
	}
}

// findSwitch returns the offset of the last of screenSwitches that ends with final, or -1.
func findSwitch(text []byte, final string) int {
	last := -1
	for _, start := range screenSwitches {
		last = max(last, bytes.LastIndex(text, []byte(start+final)))
	}
	return last
}

// hideOnScreen returns text without the pieces of values, if a program has the screen. Otherwise it returns text unchanged.
func (f *filter) hideOnScreen(text []byte) []byte {
	hasScreen := f.hasScreen
	if bytes.Contains(text, []byte(screenSwitches[0])) {
		if on, off := findSwitch(text, "h"), findSwitch(text, "l"); on != off {
			f.hasScreen, hasScreen = on > off, hasScreen || on >= 0
		}
	}
	if !hasScreen {
		return text
	}
	out := make([]byte, 0, len(text))
	for len(text) > 0 {
		length := bytes.IndexFunc(text, func(r rune) bool { return r < ' ' })
		if length < 0 {
			length = len(text)
		}
		out, text = append(out, f.hideEdges(string(text[:length]))...), text[length:]
		length = measureControl(text)
		out, text = append(out, text[:length]...), text[length:]
	}
	return out
}

// measureControl returns the length of the control character or escape sequence at the start of text, which may be empty.
func measureControl(text []byte) int {
	if len(text) < 2 || text[0] != esc {
		return min(len(text), 1)
	}
	if length, _ := measureEscape(text); length > 0 {
		return length
	}
	if text[1] == 'M' { // scrolls back by a row
		return 2
	}
	return 1
}

// hideEdges replaces the end of a value at the start of run, and the start of a value at the end of run. It replaces all of run
// if that is the middle of a value. run is the text between two control characters, and spaces around it do not count.
func (f *filter) hideEdges(run string) string {
	text := strings.Trim(run, " ")
	if len(text) < MinLength {
		return run
	}
	head, tail := 0, 0
	for _, value := range f.redactor.texts {
		shortest := max(MinLength, min(minPiece, (len(value)+1)/2))
		if len(text) >= shortest && strings.Contains(value, text) {
			return strings.Replace(run, text, f.replacement, 1)
		}
		head = max(head, measureOverlap(value, text, shortest))
		tail = max(tail, measureOverlap(text, value, shortest))
	}
	hidden := text[head:max(head, len(text)-tail)]
	if head > 0 {
		hidden = f.replacement + hidden
	}
	if tail > 0 {
		hidden += f.replacement
	}
	return strings.Replace(run, text, hidden, 1)
}

// measureOverlap returns the length of the longest end of first with which second begins, or 0 if that is less than shortest.
func measureOverlap(first, second string, shortest int) int {
	if len(second) < shortest || !strings.Contains(first, second[:shortest]) {
		return 0
	}
	for length := min(len(first), len(second)); length >= shortest; length-- {
		if strings.HasSuffix(first, second[:length]) {
			return length
		}
	}
	return 0
}
