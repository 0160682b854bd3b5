package publish

import (
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/providers/replace"
)

// Hosts publishes a run over ssh. Its hosts have numbers, and the methods for one host are
// called by one goroutine at a time.
type Hosts struct {
	p       *Publisher
	names   []string
	isHeard []bool   // by host: its events are published as they come
	lines   []string // by host: its text in the progress, without a check
}

// NewHosts returns a publisher for some hosts, and publishes the first event.
func NewHosts(o Options, names []string) *Hosts {
	return &Hosts{p: New(o), names: names, isHeard: make([]bool, len(names)), lines: slices.Clone(names)}
}

// Begin starts to show the progress of so many hosts.
func (h *Hosts) Begin(total int) { h.p.progress.BeginSome(total, len(h.names)) }

// End removes the progress.
func (h *Hosts) End() { h.p.progress.End() }

// Hide removes the progress until the returned function is called. One caller at a time has the terminal.
func (h *Hosts) Hide() (show func()) { return h.p.progress.Hide() }

// Started adds a host to the progress.
func (h *Hosts) Started(n int) { h.p.progress.Started(n, h.names[n]) }

// Finished removes a host from the progress.
func (h *Hosts) Finished(n int, failed bool) { h.p.progress.Finished(n, failed) }

// Event publishes an event that a host has sent. The first and the last come from Report.
func (h *Hosts) Event(n int, e runinfo.Event) {
	host := h.names[n]
	switch {
	case e.Type == runinfo.EventRunStarted:
		h.isHeard[n] = true
	case e.Type == runinfo.EventResourceStarted:
		h.lines[n] = host + " " + e.ID
		h.p.progress.Rename(n, h.lines[n])
	case e.Type == runinfo.EventCheckStarted:
		h.p.progress.Rename(n, host+" "+e.ID)
	case e.Type == runinfo.EventCheckFinished:
		h.p.progress.Rename(n, h.lines[n])
	case e.Type == runinfo.EventOutput && e.Line != nil:
		h.p.progress.HadOutput(n)
		if line := []byte(*e.Line); h.p.showsOutput(e.ID, line) {
			h.p.Err.PrintOutput(h.p.Err.LinePrefix(host+" "+e.ID), h.p.secretsForLog().RedactLine(line))
		}
	case e.Type != runinfo.EventResourceFinished || e.Resource == nil:
		return
	default:
		if h.p.printer.Finish(host, e.Resource.ID) {
			h.p.printer.PrintResult(host, h.p.secretsForLog().RedactResource(e.Resource))
		}
	}
	e.Host, e.Report = host, nil
	h.p.writeEvent(e)
}

// Log shows a line that a host has logged.
func (h *Hosts) Log(n int, line string) {
	h.p.Err.PrintOutput(h.p.Err.LinePrefix(h.names[n]), []byte(h.p.secretsForLog().Redact(line)))
}

// PrintJobLog prints an entry of a host's job log.
func (h *Hosts) PrintJobLog(n int, e runinfo.LogEntry) {
	e.Lines = h.p.secretsForLog().Redact(e.Lines)
	h.p.printEntry(n, h.names[n], e)
}

// AddSecrets adds secrets that a host has found. They are hidden in the texts of all hosts.
func (h *Hosts) AddSecrets(masks, environSecrets []string) {
	h.p.Masks.Add(masks...)
	h.p.EnvironSecrets.Add(environSecrets...)
}

// RedactMasks hides the values that the commands of any host have masked so far.
func (h *Hosts) RedactMasks(text string) string { return h.p.Masks.Redact(text) }

// completeRuns returns copies of the runs as all reports show them: without the values that any host
// has masked, and with a mark on each resource whose output is in the job log.
func (h *Hosts) completeRuns(runs []runinfo.HostRun) []runinfo.HostRun {
	runs = redactRuns(runs, h.p.Masks)
	for i := range runs {
		run := &runs[i]
		run.Resources = slices.Clone(run.Resources)
		for n := range run.Resources {
			h.p.markLogged(run.Host, &run.Resources[n])
		}
	}
	return runs
}

// redactRuns returns copies of the runs in which the values of a set are redacted.
func redactRuns(runs []runinfo.HostRun, secrets *redact.Set) []runinfo.HostRun {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].Report = secrets.RedactReport(runs[i].Report)
		runs[i].Said = secrets.Redact(runs[i].Said)
	}
	return runs
}

// Report publishes the last event of a host, and those before it when none has come.
func (h *Hosts) Report(n int, run runinfo.HostRun) {
	r := &run.Report
	if !h.isHeard[n] {
		h.p.writeEvent(runinfo.Event{Type: runinfo.EventRunStarted, Host: r.Host, Run: r.Run, Mode: r.Mode, Manifest: r.Manifest, Name: r.Name})
		for i := range r.Resources {
			h.p.writeEvent(runinfo.Event{Type: runinfo.EventResourceFinished, Host: r.Host, Resource: &r.Resources[i]})
		}
	}
	h.p.writeEvent(runinfo.Event{Type: runinfo.EventRunFinished, Host: r.Host, Run: r.Run, Report: r})
}

// PrintText writes the reports for people, if standard output is for them.
func (h *Hosts) PrintText(runs []runinfo.HostRun) {
	if p := h.p; p.Output == "text" {
		runs = redactRuns(h.completeRuns(runs), p.secretsForLog())
		p.print(p.pipeline.EscapeText(render.HostsText(runs, p.textOptions())))
	}
}

// Close writes what covers all hosts, except for the text. An error names every file that could
// not be written.
func (h *Hosts) Close(runs []runinfo.HostRun) error {
	p := h.p
	runs = h.completeRuns(runs)
	forPeople := redactRuns(runs, p.EnvironSecrets)
	titled := render.HostReports(forPeople, "")
	all := []error{p.pipeline.writeOutputs(titled)}
	events := p.files.events
	for _, file := range p.Files {
		var err error
		if file.Format == "jsonl" {
			err, events = events[0].close(), events[1:]
		} else {
			err = writeReport(file.Path, renderHosts(file, runs, forPeople))
		}
		if err != nil {
			all = append(all, fmt.Errorf("write report %s: %w", file.Path, replace.ExplainError(err)))
		}
	}
	if p.Output == "json" {
		p.print(p.pipeline.EscapeJSON(render.HostsJSON(runs)))
	}
	p.pipeline.end(titled, func() []byte { return render.HostsMarkdown(forPeople) }, p.Output == "text", p.print)
	return errors.Join(all...)
}

// renderHosts returns the content of a report file. forPeople are the runs without the secrets of the environment.
func renderHosts(file File, runs, forPeople []runinfo.HostRun) []byte {
	format, _ := render.FindFormat(file.Format) // UnmarshalText has checked it
	if format.ForPeople {
		runs = forPeople
	}
	if file.Format == "json" {
		return render.HostsJSON(runs)
	}
	if file.Format == "markdown" {
		return render.HostsMarkdown(runs)
	}
	o := render.Options{ByHost: true}
	if format.Follows {
		o.Previous, _ = bounded.ReadFile(file.Path, bounded.Data) // without the file there are no earlier runs to count
	}
	return format.Render(render.HostReports(runs, file.Format), o)
}
