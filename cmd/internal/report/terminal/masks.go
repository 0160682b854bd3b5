package terminal

import (
	"io"
	"os"

	"github.com/settle-cm/settle/providers/proc"
)

// WriteMasks writes the workflow commands that make GitHub hide secrets. They contain the secrets in clear text, and
// only the runner removes them. So a redirected stream, which the job may upload or post, gets one note instead.
func (c *Console) WriteMasks(commands []byte) {
	if len(commands) == 0 || !c.isRedirected() {
		c.WriteCommand(commands)
		return
	}
	c.notesMask.Do(func() {
		c.PrintText("note: standard error is redirected, so settle writes no masks, and GitHub may show the " +
			"manifest's secrets in later steps; redirect only standard output")
	})
}

// isRedirectedInStep reports whether w is a regular file, or a stream that the process of the GitHub step does not
// have. In a nested call, the outer settle reads the masks, so its command takes the place of the step.
func isRedirectedInStep(w io.Writer) bool {
	file, ok := fileOf(w)
	if !ok {
		return false
	}
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
		return true
	}
	variable := "GITHUB_RUN_ID"
	if os.Getenv("SETTLE_RUN_ID") != "" {
		variable = "SETTLE_RUN_ID"
	}
	return proc.IsStderrRedirectedBelow(variable)
}
