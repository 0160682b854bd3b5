package operator

import (
	"bytes"
	"cmp"
	"context"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
)

// execute implements `settle run`: it runs a shell command on the hosts, and prints their output.
func (c *Command) execute(ctx context.Context, run *rollout.Run) exit.Ending {
	defer c.passSignals(ctx, run)()
	run.Show = c.newShow(nil)
	results := run.Execute(ctx, c.batches, c.Shell)
	if c.Format == "json" {
		list := make([]relayed, len(results))
		for n, o := range run.Outcomes {
			list[n] = relayed{Host: o.Host, ExitCode: o.ExitCode, Error: o.Error, Result: render.Document(results[n])}
		}
		c.print(escape.Invisible(render.Document(map[string][]relayed{"hosts": list})))
	} else {
		c.print(describeExecuted(run.Outcomes, results, c.Publish.Quiet))
	}
	e := rollout.Ending(run.Outcomes)
	e.Cause = context.Cause(ctx)
	return e
}

// describeExecuted formats each distinct result once, under the names of the hosts that produced it.
func describeExecuted(outcomes []runinfo.HostRun, results []*client.Executed, onlyFailures bool) []byte {
	type shown struct {
		failure, output string
		isTruncated     bool
	}
	var distinct []shown
	hosts := map[shown][]string{}
	for n, o := range outcomes {
		e := cmp.Or(results[n], &client.Executed{})
		s := shown{o.Error, e.Output, e.Truncated}
		if hosts[s] == nil && (s.failure != "" || !onlyFailures) {
			distinct = append(distinct, s)
		}
		hosts[s] = append(hosts[s], o.Host)
	}
	blocks := make([][]byte, len(distinct))
	for i, s := range distinct {
		if s.output == "" {
			s.failure = cmp.Or(s.failure, "no output")
		}
		text := []byte(escape.Text(strings.TrimSpace(strings.Join(hosts[distinct[i]], ", ")+": "+s.failure)) + "\n")
		for line := range strings.Lines(s.output) {
			text = append(append(text, escape.Line(strings.TrimRight(line, "\r\n"))...), '\n')
		}
		if blocks[i] = text; s.isTruncated {
			blocks[i] = append(text, "(the rest of the output is cut)\n"...)
		}
	}
	return bytes.Join(blocks, []byte("\n"))
}
