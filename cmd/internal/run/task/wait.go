package task

import (
	"fmt"
	"math"
	"os"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

// defaultWait is how long a call without --lock-timeout waits for the lock.
const defaultWait = 10 * time.Minute

// maxRereads limits how often a call restarts with outdated facts if it has seen no other run hold the lock. A short
// run may have written to the journal unnoticed, but so does a fact that calls settle, and that would repeat forever.
const maxRereads = 20

// Wait decides for which holders of the lock a call waits. One Wait serves all attempts of the call. A nil Wait allows none.
type Wait struct {
	Deadline time.Time

	rereadsLeft int  // see TakeReread
	isExplicit  bool // --lock-timeout is given
}

// NewWait returns the Wait for the value of --lock-timeout, which is nil without the flag. It returns nil for 0.
func NewWait(timeout *time.Duration) *Wait {
	switch {
	case timeout == nil:
		return &Wait{Deadline: time.Now().Add(defaultWait), rereadsLeft: maxRereads}
	case *timeout <= 0:
		return nil
	}
	return &Wait{Deadline: time.Now().Add(*timeout), rereadsLeft: maxRereads, isExplicit: true}
}

// NoteOtherRun records that the call has seen another run with the lock. Only the deadline then limits TakeReread.
func (w *Wait) NoteOtherRun() { w.rereadsLeft = math.MaxInt }

// TakeReread reports whether the call may begin anew because its facts are outdated, and counts that attempt.
func (w *Wait) TakeReread() bool {
	w.rereadsLeft--
	return w.rereadsLeft >= 0 && time.Now().Before(w.Deadline)
}

// Allows reports whether a call of the manifest in dir waits for holder.
func (w *Wait) Allows(dir string, holder *journal.Holder) bool {
	if w == nil || !time.Now().Before(w.Deadline) {
		return false
	}
	return !IsNestedIn(holder) && w.ExplainRefusal(dir, holder) == ""
}

// ExplainRefusal returns why the default wait does not apply to holder, as the end of a message, or "".
func (w *Wait) ExplainRefusal(dir string, holder *journal.Holder) string {
	switch {
	case w == nil, w.isExplicit, holder.Run == "": // a command such as settle forget holds the lock only briefly
		return ""
	case holder.Dir == "":
		return "; its checkout is unknown, so only --lock-timeout TIME waits for it"
	case !isSameDir(dir, holder.Dir): // the waiting call could deploy an older commit last
		return "; it runs in " + holder.Dir + ", and only --lock-timeout TIME waits for another checkout"
	case isInPipelineWith(holder): // each would wait for the other
		return "; both calls seem to be in one pipeline: pass the data through a file, or give --lock-timeout TIME to wait"
	}
	return ""
}

// isInPipelineWith reports whether settle and holder seem to be stages of one pipeline. Such stages share neither input
// nor output. The parallel jobs of make or of a script may have different inputs, but share their output or write to files.
func isInPipelineWith(holder *journal.Holder) bool {
	input, output := proc.IdentifyPipes()
	return holder.Group == proc.OwnGroup() && holder.InputPipe != input && holder.OutputPipe != output
}

func isSameDir(a, b string) bool {
	first, _ := os.Stat(a) // SameFile is false for nil
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// Describe returns the message that precedes a wait. m is the manifest of the call.
func (w *Wait) Describe(m *model.Manifest, held *journal.Held) string {
	left := max(time.Until(w.Deadline).Round(time.Second), time.Second)
	text := fmt.Sprintf("waiting up to %s, because %v", left, held)
	if advice := AdviseOnHolder(m, &held.Holder); advice != "" {
		text += "\n" + advice
	}
	return text
}
