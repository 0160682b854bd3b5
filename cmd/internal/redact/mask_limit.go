package redact

import "github.com/settle-cm/settle/model/secret"

// The limits of the masks of one run. Masks that reach both limits take about two seconds and 400 MB.
const (
	maxMasks     = 10_000
	maxMaskBytes = 12 << 20 // as secret.Admit counts them: with all quoted forms of each value
)

// maskUsage counts the masks of a Set against the limits.
type maskUsage struct{ count, bytes int }

// CountRefusedMasks returns 0 until a mask exceeds the limits. The number then grows with each chunk of output that has
// a new mask.
func (s *Set) CountRefusedMasks() int64 { return s.refusals.Load() }

// admitMask reports whether s has value already, or has room for it.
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
	notice := []byte("\n... output hidden: too many masks ...\n")
	return func(text []byte) (shown []byte) {
		if len(text) > 0 {
			shown, notice = notice, nil
		}
		return shown
	}
}
