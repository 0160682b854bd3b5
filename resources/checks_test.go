package resources_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
	"github.com/settle-cm/settle/resources/exec"
)

// loadCheck returns the first check of a manifest in a directory.
func loadCheck(t *testing.T, w resources.World, dir, text string) model.FactReader {
	t.Helper()
	table := resources.NewTable(w)
	src := manifests.Source{Path: "settle.yaml", Dir: dir, Bytes: []byte(text), DecodeFact: table.Fact}
	m, problems, _ := manifests.Load(src, table.Types)
	if m == nil {
		t.Fatal(problems)
	}
	return m.Checks[0].Spec
}

func formOf(check model.FactReader) []byte { return check.(model.StorableCheck).Form() }

func restoreCheck(t *testing.T, check model.FactReader) model.FactReader {
	t.Helper()
	restored, err := resources.NewTable(resources.World{}).RestoreCheck(formOf(check))
	if err != nil {
		t.Fatal(err)
	}
	return restored
}

func TestACommandIsAskedFromItsForm(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const text = `checks: {a: {command: 'test -e "$NAME" && exit 3', provider: shell, environment: {NAME: a b}, returns: [3]}}`
	check := restoreCheck(t, loadCheck(t, resources.World{}, dir, text))
	if err := check.Read(t.Context()).Err; err == nil || err.Error() != "exit 1" {
		t.Errorf("without the file: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "a b"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := check.Read(t.Context()).Err; err != nil {
		t.Errorf("with the file: %v", err)
	}
}

// copiedSite is a project that a run sees in a copy.
type copiedSite struct {
	exec.Site
	copy string
}

func (s copiedSite) Settled(dir string) string { return strings.Replace(dir, s.copy, "/site", 1) }

func TestAFormIsEqualInEachCopyOfTheProject(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"checks: {a: ./probe}", "checks: {a: {command: ./probe, cwd: bin}}"} {
		first := formOf(loadCheck(t, resources.World{Site: copiedSite{copy: "/one"}}, "/one", text))
		second := formOf(loadCheck(t, resources.World{Site: copiedSite{copy: "/two"}}, "/two", text))
		if !bytes.Equal(first, second) {
			t.Errorf("%s:\n%s\n%s", text, first, second)
		}
	}
}

func TestAFormShowsWhetherItHoldsASecret(t *testing.T) {
	t.Parallel()
	const text = "vars: {x: a'b&c}\nchecks: {a: {command: 'probe ${var.x}', provider: shell}}"
	if form := formOf(loadCheck(t, resources.World{}, "/", text)); !bytes.Contains(form, []byte("a'b&c")) {
		t.Errorf("a redactor would miss the value in %s", form)
	}
	if form := formOf(loadCheck(t, resources.World{}, "/", "checks: {a: {command: probe, sensitive: true}}")); form != nil {
		t.Errorf("a sensitive check has the form %s", form)
	}
}

func TestADamagedFormIsRefused(t *testing.T) {
	t.Parallel()
	for _, form := range []string{"", "argv", "argv 9 x\n", "argv -1 x\n", "argv 1 x\n", "timeout 2 1s\n"} {
		if _, err := resources.NewTable(resources.World{}).RestoreCheck([]byte(form)); err == nil {
			t.Errorf("%q is accepted", form)
		}
	}
}
