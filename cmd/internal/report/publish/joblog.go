package publish

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// openJobLog creates the recorder and the printer for the commands of exec resources.
func (p *Publisher) openJobLog() {
	if p.JobLog.InCI {
		// Some runners give a job a terminal. The codes that erase the status area would
		// keep them from recognizing a workflow command such as ::add-mask::.
		p.Err.StatusArea = nil
	}
	p.recorder = &joblog.Recorder{Options: p.JobLog, Secrets: p.secretsForLog()}
	p.printer = &joblog.Printer{Console: p.Err, Options: p.JobLog, IsGitHub: p.pipeline.system == "github", StripColors: p.StripColors}
	if p.pipeline.system == "gitlab" && !p.Quiet {
		p.printer.Sections = &joblog.Sections{Console: p.Err}
	}
}

// secretsForLog returns what the log hides in addition to the declared secrets and the masks.
func (p *Publisher) secretsForLog() *redact.Set {
	if p.Mode != mode.Plan && p.Mode != mode.Apply {
		return nil
	}
	return p.EnvironSecrets
}

func isExec(id string) bool { return strings.HasPrefix(id, "exec#") }

// startCommand is called before each attempt of the command of resource n. It logs the start, and returns the receiver of the output.
func (p *Publisher) startCommand(n int, start model.CommandStart) func(chunk []byte, end bool) {
	p.EnvironSecrets.Add(redact.ListEnvironSecrets(start.Environ)...)
	return p.recorder.Start(p.run.Manifest.Resources[n].ID(), start.Output, func(e runinfo.LogEntry) {
		// The runner has redacted whole secrets. This also finds a path that ends inside a
		// secret, and a value that a failed command has masked after it had printed the value.
		e.Lines = p.redact(e.Lines)
		if p.SendLog != nil {
			p.SendLog(e)
		} else {
			p.printEntry(n, "", e)
		}
	})
}

// printEntry prints an entry of the job log. n is the number of the resource, or over ssh of the host.
func (p *Publisher) printEntry(n int, host string, e runinfo.LogEntry) {
	switch e.Kind {
	case runinfo.LogActivity:
		p.progress.HadHiddenOutput(n)
		return
	case runinfo.LogOutput:
		p.progress.HadOutput(n)
	}
	p.printer.Print(host, e)
}

// openSection is called before each line of a resource that is no exec, such as a helper's.
func (p *Publisher) openSection(n int) {
	if p.printer.Sections != nil {
		p.hasLines[n] = true
		id := p.run.Manifest.Resources[n].ID()
		p.printer.Sections.Open(id, id)
	}
}

// finishInJobLog prints the output of a failed command, and closes the section of a resource. Unless the text
// report is about to show the row of a command, it also prints the result, and then returns true.
// shown is the redacted report of the resource.
func (p *Publisher) finishInJobLog(n int, shown *model.ResourceReport) (hasResult bool) {
	p.recorder.Finish(shown)
	if !isExec(shown.ID) {
		p.printStoredOutput(n, shown)
	}
	p.printer.Sections.Close(shown.ID)
	wasAnnounced := p.printer.Finish("", shown.ID)
	p.markLogged("", &p.resources[n])
	if !wasAnnounced || p.text != nil {
		return false
	}
	p.printer.PrintResult("", shown)
	return true
}

// printStoredOutput prints the output that the report has of a resource without live output. It does
// so only on GitLab, which has no job summary.
func (p *Publisher) printStoredOutput(n int, shown *model.ResourceReport) {
	if p.printer.Sections == nil || p.hasLines[n] || shown.Quiet {
		return
	}
	prefix := p.Err.LinePrefix(shown.ID)
	for line := range strings.Lines(shown.Output) {
		p.openSection(n)
		p.Err.PrintOutput(prefix, []byte(strings.TrimRight(line, "\r\n")))
	}
}

// markLogged records in a resource whether the job log has its output, so that reports need not repeat it.
func (p *Publisher) markLogged(host string, r *model.ResourceReport) {
	r.IsOutputLogged = r.Output != "" && p.printer.HasOutput(host, r.ID)
}
