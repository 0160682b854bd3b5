package main

import (
	"bytes"
	"os"

	"github.com/settle-cm/settle/cmd/internal/ci"
	"github.com/settle-cm/settle/model"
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
	escape := func(text []byte) []byte { return escapeLoggingCommands(text, service.CommandPrefixes) }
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
}

// escapeLoggingCommands writes the second # of each prefix as \u0023, which keeps the value of a JSON document.
func escapeLoggingCommands(text []byte, prefixes []string) []byte {
	for _, prefix := range prefixes {
		text = bytes.ReplaceAll(text, []byte(prefix), []byte(`#\u0023`+prefix[2:]))
	}
	return text
}

// azureSecret matches the logging commands with which a script gives Azure Pipelines a secret. The group is the secret.
var azureSecret = model.Pattern(`##vso\[(?i:task\.setsecret|task\.setvariable [^]\n]*issecret=true)[^]\n]*]([^\r\n\x1b]+)`)

// hideAzureSecrets redacts the secrets that text or an earlier text declares. Azure does not hide them if the command is escaped.
func (a *app) hideAzureSecrets(text []byte) []byte {
	for _, match := range azureSecret().FindAllSubmatch(text, -1) {
		a.environSecrets.Add(string(match[1]))
	}
	return []byte(a.environSecrets.Redact(string(text)))
}
