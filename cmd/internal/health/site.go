package health

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
)

// SiteStatus is the result of `settle status` for all hosts, and its JSON output.
type SiteStatus struct {
	Hosts []Status `json:"hosts"`
}

// Ending returns the exit status of `settle status`.
func (s *SiteStatus) Ending() exit.Ending {
	return combineExitCodes(s.Hosts, func(h *Status) int { return h.ExitCode })
}

// SiteFaults is the result of `settle check` for all hosts, and its JSON output.
type SiteFaults struct {
	Hosts []Faults `json:"hosts"`
}

// Ending returns the exit status of `settle check`.
func (s *SiteFaults) Ending() exit.Ending {
	return combineExitCodes(s.Hosts, func(h *Faults) int { return h.ExitCode })
}

// combineExitCodes combines the hosts' exit codes by the same rules as an apply.
func combineExitCodes[H any](hosts []H, getCode func(*H) int) exit.Ending {
	codes := make([]int, len(hosts))
	for i := range hosts {
		codes[i] = exit.OfHost(getCode(&hosts[i]))
	}
	return exit.OfHosts(codes, false)
}
