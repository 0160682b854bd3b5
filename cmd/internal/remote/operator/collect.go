package operator

import (
	"github.com/settle-cm/settle/cmd/internal/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

// Collector gets what a host has printed, or the reason why it has not. redact hides the secrets of that host.
type Collector func(outcome *runinfo.HostRun, out string, redact func(string) string)

// collect hands the output of each host to Collect, which also tells of those that have failed. load may be nil.
func (c *Command) collect(run *rollout.Run, load *payload.Payload) {
	for n := range run.Outcomes {
		said := run.Outputs[n]
		if said.Err != "" {
			c.printMessages(&run.Outcomes[n], said.Err)
		}
		c.Collect(&run.Outcomes[n], said.Out, func(text string) string {
			if load == nil {
				return text
			}
			return load.Redactor(&run.Hosts[n], true).Redact(text)
		})
	}
}
