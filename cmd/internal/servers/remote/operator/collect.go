package operator

import (
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
)

// Collector receives one host's outcome and standard output. redact hides that host's secrets.
type Collector func(outcome *runinfo.HostRun, out string, redact func(string) string)

// collect calls c.Collect for each host, including failed hosts. load may be nil.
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
