package health

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
)

// These phrases are here because a fault has a text, which the host words. The reports use them too.

// HoldAdvice says how a hold ends. The correction comes first, because --again brings the bad change back.
const HoldAdvice = "correct the manifest and apply; if you have fixed the cause elsewhere, apply --again repeats the change"

// DescribeHold says what an undo has taken back, or returns "".
func (h *Status) DescribeHold() string {
	if h.Held == nil {
		return ""
	}
	var texts []string
	for _, held := range h.Held.ListHolds() {
		texts = append(texts, describeUndone(&held))
	}
	return strings.Join(texts, "; ")
}

func describeUndone(h *model.SingleHold) string {
	if h.HasFailed {
		return ListSome(h.Resources) + " has failed, and is held"
	}
	text := ListSome(h.Resources) + " were undone"
	if len(h.Resources) == 1 {
		text = h.Resources[0] + " was undone"
	}
	if len(h.Worse) > 0 {
		text += ": " + ListSome(h.Worse) + " failed"
	}
	return text
}

// ListSome names one or two ids, and counts a longer list: the line of a host is short.
func ListSome(ids []string) string {
	if len(ids) > 2 {
		return fmt.Sprintf("%s and %d more", ids[0], len(ids)-1)
	}
	return strings.Join(ids, " and ")
}
