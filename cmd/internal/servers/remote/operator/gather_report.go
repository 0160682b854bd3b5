package operator

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// gatherReport is the JSON output of `settle gather`.
type gatherReport struct {
	File      string              `json:"file"`
	IsWritten bool                `json:"written"`
	Changes   []factChange        `json:"changes"`
	Failures  []factsfile.Failure `json:"failures"`
	Hosts     []relayed           `json:"hosts"`
}

type factChange struct {
	manifests.PeerFact
	From json.RawMessage `json:"from"` // null for no value
	To   json.RawMessage `json:"to"`
}

// conclude writes the facts file, and prints the changed and missing facts.
func (g *gathering) conclude() exit.Ending {
	isWhole := !slices.ContainsFunc(g.base.Hosts, func(h hosts.Host) bool { return !g.replies[h.ID].hasAllReads() })
	values := g.Conclude(isWhole)
	changes := g.Compare(values)
	report := gatherReport{File: g.load.Facts().Path, Changes: []factChange{}, Failures: g.ListFailures(values), Hosts: []relayed{}}
	e := rollout.Ending(g.reportHosts(&report))
	isDue := len(changes) > 0 || g.load.Facts().Former != ""
	if isDue && !g.Gather.Check {
		e.Unwritten = g.write(values)
		report.IsWritten = e.Unwritten == nil
	}
	switch {
	case e.Unwritten != nil:
		g.Publish.Err.PrintError(e.Unwritten.Error())
		e.Refused = nil
	case len(report.Failures) > 0:
		e.Refused.Code, e.Refused.Topic = exit.Failed, "rollouts"
	}
	e.IsPending = g.Gather.Check && isDue
	switch {
	case g.Format == "json":
		for _, c := range changes {
			report.Changes = append(report.Changes, factChange{c.PeerFact, []byte(cmp.Or(c.From, "null")), []byte(cmp.Or(c.To, "null"))})
		}
		g.print(escape.Invisible(render.Document(report)))
	case !g.Publish.Quiet:
		g.print([]byte(describeChanges(changes) + escape.Line(report.summarize(len(changes), len(values.List()))) + "\n"))
	}
	return e
}

func (g *gathering) write(values factsfile.Values) error {
	file := g.load.Facts()
	text, err := file.Encode(values)
	if err == nil {
		err = publish.ReplaceFile(file.Path, text)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", file.Path, model.WithoutPath(err))
	}
	return nil
}

// reportHosts adds the queried hosts to report, prints the failures, and returns the hosts' outcomes.
func (g *gathering) reportHosts(report *gatherReport) (outcomes []runinfo.HostRun) {
	for _, h := range slices.Concat(g.base.Hosts, g.Gather.inventory.outsiders) {
		if r := g.replies[h.ID]; r != nil {
			g.printMessages(&r.outcome, r.said)
			outcomes = append(outcomes, r.outcome)
			report.Hosts = append(report.Hosts, relayed{Host: h.Name, ExitCode: r.outcome.ExitCode, Error: r.outcome.Error})
		}
	}
	for _, f := range report.Failures {
		advice := "apply what creates it, or declare a fact with a default"
		if g.replies[f.Host] == nil {
			advice = "read the facts of a group without that host"
		}
		if f.IsKept {
			advice = "the previous value stays until the host has a new one, or you delete it from " + report.File
		}
		g.Publish.Err.PrintError(escape.Line(fmt.Sprintf("gather %s: %s; %s", f.PeerFact, f.Cause, advice)))
	}
	return outcomes
}

func describeChanges(changes []factsfile.Change) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, c := range changes {
		sign, shown := "~", value.Show(c.From)+" → "+value.Show(c.To)
		switch {
		case c.From == "":
			sign, shown = "+", value.Show(c.To)
		case c.To == "":
			sign, shown = "-", value.Show(c.From)
		}
		_, _ = fmt.Fprintf(table, "%s %s\t%s\t%s\n", sign, escape.Line(c.Host), escape.Line(c.Name), escape.Line(shown)) // strings.Builder never fails
	}
	_ = table.Flush()
	return text.String()
}

func (r *gatherReport) summarize(changes, values int) string {
	switch {
	case r.IsWritten && changes == 0:
		return r.File + ": written with the new name of the manifest; commit it"
	case r.IsWritten:
		return r.File + ": " + model.CountNoun(changes, "change") + " written; review the file, and commit it"
	case changes > 0:
		return r.File + ": " + model.CountNoun(changes, "change") + " not written"
	}
	return r.File + ": " + model.CountNoun(values, "value") + ", no change"
}
