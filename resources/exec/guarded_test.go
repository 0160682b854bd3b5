//go:build linux || darwin

package exec_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestOnlyifAndUnlessOnAFile(t *testing.T) {
	const refreshed = ", subscribe: exec#first"
	for _, row := range []struct{ name, guards, want string }{
		{"a passing onlyif lets it act", "onlyif: test -e there", "changed: missing"},
		{"a failing onlyif stops it", "onlyif: test -e gone", "stable: onlyif exit 1"},
		{"a passing unless stops it", "unless: test -e there", "stable: unless exit 0"},
		{"a guard that cannot start fails it", "unless: ./gone", "failed: unless: DIR/gone does not exist"},
		{"a refresh skips the guards", "onlyif: test -e gone, on_refresh: run" + refreshed, "changed: missing"},
		{"on_refresh: check runs the guards", "onlyif: test -e gone, on_refresh: check" + refreshed, "stable: onlyif exit 1"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t, "there")
			o := w.walk("- exec: [first: {command: 'true'}]\n- file: [f: {path: f, "+row.guards+"}]", engine.Apply)
			w.expect(o, row.want)
			if _, err := os.Stat(filepath.Join(w.dir, "f")); (err == nil) != (o.Status == model.Changed) {
				t.Errorf("the file of a resource that is %s: %v", o.Status, err)
			}
		})
	}
}

func TestSkippedGuardMakesAPlanUncertainOnlyIfAChangeIsNeeded(t *testing.T) {
	w := newWorkdir(t, "there")
	w.options.SkipGuards = true
	for path, want := range map[string]model.Status{"there": model.Stable, "gone": model.MayRun} {
		if o := w.walk("- file: [f: {path: "+path+", onlyif: ./must-not-start}]", engine.Preview); o.Status != want {
			t.Errorf("%s: %s (%s), want %s", path, o.Status, o.Reason, want)
		}
	}
}

// The guard stops each check before it calls the service manager.
func TestRefreshOfAServiceThatAGuardStops(t *testing.T) {
	for _, row := range []struct {
		name, guard string
		isOwed      bool
		want        string
	}{
		{"a failing onlyif keeps the refresh pending", "onlyif: 'false'", true, "stable: onlyif exit 1 | warning: onlyif exit 1: the refresh stays owed until the guard passes"},
		{"a passing unless drops the refresh", "unless: 'true'", false, "stable: unless exit 0"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t)
			w.records = []model.Record{{Kind: model.RecordOwed, ID: "service#settle-test", By: "file#conf", Run: "r0"}}
			o := w.walk("resources: [service: [settle-test: {on_refresh: check, "+row.guard+"}]]", engine.Preview)
			w.expect(o, row.want)
			if isOwed := model.HasCause(o.Causes, model.CauseOwed); isOwed != row.isOwed {
				t.Errorf("owed: %v, want %v", isOwed, row.isOwed)
			}
		})
	}
}

func TestEachTypeHasOnePropertyForEachGuard(t *testing.T) {
	types := newWorkdir(t).load(oneExec("")).Types
	if len(types) == 0 {
		t.Fatal("no types")
	}
	for _, typ := range types {
		guards := slices.DeleteFunc(slices.Clone(typ.Properties), func(p model.Property) bool { return p.Name != "onlyif" && p.Name != "unless" })
		if len(guards) != 2 {
			t.Errorf("%s has %d properties for onlyif and unless", typ.Name, len(guards))
		}
	}
}

func TestAdviceOnCommonMistakesInGuards(t *testing.T) {
	for _, row := range []struct{ name, guard, want string }{
		{"a shell builtin needs sh -c", "unless: command -v git, path: DIR", "failed: unless: command is part of the shell, and no program: write sh -c 'command -v git'"},
		{"another missing program gets no advice", "unless: git status, path: DIR", "failed: unless: git not found in DIR"},
		{
			"exit 141 gets a note about SIGPIPE", "onlyif: sh -c 'exit 141'",
			"stable: onlyif exit 141 | note: onlyif exit 141 is SIGPIPE: with pipefail, a pipe into grep -q or head fails although it matches; write grep PATTERN >/dev/null",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t)
			w.expect(w.walk(oneExec(row.guard), engine.Apply), row.want)
		})
	}
}

func TestErrorOfASensitiveGuardHidesTheCommand(t *testing.T) {
	for _, yaml := range []string{oneExec("command: a, sensitive: true, unless: hunter2"), "- file: [f: {path: f, sensitive: true, unless: hunter2}]"} {
		if o := newWorkdir(t).walk(yaml, engine.Apply); o.Status != model.Failed || strings.Contains(o.Reason, "hunter2") {
			t.Errorf("%s: %s: %s", yaml, o.Status, o.Reason)
		}
	}
}
