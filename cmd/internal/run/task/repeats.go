package task

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// maxReasons limits the reasons of a repeat, because thousands of steps may share one dependency.
const maxReasons = 3

// repeat counts the runs of a command that a dry run predicts after its first run, and that have one status.
type repeat struct {
	status  model.Status
	count   int
	reasons []string // distinct; at most one more than maxReasons
}

// addRepeat adds a predicted run to the repeats of its command.
func addRepeat(repeats []repeat, o *model.Result) []repeat {
	at := slices.IndexFunc(repeats, func(r repeat) bool { return r.status == o.Status })
	if at < 0 {
		at, repeats = len(repeats), append(repeats, repeat{status: o.Status})
	}
	r := &repeats[at]
	r.count++
	if len(r.reasons) <= maxReasons && !slices.Contains(r.reasons, o.Reason) {
		r.reasons = append(r.reasons, o.Reason)
	}
	return repeats
}

// describeRepeats returns the text that follows the reason of a command's first run.
func describeRepeats(repeats []repeat) string {
	var text strings.Builder
	for _, r := range repeats {
		times, reasons := "", r.reasons
		if r.count > 1 {
			times = fmt.Sprintf(" %d times", r.count)
		}
		if len(reasons) > maxReasons {
			reasons = append(slices.Clone(reasons[:maxReasons]), "for other reasons")
		}
		status := strings.ReplaceAll(r.status.String(), "_", " ")
		fmt.Fprintf(&text, "; then %s again%s: %s", status, times, strings.Join(reasons, "; or "))
	}
	return text.String()
}
