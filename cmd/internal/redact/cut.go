package redact

import (
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// droppedMark matches the line that replaces the middle of a command's output when the output is truncated.
var droppedMark = model.Pattern(`\n\.\.\. [0-9]+ bytes dropped \.\.\.\n`)

// redactAtCut redacts partial secrets on either side of droppedMark. Output is truncated before this set is applied, so the
// cut can fall inside a secret.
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
