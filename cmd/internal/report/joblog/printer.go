package joblog

import (
	"fmt"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// Printer writes the log entries of commands to the console. It is safe for concurrent use. The host argument of its
// methods is "" for the local machine.
type Printer struct {
	Console     *terminal.Console
	Options     runinfo.LogOptions
	IsGitHub    bool
	StripColors bool
	Sections    *Sections        // nil except on GitLab
	Logging     *LoggingCommands // nil unless Console disables such commands

	mu       sync.Mutex // locked while printing, so that entries do not interleave
	commands map[commandKey]commandState
}

type commandKey struct{ host, id string }

type commandState struct{ hasOutput, isFinished bool }

// Print writes an entry of the kind LogStart or LogOutput.
func (p *Printer) Print(host string, e runinfo.LogEntry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.commands == nil {
		p.commands = map[commandKey]commandState{}
	}
	p.commands[commandKey{host, e.ID}] = commandState{hasOutput: e.Kind == runinfo.LogOutput}
	if e.Kind == runinfo.LogStart {
		p.announce(host, e)
	} else {
		p.printLines(host, e)
	}
}

// announcesCommands reports whether the start and the result of each command are logged.
func (p *Printer) announcesCommands() bool { return p.Options.InCI && !p.Options.Quiet }

func (p *Printer) announce(host string, e runinfo.LogEntry) {
	if !p.announcesCommands() {
		return
	}
	line := describeStart(withHost(host, e.ID), e.Attempt)
	if !p.Sections.Open(e.ID, line) {
		p.Console.PrintText(escape.Text(line))
	}
}

func describeStart(id string, attempt int) string {
	if attempt > 1 {
		return fmt.Sprintf("%s started again (attempt %d)", id, attempt)
	}
	return id + " started"
}

func (p *Printer) printLines(host string, e runinfo.LogEntry) {
	text := e.Lines
	if p.StripColors {
		text = escape.StripColors(text)
	}
	p.Logging.watch(text)
	// Pass on GitHub annotations only from local commands: a remote host must not annotate the repository's files.
	passesAnnotations := p.IsGitHub && p.Options.Stream && host == ""
	prefix := p.Console.LinePrefix(withHost(host, e.ID))
	var line []byte
	appendLine := func(buffered []byte) []byte {
		return append(escape.AppendColoredLine(append(buffered, prefix...), line), '\n')
	}
	for next := range strings.Lines(text) {
		next = strings.TrimSuffix(next, "\n")
		if passesAnnotations {
			if annotation, ok := render.PassAnnotation(next); ok {
				p.Console.WriteCommand(annotation)
				continue
			}
		}
		line = append(line[:0], next...)
		p.Console.Buffer(appendLine)
	}
}

// Finish records that a resource has finished, and reports whether the start of its command was logged.
func (p *Printer) Finish(host, id string) (wasAnnounced bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := commandKey{host, id}
	state, isCommand := p.commands[key]
	if !isCommand || state.isFinished {
		return false
	}
	state.isFinished = true
	p.commands[key] = state
	return p.announcesCommands()
}

// PrintResult writes the line with a command's result.
func (p *Printer) PrintResult(host string, result *model.ResourceReport) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Console.PrintText(withHost(escape.Text(host), render.CommandResult(result)))
}

// HasOutput reports whether a command has finished and the output of its last attempt was logged.
func (p *Printer) HasOutput(host, id string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	state := p.commands[commandKey{host, id}]
	return state.hasOutput && state.isFinished
}

func withHost(host, text string) string {
	if host == "" {
		return text
	}
	return host + " " + text
}
