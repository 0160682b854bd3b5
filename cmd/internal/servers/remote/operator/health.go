package operator

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/model"
)

// CollectStatus returns a Collector that appends each host's status, or its error, to site.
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

// adoptStatus redacts secrets that the host could not, and restores fields that its JSON omits.
func adoptStatus(h *health.Status, redact func(string) string) {
	if h.Last != nil && h.Error != "" { // skip redact if possible: it may have to decrypt vaults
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

// CollectFaults is like CollectStatus, for `settle check`. The host has already redacted the secrets that it has.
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
		h.Faults = append([]model.Fault{}, h.Faults...) // encode as [], never null
		site.Hosts = append(site.Hosts, h)
	}
}

// explainSilence returns a host's connection error without the prefix "unreachable", which the output already shows.
func explainSilence(outcome *runinfo.HostRun) string {
	return strings.TrimPrefix(outcome.Error, "unreachable: ")
}
