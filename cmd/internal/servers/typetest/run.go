package typetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model/shelltext"
)

// Options configures Suite.Run.
type Options struct {
	IsDisposable bool // cases may change this machine
	IsQuiet      bool // print only the cases that fail
	Print        func(text []byte)
}

// Run runs the cases in order, prints their results, and returns the number of failures, and whether any case has
// run. It stops when ctx is done.
func (s *Suite) Run(ctx context.Context, o Options) (failed int, hasRun bool) {
	skipped, held := 0, ""
	say := func(text string, isUrgent bool) {
		if held += text; isUrgent || !o.IsQuiet {
			o.Print([]byte(held))
			held = ""
		}
	}
	for _, c := range s.cases {
		held = ""
		say(escape.Text(c.Name)+"\n", false)
		report := func(check string, err error) {
			switch {
			case ctx.Err() != nil:
			case err == nil:
				say("  pass  "+check+"\n", false)
			case errors.As(err, new(Skipped)):
				say("  skip  "+check+": "+err.Error()+"\n", false)
			default:
				failed++
				say("  FAIL  "+check+"\n"+indent(err.Error()), true)
			}
		}
		if reason := explainSkip(&c, o.IsDisposable); reason == "" {
			hasRun = true
			s.runCase(ctx, &c, report)
		} else if err := s.validateSkipped(ctx, &c); err != nil {
			report("validate", err)
		} else {
			skipped++
			say("  skip  "+escape.Text(reason)+"\n", false)
		}
		if ctx.Err() != nil {
			return failed, hasRun
		}
	}
	held = ""
	summary := fmt.Sprintf("%d passed, %d failed, %d skipped", len(s.cases)-failed-skipped, failed, skipped)
	if !hasRun {
		summary += "; no case has run"
	}
	say(summary+"\n", failed > 0 || !hasRun)
	return failed, hasRun
}

// explainSkip returns why a case cannot run here, or "".
func explainSkip(c *Case, isDisposable bool) string {
	switch {
	case c.Offline && !isDisposable:
		return "it changes the machine and its network: give --disposable if this machine can be thrown away"
	case c.NeedsMachine() && !isDisposable:
		return "it changes the machine: give --disposable if this machine can be thrown away"
	case c.Program != "":
		if _, err := exec.LookPath(c.Program); err != nil {
			return "it needs " + c.Program + " on PATH"
		}
	}
	return ""
}

// runCase runs a case in a temporary directory, which is kept after a failure.
func (s *Suite) runCase(ctx context.Context, c *Case, report func(check string, err error)) {
	top, err := makeDirs()
	if err != nil {
		report("setup", fmt.Errorf("make a temporary directory: %w", err))
		return
	}
	dir, shell := filepath.Join(top, "case"), LocalShell(ctx)
	exports := "export PATH=" + top + `/bin:"$PATH"; `
	if !c.NeedsMachine() {
		exports += "export HOME=" + dir + "; "
	}
	p := &Place{Case: *c, Dir: dir, Outside: dir, Command: "settle", TypesFrom: s.typesFrom}
	p.Shell = func(script string) (string, int, error) { return shell(exports + script) }
	if c.Packages != "" {
		p.Write("packages.yaml", "resources:\n- package:\n  - "+strings.Join(strings.Fields(c.Packages), ": {}\n  - ")+": {}\n")
		p.Script("the installation of its packages", "unset SETTLE_AS; settle apply --no-state packages.yaml")
	}
	p.RunChecks(func(check string, err error) {
		if err != nil && !errors.As(err, new(Skipped)) {
			err = fmt.Errorf("%s\nthe manifest and the state of the case stay in %s", strings.TrimSpace(err.Error()), dir)
		}
		report(check, err)
	})
	if p.Err == nil || ctx.Err() != nil {
		_ = os.RemoveAll(top) // best effort: a case may have made directories read-only
	}
}

// makeDirs creates a temporary directory with bin/settle and an empty case/. It is world-readable, because a type's script
// may run as another user.
func makeDirs() (string, error) {
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	parent := os.TempDir()
	if !filepath.IsAbs(parent) || !shelltext.IsPlain(parent) { // scripts and manifests use @DIR@ without quotes
		parent = "/tmp"
	}
	top, err := os.MkdirTemp(parent, "settle-test-")
	if err != nil {
		return "", err
	}
	for _, name := range []string{"bin", "case"} {
		err = errors.Join(err, os.Mkdir(filepath.Join(top, name), 0o755), os.Chmod(filepath.Join(top, name), 0o755))
	}
	return top, errors.Join(err, os.Chmod(top, 0o755), os.Symlink(program, filepath.Join(top, "bin", "settle")))
}

// indent indents a failure message for display below the name of its test.
func indent(text string) (lines string) {
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		lines += strings.TrimRight("        "+escape.Line(line), " ") + "\n"
	}
	return lines
}
