package redact

import (
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// The limits of the masks of one run. Masks that reach both limits take about two seconds and 400 MB.
const (
	maxMasks     = 10_000
	maxMaskBytes = 12 << 20 // as secret.Admit counts them: with all quoted forms of each value
)

// After a refused mask, these replace the strings that may contain its value.
const (
	hiddenText   = "... hidden: too many masks ..."
	hiddenReason = "all details are hidden: too many masks (the limit is 10,000 values, or fewer long values)"
)

// maskUsage counts the masks of a Set against the limits.
type maskUsage struct{ count, bytes int }

// CountRefusedMasks returns 0 until a mask exceeds the limits. The number then grows with each chunk of output that has
// a new mask.
func (s *Set) CountRefusedMasks() int64 { return s.refusals.Load() }

// hasRefused reports whether a mask has exceeded the limits. s then cannot know which strings contain a secret.
func (s *Set) hasRefused() bool { return s != nil && s.refusals.Load() > 0 }

// isIdle reports whether s leaves every string unchanged.
func (s *Set) isIdle() bool { return s.current() == nil && !s.hasRefused() }

// admitMask counts a new value against the limits, and reports whether s may add it. After one refusal it refuses
// every new value.
func (s *Set) admitMask(value string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.values[value] {
		return true
	}
	if s.refusals.Load() == 0 {
		s.masks.count++
		secret.Admit([]string{value}, func(bytes int) bool {
			s.masks.bytes += bytes
			return s.masks.bytes <= maxMaskBytes
		})
	}
	if s.masks.count > maxMasks || s.masks.bytes > maxMaskBytes {
		s.refusals.Add(1)
		return false
	}
	return true
}

// dropOutput returns a filter that replaces the rest of a stream by one line.
func dropOutput() func(text []byte) []byte {
	notice := []byte("\n" + hiddenText + "\n")
	return func(text []byte) (shown []byte) {
		if len(text) > 0 {
			shown, notice = notice, nil
		}
		return shown
	}
}

// explainHidden gives each failed resource a reason again, after Redact has hidden the original reason.
func explainHidden(resources []model.ResourceReport) {
	for i := range resources {
		switch r := &resources[i]; {
		case r.Status != model.Failed:
		case r.Signal != "":
			r.Reason = "killed by " + r.Signal + "; " + hiddenReason
		case r.Exit != nil && *r.Exit != 0:
			r.Reason = fmt.Sprintf("exit %d; %s", *r.Exit, hiddenReason)
		default:
			r.Reason = hiddenReason
		}
	}
}
