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

// Shell runs a script with sh -e, and returns both of its streams and its exit code.
type Shell func(script string) (out string, code int, err error)

// LocalShell returns the shell of this machine. Its scripts get an environment without the
// variables that would tie them to the state, the values or the pipeline of the caller.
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

// Place is where a case runs: a directory with its manifest and its state. After the first
// failure its methods do nothing, so a check needs no test after each of its steps.
type Place struct {
	Case
	Shell     Shell
	Dir       string   // as scripts see it
	Outside   string   // the same directory, as this process sees it
	Command   string   // starts settle in a script
	TypesFrom []string // the project's directories of types

	Output strings.Builder // of all commands
	Err    error           // the first failure

	written Resources // those in the manifest
	records bool      // the next apply is one that a check takes back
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

// writeManifest writes a manifest with the resources. The rest follows them, so that they begin
// in the same line of every manifest.
func (p *Place) writeManifest(name string, resources Resources, rest string) {
	p.Write(name, p.formatManifest(resources, rest))
}

// formatManifest returns the text of writeManifest, and notes the resources for locate.
func (p *Place) formatManifest(resources Resources, rest string) string {
	if strings.HasPrefix(resources.Text, "[") { // only a list with dashes may begin in the column of its key
		resources.Text = " " + resources.Text
		resources.At.Column--
	}
	p.written = resources
	return p.formatHead() + strings.TrimSuffix(resources.Text, "\n") + "\n" + rest
}

func (p *Place) formatHead() string {
	head := "name: contract\n"
	if p.Edition != 0 {
		head += fmt.Sprintln("edition:", p.Edition)
	}
	if p.As != "" {
		head += "hosts: hosts.yaml\n"
	}
	if len(p.TypesFrom) > 0 {
		list, _ := json.Marshal(p.TypesFrom) // strings always marshal
		head += fmt.Sprintln("types_from:", string(list))
	}
	return head + "resources:\n"
}

// Run runs a script in the directory, and returns both of its streams and its exit code.
func (p *Place) Run(script string) (out string, code int) {
	if p.Err != nil {
		return "", 0
	}
	enter := "cd '@DIR@'; export SETTLE_STATE_DIR='@DIR@/state'; "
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

// Script runs the script of a key, which has to succeed.
func (p *Place) Script(key, script string) {
	if script == "" {
		return
	}
	if out, code := p.Run(script); code != 0 {
		p.fail("%s exits %d:\n%s", key, code, formatRun(p.expand(script), out))
	}
}

// surprises says what it means when settle exits with the second code instead of the first.
var surprises = map[[2]int]string{
	{exit.Pending, exit.OK}: "settle finds nothing to do",
	{exit.OK, exit.Pending}: "settle finds a difference where there should be none",
	{exit.Stale, exit.OK}:   "settle does not notice the change",
	{exit.Invalid, exit.OK}: "settle accepts the manifest",
}

// Settle runs settle, wants an exit code, and returns the report.
func (p *Place) Settle(want int, arguments string) (report model.Report) {
	out, code := p.Run(p.Command + " " + arguments + " -v --report json=report.json")
	text, err := os.ReadFile(filepath.Join(p.Outside, "report.json"))
	if err == nil {
		p.Output.Write(text)
		err = json.Unmarshal(text, &report)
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

// locate moves the problems of the resources to their places in the file of cases. It drops those
// of the lines that a check has added, because they follow from the others.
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
