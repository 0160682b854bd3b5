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
	a.escapeLoggingCommands(service.CommandPrefixes)
}

// azureSecret matches the logging commands with which a script gives Azure Pipelines a secret. The group is the secret.
var azureSecret = model.Pattern(`##vso\[(?i:task\.setsecret|task\.setvariable [^]\n]*issecret=true)[^]\n]*]([^\r\n\x1b]+)`)

// escapeLoggingCommands keeps the CI service from reading settle's output as commands that begin with one of prefixes. Without
// prefixes, it turns the escaping off. The second # becomes \u0023, so that a JSON document keeps its value.
func (a *app) escapeLoggingCommands(prefixes []string) {
	if len(prefixes) == 0 {
		a.out.SetFilter(nil)
		a.err.SetFilter(nil)
		return
	}
	escape := func(text []byte) []byte {
		for _, prefix := range prefixes {
			text = bytes.ReplaceAll(text, []byte(prefix), []byte(`#\u0023`+prefix[2:]))
		}
		return text
	}
	a.out.SetFilter(escape)
	a.err.SetFilter(func(text []byte) []byte { // Azure does not hide the secret of an escaped command, so settle has to
		for _, match := range azureSecret().FindAllSubmatch(text, -1) {
			a.environSecrets.Add(string(match[1]))
		}
		return escape([]byte(a.environSecrets.Redact(string(text))))
	})
}
