package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

// streamVariable is the default of --stream.
const streamVariable = "SETTLE_STREAM"

// isStreaming reports whether the output of commands is to be printed live. An unknown value of the
// variable is an error, because reading a misspelled "false" as true could print a secret.
func (f *runFlags) isStreaming() (bool, error) {
	if f.Stream != nil {
		return *f.Stream, nil
	}
	switch value := os.Getenv(streamVariable); strings.ToLower(value) {
	case "true", "1", "yes", "on":
		return true, nil
	case "false", "0", "no", "off", "":
		return false, nil
	default:
		return false, fmt.Errorf("%s is %q: write true or false", streamVariable, value)
	}
}

// publishOptionsOf returns how a plan or an apply is published, including its job log.
func (a *app) publishOptionsOf(j *job) publish.Options {
	o := a.publishOptions(j.Mode, j.report)
	o.Masks = j.Masks
	o.StripColors = a.Color == "never"
	o.JobLog = runinfo.LogOptions{InCI: publish.IsCI(j.report.CI), Stream: j.streams, Quiet: a.Quiet}
	if a.guest != nil {
		o.JobLog = a.guest.JobLog
		o.SendLog = a.guest.SendLog
	}
	return o
}

// newMasks returns the set for the values that commands mask. It passes each new value on: a host sends it
// to the operator, and on GitHub settle prints the mask, so that later steps hide the value too. ci is the value of --ci.
func (a *app) newMasks(ci string) *redact.Set {
	if a.guest != nil {
		return &redact.Set{OnAdd: a.guest.SendMasks}
	}
	return &redact.Set{OnAdd: publish.NewPipeline(ci, a.err).HideSecrets}
}

// findEnvironSecrets collects the values of variables such as NPM_TOKEN. A host also sends them
// to the operator, who writes the log and the reports.
func (a *app) findEnvironSecrets() {
	a.environSecrets = &redact.Set{}
	if a.guest != nil {
		a.environSecrets.OnAdd = a.guest.SendEnvironSecrets
	}
	a.environSecrets.Add(redact.ListEnvironSecrets(os.Environ())...)
}
