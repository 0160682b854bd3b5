package check

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// Site is the result of settle check, and its JSON document.
type Site struct {
	Hosts []render.HostFaults `json:"hosts"`
}

// Receive adds the answer of a host, or the reason why it gave none. The host has hidden the secrets that it knows.
func (s *Site) Receive(outcome *runinfo.HostRun, answer string, _ func(string) string) {
	var h render.HostFaults
	switch {
	case outcome.Connection != "":
		h = render.HostFaults{ExitCode: exit.Later, Error: strings.TrimPrefix(outcome.Error, "unreachable: ")}
	case outcome.ExitCode != exit.OK, !client.Decode([]byte(answer), &h):
		h = render.HostFaults{ExitCode: exit.Failed, Error: cmp.Or(outcome.Error, "the host has sent no answer")}
	}
	h.Host, h.Faults = outcome.Host, append([]model.Fault{}, h.Faults...)
	s.Hosts = append(s.Hosts, h)
}

// Ending returns how the command ends.
func (s *Site) Ending() exit.Ending {
	codes := make([]int, len(s.Hosts))
	for i := range s.Hosts {
		codes[i] = exit.OfHost(s.Hosts[i].ExitCode)
	}
	return exit.OfHosts(codes, false)
}
