// Package helpertest asks a helper outside of a run: once, to show how settle reads its answer,
// or with many cases, to test it.
package helpertest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/helper"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/exec"
	"github.com/settle-cm/settle/resources/provision"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// lacksCertificate is the note for provision.Trial.LacksCertificate.
var lacksCertificate = model.Advice{
	Message:    "the helper returns no certificate for a csr, so a new server with the feature pki cannot start",
	Suggestion: "return certificate and ca, or defer",
}

// Helper is a helper on trial.
type Helper struct {
	command  string
	argv     []string
	timeout  time.Duration
	upgrades bool
	commands *exec.Commands
}

// New returns the helper of a command line. It may run for the timeout. upgrades enables the
// feature of that name, and run is the id that its processes carry.
func New(command string, timeout time.Duration, upgrades bool, run string) (*Helper, error) {
	argv, err := posix.Argv(command, nil)
	if err != nil {
		return nil, err
	}
	commands := exec.NewCommands(exec.Inherited{Environ: os.Environ(), Grace: time.Second, RunID: run})
	return &Helper{command, argv, timeout, upgrades, commands}, nil
}

// ask runs one exchange, as a provision in the working directory would.
func (h *Helper) ask(ctx context.Context, input []byte, heard func(line []byte)) (model.Exit, error) {
	dir, err := os.Getwd()
	if err != nil {
		return model.Exit{}, fmt.Errorf("find the working directory: %w", err)
	}
	cmd := h.commands.New(model.Base{Dir: dir}, h.argv)
	cmd.Stdin, cmd.Timeout, cmd.Output = input, h.timeout, heard
	return helper.Asker(proc.Run)(ctx, cmd)
}

// Ask asks the helper and judges its answer, which it returns too. The error says why
// there is no answer to judge. heard gets every line that the helper writes to standard error.
func (h *Helper) Ask(ctx context.Context, in *contract.Input, data []byte, heard func(line []byte)) (*provision.Trial, []byte, error) {
	exit, err := h.ask(ctx, data, heard)
	if err != nil {
		return nil, nil, err
	}
	t, err := provision.Try(in, exit.Reply, h.upgrades, time.Now())
	if err != nil {
		return nil, exit.Reply, err
	}
	for _, w := range exit.Warnings {
		t.Warnings = append(t.Warnings, contract.Problem{Advice: model.Advice{Message: w}})
	}
	return t, exit.Reply, nil
}

// Text returns a verdict as text: one fact a line, and files with their content.
func Text(t *provision.Trial) []byte {
	var b strings.Builder
	line := func(what, text string) {
		b.WriteString(strings.TrimRight(fmt.Sprintf("%-8s  %s", what, text), " ") + "\n")
	}
	say := func(what, text string) { line(what, escape.Text(text)) }
	say("decision", t.Action.String())
	if t.Reason != "" {
		say("reason", t.Reason)
	}
	for _, f := range t.Errors {
		say("error", f.String())
	}
	for _, f := range t.Warnings {
		say("warning", f.String())
	}
	if t.LacksCertificate {
		say("note", lacksCertificate.Message+" ("+lacksCertificate.Suggestion+")")
	}
	for _, f := range t.Files {
		say("file", fmt.Sprintf("would write %s %04o", f.Path, f.Mode))
		if f.Note != "" {
			say("", f.Note)
		}
		for text := range strings.Lines(f.Text) {
			parts := strings.Split(strings.TrimSuffix(text, "\n"), "\t") // the tabs of policies stay
			for i := range parts {
				parts[i] = escape.Text(parts[i])
			}
			line("", strings.Join(parts, "\t"))
		}
	}
	if len(t.Files) > 0 {
		b.WriteString("nothing was written\n")
	}
	return []byte(b.String())
}
