package operator

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// CollectStatus returns a collector that adds the status of each host to a site, or the reason why the host gave none.
func CollectStatus(site *health.SiteStatus) Collector {
	return func(outcome *runinfo.HostRun, answer string, redact func(string) string) {
		var h health.Status
		switch {
		case outcome.Connection != "":
			h = health.Status{State: health.HostUnreachable, ExitCode: exit.Later, Error: explainSilence(outcome)}
		case outcome.ExitCode != exit.OK, !client.Decode([]byte(answer), &h):
			h = health.NewUnknown(cmp.Or(outcome.Error, "the host has sent no status"))
		}
		h.Host = outcome.Host
		adoptStatus(&h, redact)
		site.Hosts = append(site.Hosts, h)
	}
}

// adoptStatus hides the secrets that the host does not know, and restores what its JSON lacks.
func adoptStatus(h *health.Status, redact func(string) string) {
	if h.Last != nil && h.Error != "" { // redact may have to open vaults
		h.Error = redact(h.Error)
	}
	if h.Rejected != nil {
		h.Rejected.Error = redact(h.Rejected.Error)
	}
	for i := range h.Runs {
		run := &h.Runs[i]
		run.Running = h.Running != nil && h.Running.Run == run.Run
		if run.Refusal != "" {
			run.Refusal = redact(run.Refusal)
		}
		if run.Report != nil {
			run.Report.Redact(redact)
		}
	}
}

// CollectFaults is CollectStatus for settle check. The host has hidden the secrets that it knows.
func CollectFaults(site *health.SiteFaults) Collector {
	return func(outcome *runinfo.HostRun, answer string, _ func(string) string) {
		var h health.Faults
		switch {
		case outcome.Connection != "":
			h = health.Faults{ExitCode: exit.Later, Error: explainSilence(outcome)}
		case outcome.ExitCode != exit.OK, !client.Decode([]byte(answer), &h):
			h = health.Faults{ExitCode: exit.Failed, Error: cmp.Or(outcome.Error, "the host has sent no answer")}
		}
		h.Host = outcome.Host
		h.Faults = append([]model.Fault{}, h.Faults...) // the JSON has a list, never null
		site.Hosts = append(site.Hosts, h)
	}
}

// explainSilence returns why a host has not answered, without the word that its line has already.
func explainSilence(outcome *runinfo.HostRun) string {
	return strings.TrimPrefix(outcome.Error, "unreachable: ")
}
