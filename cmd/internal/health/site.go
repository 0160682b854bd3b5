package health

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
)

// SiteStatus is the result of settle status, and its JSON document.
type SiteStatus struct {
	Hosts []Status `json:"hosts"`
}

// Ending returns how settle status ends.
func (s *SiteStatus) Ending() exit.Ending {
	return endAsApply(s.Hosts, func(h *Status) int { return h.ExitCode })
}

// SiteFaults is the result of settle check, and its JSON document.
type SiteFaults struct {
	Hosts []Faults `json:"hosts"`
}

// Ending returns how settle check ends.
func (s *SiteFaults) Ending() exit.Ending {
	return endAsApply(s.Hosts, func(h *Faults) int { return h.ExitCode })
}

// endAsApply returns the ending of an apply whose hosts have these exit codes.
func endAsApply[H any](hosts []H, getCode func(*H) int) exit.Ending {
	codes := make([]int, len(hosts))
	for i := range hosts {
		codes[i] = exit.OfHost(getCode(&hosts[i]))
	}
	return exit.OfHosts(codes, false)
}
