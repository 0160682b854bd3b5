package publish

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// prepareTask connects p.Task to the pipeline.
func (p *Publisher) prepareTask() {
	p.Err.ReplaceFence()
	if g := p.Task.Guard; g != nil {
		g.System, g.Logging, g.Redact = p.pipeline.system, p.Logging, p.redactForPeople
	}
}

// startTaskCommand is startCommand for settle task.
func (p *Publisher) startTaskCommand(n int, start model.CommandStart) func(chunk []byte, end bool) {
	// Declared secrets and masks are replaced first. So if a token is user:SECRET@host, the output has user:***@host.
	for _, token := range redact.ListEnvironSecrets(slices.Concat(os.Environ(), start.Environ)) {
		p.EnvironSecrets.Add(p.redact(token))
	}
	r := &p.run.Manifest.Resources[n]
	isCloser := r.Pair != nil && r.Pair.Closer == r.ID()
	if !p.JobLog.InCI {
		p.progress.AllowSilence(n)
		return p.Task.Start(r.ID(), start, isCloser)
	}
	writeLog := p.startInJobLog(n, start)
	p.Err.Flush() // GitLab's section has to open before the command writes to the other stream
	start.ConnectStdout = p.watchStdout(n, start.ConnectStdout)
	p.Task.Start(r.ID(), start, isCloser)
	return writeLog
}

// watchStdout wraps connect so that standard output counts as a sign of life of resource n. Unless that stream is certainly
// the log, the log still says that the command runs, because some services cancel a silent job.
func (p *Publisher) watchStdout(n int, connect func(model.StdoutStream)) func(model.StdoutStream) {
	record := p.progress.HadHiddenOutput
	if p.Task.IsOneFile {
		record = p.progress.HadOutput
	}
	return func(stream model.StdoutStream) {
		write := stream.Write
		stream.Write = func(chunk []byte, end bool) bool {
			if len(chunk) > 0 {
				record(n)
			}
			return write(chunk, end)
		}
		connect(stream)
	}
}

// isTerseTask reports whether the text leaves out what the user of a task runner does not need to read.
func (p *Publisher) isTerseTask() bool { return p.Task != nil && !p.JobLog.InCI && !p.Verbose }

// omitUnselected returns the warnings that the text shows. An alert stays, because it may not appear again.
func (p *Publisher) omitUnselected(warnings []model.Problem) []model.Problem {
	if p.IsUnselected == nil || !p.isTerseTask() {
		return warnings
	}
	return slices.DeleteFunc(slices.Clone(warnings), func(w model.Problem) bool { return !w.IsAlert && p.IsUnselected(w) })
}

// isSummedUp is Options.IsSummedUp. A job log and --verbose keep all details.
func (p *Publisher) isSummedUp(row *model.ResourceReport) bool {
	return p.IsSummedUp != nil && p.isTerseTask() && p.IsSummedUp(row)
}

// hasOnlySummedUp reports whether the error of r says all that has gone wrong.
func (p *Publisher) hasOnlySummedUp(r *model.Report) (has bool) {
	for n := range r.Resources {
		switch row := &r.Resources[n]; {
		case p.isSummedUp(row):
			has = true
		case row.Status == model.Failed:
			return false
		}
	}
	return has
}

// PrintNotes prints the warnings and notes that the report has so far. settle task calls it before the commands that may run for
// hours.
func (p Progress) PrintNotes() {
	p.printNotes(p.EnvironSecrets.RedactReport(p.run.Report.Redacted(p.redact)))
}

func (p *Publisher) printNotes(r model.Report) {
	r.Warnings = p.omitUnselected(r.Warnings)
	if text := render.Notes(&r, p.textOptions()); len(text) > 0 {
		p.print(p.pipeline.EscapeText(text))
	}
}
