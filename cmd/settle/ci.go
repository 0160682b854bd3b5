package main

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/ci"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/providers/proc"
)

// adaptToCI applies the settings of the CI service that hold for every command.
func (a *app) adaptToCI(c command) {
	if _, isProtocol := c.(hostCommand); isProtocol { // another settle reads the output
		return
	}
	service := ci.Detect(os.Getenv)
	if service.SignalsChildrenFirst {
		proc.ExpectCancellation()
	}
	if len(service.CommandPrefixes) == 0 {
		return
	}
	a.logging = &joblog.LoggingCommands{Prefixes: service.CommandPrefixes}
	escape := a.logging.Escape
	a.err.SetFilter(func(text []byte) []byte { return escape(a.hideAzureSecrets(text)) })
	switch c.(type) {
	case *renderCommand, *runCommand:
		if isRegularFile(os.Stdout.Name()) { // the file is data, and not the log
			return
		}
	}
	a.out.SetFilter(escape)
}

// allowLoggingCommands turns off the escaping of adaptToCI.
func (a *app) allowLoggingCommands() {
	a.out.SetFilter(nil)
	a.err.SetFilter(nil)
	a.logging = nil
}

// disablesAzure reports whether settle disables the logging commands that give Azure Pipelines a secret. Azure then does
// not hide that secret, so settle has to.
func (a *app) disablesAzure() bool {
	return a.logging != nil && slices.Contains(a.logging.Prefixes, redact.AzurePrefix)
}

// hideAzureSecrets redacts the secrets that text or an earlier text declares. It is for text that has no masks, such as a
// diff or the output of a guard.
func (a *app) hideAzureSecrets(text []byte) []byte {
	a.environSecrets.Add(redact.FindAzureSecrets(text)...)
	return []byte(a.environSecrets.Redact(string(text)))
}

// noteLoggingCommands prints a note, also under -q, if a command has printed a logging command that had no effect.
func (a *app) noteLoggingCommands() {
	if a.logging.WasPrinted() {
		a.err.PrintText("note: settle has disabled a logging command in the output of a command, " +
			"so the CI service has ignored it; to allow such commands, use --ci none")
	}
}
