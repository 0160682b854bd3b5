package typetest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
)

// Shell runs a script with `sh -e`, and returns its combined output and exit code.
type Shell func(script string) (out string, code int, err error)

// LocalShell returns a Shell for this machine. It removes the environment variables that would expose the caller's state,
// manifest variables or CI pipeline to the scripts.
func LocalShell(ctx context.Context) Shell {
	environ := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		prefixes := []string{"SETTLE_", "XDG_", "GIT_", "GITHUB_", "GITLAB_", "CLICOLOR", "LC_ALL="}
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(variable, prefix) })
	})
	environ = append(environ, "LC_ALL=C.UTF-8") // what a plan shows depends on the locale
	return func(script string) (string, int, error) {
		ended, err := proc.Run(ctx, model.Command{Argv: []string{"/bin/sh", "-ec", script}, Dir: "/", Env: environ, Timeout: 10 * time.Minute, Grace: 10 * time.Second})
		if err == nil && ended.Signal != "" {
			err = errors.New("killed by " + ended.Signal)
		}
		return ended.Output, ended.Code, err
	}
}

// Place is the directory in which a case runs, with its manifest and state. After the first failure its methods do nothing,
// so callers need not check Err after each step.
type Place struct {
	Case
	Shell     Shell
	Dir       string   // the directory's path for scripts
	Outside   string   // the same directory's path for this process
	Command   string   // shell command that runs settle
	TypesFrom []string // the project's type directories

	Output strings.Builder // accumulated output of all commands
	Err    error           // the first failure

	written Resources // the resources last written to a manifest
	records bool      // the next apply must record undo snapshots
	last    *change
}

func (p *Place) fail(format string, args ...any) {
	p.Err = cmp.Or(p.Err, fmt.Errorf(format, args...))
}

func (p *Place) expand(text string) string { return strings.ReplaceAll(text, "@DIR@", p.Dir) }

func (p *Place) expandAll(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, p.expand(text))
	}
	return all
}

// Prepare writes the files and the manifest of the case, and runs its setup.
func (p *Place) Prepare() {
	for name, text := range p.Files {
		p.Write(name, text)
	}
	p.writeManifest("settle.yaml", p.Resources, "")
	p.Script("setup", p.Setup)
}

// Write writes a file into the directory.
func (p *Place) Write(name, text string) {
	path := filepath.Join(p.Outside, name)
	if p.Err == nil {
		p.Err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(p.expand(text)), 0o644))
	}
}

// writeManifest writes a manifest with resources, followed by rest. That order keeps the resources at the same line in
// every manifest.
func (p *Place) writeManifest(name string, resources Resources, rest string) {
	p.Write(name, p.formatManifest(resources, rest))
}

// formatManifest returns the manifest's text, and remembers resources for locate.
func (p *Place) formatManifest(resources Resources, rest string) string {
	if strings.HasPrefix(resources.Text, "[") { // unlike a dash list, a flow list must be indented under its key
		resources.Text = " " + resources.Text
		resources.At.Column--
	}
	p.written = resources
	return p.formatHead() + strings.TrimSuffix(resources.Text, "\n") + "\n" + rest
}

func (p *Place) formatHead() string {
	head := "name: contract\n"
	if p.As != "" {
		head += "hosts: hosts.yaml\n"
	}
	if len(p.TypesFrom) > 0 {
		list, _ := json.Marshal(p.TypesFrom) // strings always marshal
		head += fmt.Sprintln("types_from:", string(list))
	}
	return head + "resources:\n"
}

// Run runs a script in the case's directory, and returns its combined output and exit code.
func (p *Place) Run(script string) (out string, code int) {
	if p.Err != nil {
		return "", 0
	}
	enter := "cd '@DIR@'; export SETTLE_STATE_DIR='@DIR@/state' XDG_STATE_HOME='@DIR@/state'; " // no copies in the user's home
	if p.As != "" {
		enter += "export SETTLE_AS=" + posix.Quote(p.As) + "; "
	}
	out, code, err := p.Shell(p.expand(enter + script))
	if err != nil {
		p.fail("%w:\n%s", err, formatRun(script, out))
	}
	p.Output.WriteString(out)
	return out, code
}

// Script runs a script, and fails the case on a non-zero exit. key names the script in the message.
func (p *Place) Script(key, script string) {
	if script == "" {
		return
	}
	if out, code := p.Run(script); code != 0 {
		p.fail("%s exits %d:\n%s", key, code, formatRun(p.expand(script), out))
	}
}

// surprises maps {expected, actual} exit codes to an explanation.
var surprises = map[[2]int]string{
	{exit.Pending, exit.OK}: "settle finds nothing to do",
	{exit.OK, exit.Pending}: "settle finds a difference where there should be none",
	{exit.Stale, exit.OK}:   "settle does not notice the change",
	{exit.Invalid, exit.OK}: "settle accepts the manifest",
}

// Settle runs settle, fails the case unless the exit code is want, and returns the JSON report.
func (p *Place) Settle(want int, arguments string) (report model.Report) {
	out, code := p.Run(p.Command + " " + arguments + " -v --report json=report.json")
	text, err := os.ReadFile(filepath.Join(p.Outside, "report.json"))
	if err == nil {
		p.Output.Write(text)
		err = json.Unmarshal(text, &report)
	}
	if want != exit.Failed && keepsOnlyAccess(&report) {
		code = exit.OK
		if report.Summary.Count[model.Changed] > 0 && strings.Contains(arguments, "--detailed-exitcode") {
			code = exit.Pending
		}
	}
	switch {
	case code != want && code == exit.Invalid && len(report.Problems) > 0:
		p.fail("the manifest is invalid:\n%w", p.locate(report.Problems))
	case code != want:
		meaning := cmp.Or(surprises[[2]int{want, code}], fmt.Sprintf("settle exits %d instead of %d", code, want))
		p.fail("%s:\n%s", meaning, formatRun("settle "+arguments, out))
	case err != nil:
		p.fail("read the report of settle %s: %w", arguments, err)
	}
	return report
}

// keepsOnlyAccess reports whether a run has failed only for access that is left behind, which is no fault of a type. The
// tests cause that when they empty the manifest.
func keepsOnlyAccess(report *model.Report) bool {
	ids := map[string]bool{}
	for _, l := range report.LeftBehind {
		if l.Access == model.AccessUnmet {
			ids[l.ID] = true
		}
	}
	return report.IsOnlyUnmet() && len(ids) == report.CountUnmet()
}

// locate translates error positions from the generated manifest to cases.yaml. It drops follow-up errors in lines that a
// test appended.
func (p *Place) locate(problems model.Problems) (located model.Problems) {
	first, at := strings.Count(p.formatHead(), "\n")+1, p.written.At
	last := first + strings.Count(strings.TrimSuffix(p.written.Text, "\n"), "\n")
	for _, problem := range problems {
		switch isWritten := problem.File == "settle.yaml" || problem.File == guardedManifest; {
		case isWritten && problem.Line > last && len(located) > 0:
			continue
		case isWritten && problem.Line >= first && problem.Line <= last:
			problem.Pos = model.Pos{File: at.File, Line: at.Line + problem.Line - first, Column: at.Column + max(problem.Column, 1) - 1}
		}
		located = append(located, problem)
	}
	return located
}

// formatRun shows a script and its output as a terminal would.
func formatRun(script, out string) string {
	return "$ " + strings.ReplaceAll(strings.TrimSpace(script), "\n", "\n> ") + "\n" + out
}
