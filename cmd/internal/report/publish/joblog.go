package publish

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

func (p *Publisher) openJobLog() {
	if p.JobLog.InCI {
		// Some CI runners give a job a terminal. Disable the live status area, because its escape codes would stop the
		// runner from recognizing workflow commands such as ::add-mask::.
		p.Err.StatusArea = nil
	}
	p.progress.HidesStatusArea = p.Task != nil
	p.recorder = &joblog.Recorder{Options: p.JobLog, Secrets: p.EnvironSecrets}
	p.printer = &joblog.Printer{
		Console: p.Err, Options: p.JobLog, IsGitHub: p.pipeline.system == "github", StripColors: p.StripColors,
		Logging: p.Logging,
	}
	if p.Task != nil {
		p.prepareTask()
	}
	if p.pipeline.system == "gitlab" && !p.Quiet {
		p.printer.Sections = &joblog.Sections{Console: p.Err}
	}
}

// redactForPeople hides all kinds of secrets in a text for the log.
func (p *Publisher) redactForPeople(text string) string {
	return p.EnvironSecrets.Redact(p.redact(text))
}

func isExec(id string) bool { return strings.HasPrefix(id, "exec#") }

// startCommand is called before each attempt to run resource n's command. It logs the start, and returns the function that
// receives the output.
func (p *Publisher) startCommand(n int, start model.CommandStart) func(chunk []byte, end bool) {
	p.EnvironSecrets.Add(redact.ListEnvironSecrets(start.Environ)...)
	if start.MissesTerminal {
		p.noteEmptyAnswer(p.run.Manifest.Resources[n].ID())
	}
	if p.Task != nil {
		return p.startTaskCommand(n, start)
	}
	if start.SharesTerminal { // a command of settle undo
		p.progress.HideStatusArea()
	}
	return p.startInJobLog(n, start)
}

// noteEmptyAnswer says once, also under -q, that a command which is about to start will not wait for an answer.
func (p *Publisher) noteEmptyAnswer(id string) {
	if _, isNoted := p.unanswered.LoadOrStore(id, true); !isNoted {
		p.Err.PrintText("note: " + escape.Text(id) + ": it calls read or select, but has no terminal, so the answer is empty; " +
			"write interactive: true to type one, or give the answer under stdin; " +
			"interactive: false silences this note")
	}
}

// startInJobLog is startCommand for the output that the job log shows.
func (p *Publisher) startInJobLog(n int, start model.CommandStart) func(chunk []byte, end bool) {
	return p.recorder.Start(p.run.Manifest.Resources[n].ID(), start.Output, func(e runinfo.LogEntry) {
		// Whole secrets are already redacted. This second pass catches a path that ends inside a secret, a partly hidden
		// secret, and a value that a failed command printed before masking it.
		e.Lines = p.redactForPeople(e.Lines)
		if p.SendLog != nil {
			p.SendLog(e)
		} else {
			p.printEntry(n, "", e)
		}
	})
}

// printEntry prints a job log entry. n is the index of the resource, or of the host in a run over ssh.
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

// openSection opens the GitLab log section of resource n. It is called before each output line of a resource other than
// `exec`.
func (p *Publisher) openSection(n int) {
	if p.printer.Sections != nil {
		p.hasLines[n] = true
		id := p.run.Manifest.Resources[n].ID()
		p.printer.Sections.Open(id, id)
	}
}

// finishInJobLog prints a failed command's output, and closes the resource's GitLab section. If the command's start was
// logged and no text report is about to show its row, it also prints the result and returns true. shown is the resource's
// redacted report.
func (p *Publisher) finishInJobLog(n int, shown *model.ResourceReport) (hasResult bool) {
	p.recorder.Finish(shown)
	p.Task.Finish(shown.ID)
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

// printStoredOutput prints the output stored in a resource's report, if none was printed live. It does so only on GitLab,
// which has no job summary.
func (p *Publisher) printStoredOutput(n int, shown *model.ResourceReport) {
	if p.printer.Sections == nil || p.hasLines[n] {
		return
	}
	prefix := p.Err.LinePrefix(shown.ID)
	for line := range strings.Lines(shown.Output) {
		p.openSection(n)
		p.Err.PrintOutput(prefix, []byte(strings.TrimRight(line, "\r\n")))
	}
}

// markLogged sets r.IsOutputLogged, so that reports do not repeat output that is already in the job log.
func (p *Publisher) markLogged(host string, r *model.ResourceReport) {
	r.IsOutputLogged = r.Output != "" && (p.printer.HasOutput(host, r.ID) || p.Task.HasOutput(r.ID))
}
