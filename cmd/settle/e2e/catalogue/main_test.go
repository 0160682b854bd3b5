//go:build linux

// Package catalogue_test applies the roles of the catalogue with the real programs, in disposable machines.
package catalogue_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// TestMain lets more tests run at once than the package has, unless -parallel is given. The longest one
// is a chain of steps that uses one core, and would otherwise begin late in some shuffled orders.
func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "8") // the flag exists
	m.Run()
}

// project is a directory with a manifest in a machine.
type project struct {
	*machine.Machine
	dir string // as the machine sees it
}

// boot starts a machine with a network of its own, settle in /usr/bin, and the packages, separated by blanks.
// Download makes a package available that a role is to install itself.
func boot(t *testing.T, packages string) *machine.Machine {
	t.Helper()
	m := machine.StartOffline(t)
	m.Shell(t, `cp /share/settle /usr/bin/settle; echo "127.0.1.1 $(hostname)" >>/etc/hosts`)
	if packages != "" {
		m.Install(t, packages)
	}
	return m
}

// newProject makes the project /share/NAME with copies of the roles.
func newProject(t *testing.T, m *machine.Machine, name string, roles ...string) project {
	t.Helper()
	types := filepath.Join(m.Share, name, "types")
	if err := os.MkdirAll(types, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, role := range roles {
		if err := os.CopyFS(filepath.Join(types, role), os.DirFS("../../../../manifests/catalogue/roles/"+role)); err != nil {
			t.Fatal(err)
		}
	}
	return project{m, "/share/" + name}
}

// save writes a file of the project.
func (p project) save(t *testing.T, name, text string) {
	t.Helper()
	p.Write(t, filepath.Join(filepath.Base(p.dir), name), text)
}

// declare writes a manifest that prunes. Each resource is one item of its list.
func (p project) declare(t *testing.T, resources ...string) {
	t.Helper()
	list := " []"
	if len(resources) > 0 {
		list = "\n- " + strings.Join(resources, "\n- ")
	}
	p.save(t, "settle.yaml", "name: "+filepath.Base(p.dir)+"\nprune: true\nresources:"+list+"\n")
}

// expect runs a script in the project with sh -e, and returns its output.
// The output has to contain each text, except that a text after "!" must be missing.
func (p project) expect(t *testing.T, script string, code int, texts ...string) string {
	t.Helper()
	out, got := p.Run(t, "sh", "-ec", "cd "+p.dir+"\n"+script)
	if got != code {
		t.Fatalf("%s: exit %d, want %d:\n%s", script, got, code, out)
	}
	for _, text := range texts {
		if text, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(out, text) == isUnwanted {
			t.Errorf("%s: contains %q is %t:\n%s", script, text, isUnwanted, out)
		}
	}
	return out
}

// converge plans and applies the manifest. A second apply must change nothing.
func (p project) converge(t *testing.T) {
	t.Helper()
	p.expect(t, "settle plan --strict; settle apply --strict; settle apply --strict --detailed-exitcode", 0)
}

// runCases runs the cases.yaml of a role. Nothing takes their changes back.
func (p project) runCases(t *testing.T, role string) {
	t.Helper()
	p.expect(t, "settle type test --disposable "+role, 0)
}
