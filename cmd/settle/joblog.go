package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

// streamVariable is the environment variable that sets the default of --stream.
const streamVariable = "SETTLE_STREAM"

// isStreaming reports whether the output of commands should be printed live. An invalid SETTLE_STREAM is an error, because
// treating a misspelled "false" as true could print a secret.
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

// publishOptionsOf returns the output options for a plan or apply, including the options for the CI job log.
func (a *app) publishOptionsOf(j *job) publish.Options {
	o := a.publishOptions(j.Mode, j.report)
	o.Masks = j.Masks
	o.StripColors = a.Color == "never"
	o.JobLog = runinfo.LogOptions{
		InCI: publish.IsCI(j.report.CI), Stream: j.streams, Quiet: a.Quiet, ReadsAzure: a.disablesAzure(),
	}
	o.Logging = a.logging
	a.caller.redirectLog(&o)
	a.directTaskOutput(&o, j.Task)
	return o
}

// findEnvironSecrets collects the values of environment variables that look secret, such as NPM_TOKEN. A target host also
// sends them to the controller, which writes the log and the reports; elsewhere send is nil.
func (a *app) findEnvironSecrets(send func([]string)) {
	a.environSecrets = &redact.Set{OnAdd: send}
	a.environSecrets.Add(redact.ListEnvironSecrets(os.Environ())...)
}
