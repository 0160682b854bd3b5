package publish

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/replace"
)

// Hosts publishes the progress and reports of a run over ssh. Hosts are identified by index. Calls for the same host must
// not be concurrent.
type Hosts struct {
	p       *Publisher
	names   []string
	isHeard []bool   // per host: its run-started event has arrived
	lines   []string // per host: progress label to restore after a health check

	checks [][]string // per host: ids of the running health checks, in the order of their start
}

// NewHosts returns a publisher for the named hosts, and publishes the first event.
func NewHosts(o Options, names []string) *Hosts {
	return &Hosts{p: New(o), names: names, isHeard: make([]bool, len(names)), lines: slices.Clone(names), checks: make([][]string, len(names))}
}

// Begin starts the progress display for total hosts.
func (h *Hosts) Begin(total int) { h.p.progress.BeginSome(total, len(h.names)) }

// End removes the progress display.
func (h *Hosts) End() { h.p.progress.End() }

// Hide removes the progress display until show is called. Other callers block until then.
func (h *Hosts) Hide() (show func()) { return h.p.progress.Hide() }

// Started adds host n to the progress display.
func (h *Hosts) Started(n int) { h.p.progress.Started(n, h.names[n]) }

// Finished removes host n from the progress display.
func (h *Hosts) Finished(n int, failed bool) { h.p.progress.Finished(n, failed) }

// Event publishes an event from host n. The run's start and finish events are left to Report.
func (h *Hosts) Event(n int, e runinfo.Event) {
	host := h.names[n]
	switch {
	case e.Type == runinfo.EventRunStarted:
		h.isHeard[n] = true
	case e.Type == runinfo.EventResourceStarted:
		h.lines[n] = host + " " + e.ID
		h.p.progress.Rename(n, h.lines[n])
	case e.Type == runinfo.EventCheckStarted:
		h.checks[n] = append(h.checks[n], e.ID)
		h.p.progress.Rename(n, h.describeWork(n))
	case e.Type == runinfo.EventCheckFinished:
		h.checks[n] = slices.DeleteFunc(h.checks[n], func(id string) bool { return id == e.ID })
		h.p.progress.Rename(n, h.describeWork(n))
	case e.Type == runinfo.EventOutput && e.Line != nil:
		h.p.progress.HadOutput(n)
		if line := []byte(*e.Line); h.p.showsOutput(e.ID, line) {
			h.p.Err.PrintOutput(h.p.Err.LinePrefix(host+" "+e.ID), h.p.EnvironSecrets.RedactLine(line))
		}
	case e.Type != runinfo.EventResourceFinished || e.Resource == nil:
		return
	default:
		if h.p.printer.Finish(host, e.Resource.ID) {
			h.p.printer.PrintResult(host, h.p.EnvironSecrets.RedactResource(e.Resource))
		}
	}
	e.Host, e.Report = host, nil
	h.p.writeEvent(e)
}

// describeWork returns the progress label of host n: its longest-running health check, or else its last resource.
func (h *Hosts) describeWork(n int) string {
	if len(h.checks[n]) > 0 {
		return h.names[n] + " " + h.checks[n][0]
	}
	return h.lines[n]
}

// Log shows a line that a host has logged.
func (h *Hosts) Log(n int, line string) {
	h.p.Err.PrintOutput(h.p.Err.LinePrefix(h.names[n]), []byte(h.p.EnvironSecrets.Redact(line)))
}

// PrintJobLog prints an entry of a host's job log.
func (h *Hosts) PrintJobLog(n int, e runinfo.LogEntry) {
	e.Lines = h.p.EnvironSecrets.Redact(e.Lines)
	h.p.printEntry(n, h.names[n], e)
}

// AddSecrets adds secrets that one host found. They are redacted from the output of all hosts.
func (h *Hosts) AddSecrets(masks, environSecrets []string) {
	h.p.Masks.Add(masks...)
	h.p.EnvironSecrets.Add(environSecrets...)
}

// RedactMasks redacts the values that commands on any host have declared with ::add-mask::.
func (h *Hosts) RedactMasks(text string) string { return h.p.Masks.Redact(text) }

// completeRuns returns copies of runs that are ready for reporting: the ::add-mask:: values of all hosts are redacted, and
// resources whose output is already in the job log are marked.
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

func redactRuns(runs []runinfo.HostRun, secrets *redact.Set) []runinfo.HostRun {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].Report = secrets.RedactReport(runs[i].Report)
		runs[i].Said = secrets.Redact(runs[i].Said)
	}
	return runs
}

// Report publishes the final event of host n. If the host sent no live events, Report first reconstructs them from run.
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

// PrintText prints the text report of the hosts, if the output format is text.
func (h *Hosts) PrintText(runs []runinfo.HostRun) {
	if p := h.p; p.Output == "text" {
		runs = redactRuns(h.completeRuns(runs), p.EnvironSecrets)
		p.print(p.pipeline.EscapeText(render.HostsText(runs, p.textOptions())))
	}
}

// Close writes the report files, JSON output and CI summary for all hosts; PrintText writes the text report. The error
// names every file that could not be written.
func (h *Hosts) Close(runs []runinfo.HostRun) error {
	p := h.p
	runs = redactRuns(h.completeRuns(runs), p.EnvironSecrets)
	titled := render.HostReports(runs, "")
	all := []error{p.pipeline.writeOutputs(titled)}
	events := p.files.events
	for _, file := range p.Files {
		var err error
		if file.Format == "jsonl" {
			err, events = events[0].close(), events[1:]
		} else {
			err = writeReport(file.Path, renderHosts(file, runs))
		}
		if err != nil {
			all = append(all, fmt.Errorf("write report %s: %w", file.Path, replace.ExplainError(err)))
		}
	}
	if p.Output == "json" {
		p.print(p.pipeline.EscapeJSON(render.HostsJSON(runs)))
	}
	p.pipeline.end(titled, func() []byte { return render.HostsMarkdown(runs) }, p.Output == "text", p.print)
	return errors.Join(all...)
}

// renderHosts returns the content of a report file.
func renderHosts(file File, runs []runinfo.HostRun) []byte {
	format, _ := render.FindFormat(file.Format) // validated by File.UnmarshalText
	if file.Format == "json" {
		return render.HostsJSON(runs)
	}
	if file.Format == "markdown" {
		return render.HostsMarkdown(runs)
	}
	o := render.Options{ByHost: true}
	if format.Follows {
		o.WorkDir, _ = os.Getwd()                                 // without it, the path of an unnamed manifest stays relative
		o.Previous, _ = bounded.ReadFile(file.Path, bounded.Data) // a missing file means no earlier runs
		o.Families = render.HelperFamilies(listHelperCounts(runs))
	}
	return format.Render(render.HostReports(runs, file.Format), o)
}

// listHelperCounts returns the counters of all hosts, with the controller's names for the host and the manifest.
func listHelperCounts(runs []runinfo.HostRun) (list []runinfo.HelperCounts) {
	for i := range runs {
		for _, c := range runs[i].Helpers {
			c.Host, c.Manifest = runs[i].Host, runs[i].Manifest
			list = append(list, c)
		}
	}
	return list
}
