package redact

import (
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// droppedMark matches the line that the runner puts in place of the middle of a long output.
var droppedMark = model.Pattern(`\n\.\.\. [0-9]+ bytes dropped \.\.\.\n`)

// redactAtCut redacts the parts of values that remain on both sides of the dropped middle of an output.
// The runner cuts the output before this set is applied, so the cut can be inside a value.
func (s *Set) redactAtCut(output string) string {
	at := droppedMark().FindStringIndex(output)
	if at == nil {
		return output
	}
	head, mark, tail := output[:at[0]], output[at[0]:at[1]], output[at[1]:]
	inHead, inTail := 0, 0
	s.mu.Lock()
	defer s.mu.Unlock()
	for value := range s.values {
		for n := secret.MinLength; n < len(value); n++ {
			if strings.HasSuffix(head, value[:n]) {
				inHead = max(inHead, n)
			}
			if strings.HasPrefix(tail, value[len(value)-n:]) {
				inTail = max(inTail, n)
			}
		}
	}
	if inHead > 0 {
		head = head[:len(head)-inHead] + "***"
	}
	if inTail > 0 {
		tail = "***" + tail[inTail:]
	}
	return head + mark + tail
}
