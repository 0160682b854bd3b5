package operator

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// relayed is one host's JSON result for a command other than plan or apply.
type relayed struct {
	Host     string          `json:"host"`
	ExitCode int             `json:"exit_code"`
	Error    string          `json:"error"`
	Result   json.RawMessage `json:"result"` // the command's JSON output on the host, or null
}

// relay runs a command other than plan or apply on the hosts, and prints each host's output. load may be nil.
func (c *Command) relay(ctx context.Context, run *rollout.Run, load *payload.Payload) exit.Ending {
	defer c.passSignals(ctx, run)()
	run.Show = c.newShow(nil)
	run.Start(ctx, rollout.Batches{})
	run.Close()
	if c.Collect != nil {
		c.collect(run, load)
		return exit.Ending{Cause: context.Cause(ctx)}
	}
	results := make([]relayed, len(run.Outcomes))
	for n, o := range run.Outcomes {
		said := run.Outputs[n]
		if load != nil && c.Publish.Mode == mode.Show {
			said.Out = redactStored(said.Out, c.Format, load.Redactor(&run.Hosts[n], true).Redact)
		}
		c.printMessages(&o, said.Err)
		results[n] = relayed{Host: o.Host, ExitCode: o.ExitCode, Error: o.Error}
		switch {
		case c.Receive != nil:
			c.Receive(run.Hosts[n].ID, said.Out)
		case c.Format != "json":
			c.printOutput(o.Host, said, len(results) > 1)
		case json.Valid([]byte(said.Out)):
			results[n].Result = []byte(said.Out)
		}
	}
	if c.Format == "json" && c.Receive == nil {
		c.print(escape.Invisible(render.Document(map[string][]relayed{"hosts": results})))
	}
	e := rollout.Ending(run.Outcomes)
	e.Cause = context.Cause(ctx)
	return e
}

// redactStored redacts a stored report that a host printed. JSON is parsed first, so that keys and ids stay intact. Other
// formats cannot be parsed, and are redacted as plain text.
func redactStored(printed, format string, redact func(string) string) string {
	if format != "json" {
		return redact(printed)
	}
	report := client.DecodeReport([]byte(printed))
	if report == nil {
		return redact(printed)
	}
	report.Redact(redact)
	return string(render.JSON([]model.Report{*report}, render.Options{}))
}

// printOutput prints a host's standard output, under its name if there are several hosts.
func (c *Command) printOutput(host string, said wire.Output, hasOthers bool) {
	var text bytes.Buffer
	switch {
	case said.Out == "" || !hasOthers:
	case c.Format == "yaml":
		text.WriteString("--- # " + host + "\n")
	default:
		text.WriteString(host + ":\n")
	}
	for line := range strings.Lines(said.Out) {
		text.WriteString(escape.Line(strings.TrimSuffix(line, "\n")) + "\n")
	}
	c.print(text.Bytes())
}

// checkRelayed rejects several hosts if the command or output format supports only one.
func (c *Command) checkRelayed(hosts int) *exit.Refusal {
	if c.Collect != nil {
		return nil
	}
	if hosts > 1 && c.Receive != nil {
		return exit.Refuse(exit.Usage, "settle %s writes one host at a time: select it with --limit", c.Publish.Mode)
	}
	if hosts < 2 || c.Format == "" || strings.Contains(" text json yaml markdown ", " "+c.Format+" ") {
		return nil
	}
	return &exit.Refusal{Code: exit.Usage, Err: errors.New("-o " + c.Format + " is for one host: select it with --limit")}
}

// printMessages prints a host's standard error or, if that is empty, why the host failed. Failures are printed even with
// -q.
func (c *Command) printMessages(o *runinfo.HostRun, text string) {
	hasFailed := !exit.IsSuccess(o.ExitCode)
	if text == "" && hasFailed {
		text = o.Error
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if hasFailed && c.Publish.Quiet {
			c.Publish.Err.PrintError(o.Host + ": " + strings.TrimPrefix(line, "settle: "))
		} else {
			c.Publish.Err.PrintOutput(c.Publish.Err.LinePrefix(o.Host), []byte(line))
		}
	}
}
