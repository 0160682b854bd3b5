package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/capture"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// fetch captures this machine or one remote host. On failure it prints the error and returns nil.
func (c *captureCommand) fetch(a *app, p *capture.Project, ask model.SurveyAsk) (found *model.Capture, endings []exit.Ending) {
	if !c.Remote.IsRemote() {
		p.Host, _ = os.Hostname() // only used to name the project
		ask.Dir = p.FindDir()
		return c.survey(a, ask)
	}
	var flags *operator.Flags
	var answer string
	e := c.askHosts(a, ask, func(remote *operator.Command) {
		flags, remote.Receive = remote.Flags, func(host, out string) { p.Host, answer = host, out }
	})
	c.Remote, p.IsRemote = flags.Targets, true // so that the later plan does not prompt for passwords again
	if exit.Code(e) != exit.OK || c.Remote.ListHosts {
		return nil, []exit.Ending{e}
	}
	if json.Unmarshal([]byte(answer), &found) != nil {
		return nil, a.printRefusal(exit.Refuse(exit.Failed, "%s: the answer of the host is cut off: capture fewer files at a time", p.Host))
	}
	return found, nil
}

// readProject loads the existing manifest, if any, into p, and sets p.Validate.
func (c *captureCommand) readProject(a *app, p *capture.Project) {
	load := func() *scope.Project {
		return a.loadAlone(p.Manifest, project.LoadOptions{Mode: mode.Validate}, c.valueFlags)
	}
	p.IsOfSite = c.Remote.Hosts != nil
	if !p.IsNew() {
		l := load()
		p.Loaded, p.Variables = l.Whole, manifests.Variables(l.Source)
	}
	p.Validate = func() error {
		problems := load().Report.Problems
		if len(problems) > 0 {
			return errors.New(strings.TrimSpace(problems[0].ID + " " + problems[0].Message))
		}
		return nil
	}
}

// checkOneHost rejects flags that would write one machine's capture into the project as if it applied to every host in the
// inventory.
func (c *captureCommand) checkOneHost(p *capture.Project) *exit.Refusal {
	if c.Remote.Self() != "" {
		return exit.Refuse(exit.Usage, "what is written is for one host: select it with --limit, without --as and %s", operator.AsVariable)
	}
	var own operator.Targets
	if c.Remote.Hosts == nil && own.Resolve(p.Manifest) == nil && own.IsRemote() {
		return exit.Refuse(exit.Usage, "%s names hosts, and what is written is for one of them: select it with --limit, without --ssh and --local", p.Manifest)
	}
	return nil
}

// write saves a capture in the project, and then runs a plan for the resources it wrote.
func (c *captureCommand) write(a *app, p *capture.Project, ask model.SurveyAsk) []exit.Ending {
	if refused := c.checkOneHost(p); refused != nil {
		return a.printRefusal(refused)
	}
	found, endings := c.fetch(a, p, ask)
	if found == nil {
		return endings
	}
	c.readProject(a, p)
	ctx, stop := a.signals.Watch(context.Background(), time.Minute) // a signal must not leave the project half written
	written, err := p.Write(ctx, found)
	stop()
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Unwritten, Err: err})
	}
	if c.onlyOwns() && len(found.Findings) > 0 {
		written.Notes = append(written.Notes, "--own alone writes no new resource: add --all for what the project does not cover")
	}
	switch {
	case c.Output == "json":
	case a.Quiet:
		a.print([]byte(capture.DescribeNotes(&written)))
	default:
		a.print([]byte(capture.DescribeWritten(&found.Survey, &written, a.Verbose)))
	}
	ids := slices.Clone(written.Resources)
	for _, edit := range found.Edits {
		if edit.Source == "" && edit.Secret == "" { // not written to a source file, so show it in the plan
			ids = append(ids, edit.ID)
		}
	}
	out, planned := a.out, &bytes.Buffer{}
	if c.Output == "json" {
		a.out = terminal.NewStream(planned)
	}
	if len(ids) > 0 {
		endings = c.plan(a, p.Manifest, ids)
	}
	a.out.Flush()
	a.out = out
	if c.Output == "json" {
		a.printCapture(captureReport{Survey: found.Survey, Written: &written, Plan: planned.Bytes()})
	}
	for _, r := range written.LeftOut {
		endings = append(endings, a.printRefusal(exit.Refuse(exit.Failed, "%s is not written: %s", r.ID, r.Reason))...)
	}
	return endings
}

// onlyOwns reports whether --own was given without --all or any paths. It assumes that c.writes() is true.
func (c *captureCommand) onlyOwns() bool { return !c.All && len(c.Words) == 0 }

// plan runs `settle plan` for the given resources, passing on the flags that it shares with `settle capture`.
func (c *captureCommand) plan(a *app, manifest string, ids []string) []exit.Ending {
	plan := &planCommand{valueFlags: c.valueFlags, Remote: operator.Flags{Targets: c.Remote}}
	plan.Manifests, plan.Output, plan.CI, plan.StateDir = []string{manifest}, c.Output, "none", c.StateDir
	a.args = slices.DeleteFunc(passFlags(a.commands(), "capture", a.args), func(arg string) bool { return arg == "--detailed-exitcode" })
	if c.Manifest != "" {
		plan.Only = ids
	}
	for _, id := range plan.Only {
		a.args = append(a.args, "--only="+id)
	}
	return plan.run(a)
}
