//go:build linux

// Package contract_test holds every resource type, and pairs of types, to the promises that all
// of them make. The cases are in testdata/contract, and in the folders of the library.
package contract_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/model"
)

func TestMain(m *testing.M) { settletest.Main(m, "../../..") }

// contractCase is one manifest with the facts that the runner cannot know. Scripts run with sh -e
// in the directory of the manifest. @DIR@ stands for that directory.
type contractCase struct {
	Name      string
	Machine   bool     // it needs the disposable machine
	Setup     string   // script that prepares the machine
	Resources string   // the list of resources, as YAML
	Conflict  []string // ids of two resources: the manifest is refused, with the places of both
	MayRun    []string `yaml:"may_run"` // the only ids of which the first plan may be uncertain
	Shows     []string // texts in the first plan
	Secret    string   // a text that no output and no file of the state has
	Rights    string   // a text in the output when a user without rights applies it
	Edit      string   // script that changes a source: the saved first plan is refused
	Verify    string   // script that succeeds after an apply
	Drift     string   // script that undoes something: a saved plan is refused, and an apply repairs it
	Pruned    string   // script that succeeds after all resources have left the manifest, with --prune
	Kept      []string // ids of the resources whose objects are then left behind

	Offline  bool              // it needs a disposable machine with a network of its own
	Packages string            // of Debian, separated by blanks, that the machine needs
	Program  string            // of this machine, which the disposable one gets; without it the case is skipped
	Shares   string            // cases with the same word use one machine, so they must use different objects
	Files    map[string]string // by their paths beside the manifest, such as the folder of a type
	Then     []laterStep       // what happens after the first apply and the drift
	Waives   map[string]string // checks that no case of this file can have, each with the reason
	Edition  int               // of the manifest
	ByHand   string            `yaml:"by_hand"` // script that makes the objects without settle, in place of the first apply

	parent *testing.T // ends the shared machines
}

func (c *contractCase) needsMachine() bool { return c.Machine || c.Offline || c.Packages != "" }

// readCases returns the cases of all files, by the name of the file without its suffix.
func readCases(t *testing.T) map[string][]contractCase {
	t.Helper()
	paths, err := filepath.Glob("../../../testdata/contract/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	shipped, _ := filepath.Glob("../../../resources/internal/library/types/*/cases.yaml") // the pattern is valid
	all := map[string][]contractCase{}
	for _, path := range append(paths, shipped...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var cases []contractCase
		d := yaml.NewDecoder(bytes.NewReader(text))
		d.KnownFields(true)
		if err := d.Decode(&cases); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		all[filepath.Base(strings.TrimSuffix(strings.TrimSuffix(path, ".yaml"), "/cases"))] = cases
	}
	return all
}

func TestContract(t *testing.T) {
	all := readCases(t)
	for _, file := range slices.Sorted(maps.Keys(all)) { // cases that share a machine meet in the same order each time
		for _, c := range all[file] {
			c.parent = t
			t.Run(file+"/"+c.Name, func(t *testing.T) {
				if !c.needsMachine() {
					t.Parallel()
				}
				p := newPlace(t, c)
				if len(c.Conflict) > 0 {
					p.checkConflict()
					return
				}
				if c.ByHand != "" {
					p.checkHandMade()
				} else {
					p.checkGuards()
					p.checkRights()
					p.checkSourcesAreBound()
					p.checkApplyIsAsPlanned(c.MayRun, c.Shows)
				}
				p.checkDrift()
				p.checkGuardedRefresh()
				p.checkLaterSteps()
				p.checkPrune()
				p.checkSecret()
			})
		}
	}
}

// checkConflict wants one problem, at one of the resources, that names the place of the other.
func (p *place) checkConflict() {
	problems := p.settle(exit.Invalid, "apply").Problems
	if len(problems) != 1 {
		p.t.Fatalf("want one problem, got: %v", problems)
	}
	p.Conflict = []string{p.expand(p.Conflict[0]), p.expand(p.Conflict[1])}
	at := slices.Index(p.Conflict, problems[0].ID)
	if at < 0 || problems[0].Line == 0 || !regexp.MustCompile(regexp.QuoteMeta(p.Conflict[1-at])+` at \S+\.yaml:`).MatchString(problems[0].Message) {
		p.t.Errorf("want the places of %q, got: %v", p.Conflict, problems)
	}
}

// checkHandMade wants that objects which fit are accepted as they are. No change means no refresh.
func (p *place) checkHandMade() {
	p.script(p.ByHand)
	plan := p.settle(exit.OK, "plan --detailed-exitcode")
	applied := p.settle(exit.OK, "apply --detailed-exitcode")
	for i := range plan.Resources {
		p.compare(&plan.Resources[i], &applied.Resources[i], nil)
	}
	p.script(p.Verify)
}

// formatHead returns the first lines of each manifest of the case.
func (c *contractCase) formatHead() string {
	if c.Edition == 0 {
		return "name: contract\n"
	}
	return fmt.Sprintf("name: contract\nedition: %d\n", c.Edition)
}

// checkGuards gives every resource a guard that says no.
func (p *place) checkGuards() {
	if strings.Contains(p.Resources, "onlyif:") || strings.Contains(p.Resources, "unless:") {
		return
	}
	defaults := p.formatHead() + "defaults:\n"
	for _, name := range p.listTypes() {
		defaults += fmt.Sprintf("  %s: {onlyif: \"false\"}\n", name)
	}
	p.write("guarded.yaml", defaults+"resources:\n"+p.Resources)
	for _, r := range p.settle(exit.OK, "apply --no-state guarded.yaml").Resources {
		if r.Status != model.Stable {
			p.t.Errorf("%s is %s although its guard says no", r.ID, r.Status)
		}
	}
}

// listTypes returns the names of the types in the manifest.
func (p *place) listTypes() (names []string) {
	var entries []map[string]yaml.Node
	if err := yaml.Unmarshal([]byte(p.expand(p.Resources)), &entries); err != nil {
		p.t.Fatal(err)
	}
	for _, entry := range entries {
		names = slices.AppendSeq(names, maps.Keys(entry))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// checkRights applies the manifest as nobody, which needs a test that runs as root.
func (p *place) checkRights() {
	if p.Rights == "" || os.Geteuid() != 0 {
		return
	}
	out, code := p.run("setpriv --reuid=65534 --regid=65534 --clear-groups " + p.program + " apply --no-state")
	if code != exit.Denied || !strings.Contains(out, p.expand(p.Rights)) {
		p.t.Errorf("without rights: want exit %d and %q, got exit %d:\n%s", exit.Denied, p.Rights, code, out)
	}
}

func (p *place) checkSourcesAreBound() {
	if p.Edit == "" {
		return
	}
	p.settle(exit.OK, "plan --out saved")
	p.script(p.Edit)
	if report := p.settle(exit.Stale, "apply --plan saved"); len(report.Resources) > 0 {
		p.t.Errorf("the run began although a source was edited: %s", report.Error)
	}
}

// checkApplyIsAsPlanned saves a plan, applies it with several jobs, and applies again.
func (p *place) checkApplyIsAsPlanned(mayRun, shows []string) {
	text, _ := p.run(p.program + " plan -v")
	for _, want := range shows {
		if !strings.Contains(text, p.expand(want)) {
			p.t.Errorf("the plan does not show %q:\n%s", want, text)
		}
	}
	plan := p.settle(exit.Pending, "plan --detailed-exitcode --out saved")
	applied := p.settle(exit.OK, "apply --parallel 4 --plan saved")
	for i := range plan.Resources {
		p.compare(&plan.Resources[i], &applied.Resources[i], mayRun)
	}
	p.script(p.Verify)
	p.settle(exit.OK, "plan --detailed-exitcode")
	p.settle(exit.OK, "apply --detailed-exitcode")
}

// compare compares the plan of a resource with its result.
func (p *place) compare(planned, applied *model.ResourceReport, mayRun []string) {
	switch planned.Status {
	case model.MayRun:
		if !slices.Contains(mayRun, planned.ID) && !slices.Contains(mayRun, anyID) {
			p.t.Errorf("the plan is uncertain of %s: %s", planned.ID, planned.Reason)
		}
	case model.WouldRun, model.WouldRefresh:
		if applied.Status != model.Changed || applied.Action != planned.Action || planned.Diff != "" && applied.Diff != planned.Diff {
			p.t.Errorf("%s: planned to %s\n%s\nbut is %s (%s)\n%s", planned.ID, planned.Action, planned.Diff, applied.Status, applied.Action, applied.Diff)
		}
		if len(planned.Causes) == 0 && planned.Type != "exec" {
			p.t.Errorf("%s has no causes beside its reason %q", planned.ID, planned.Reason)
		}
	default:
		if applied.Status != planned.Status {
			p.t.Errorf("%s: planned as %s, but is %s: %s", planned.ID, planned.Status, applied.Status, applied.Reason)
		}
	}
	for _, warning := range planned.Warnings {
		if !warning.Note {
			p.t.Errorf("the plan of a right manifest warns: %s", warning)
		}
	}
}

// anyID allows a plan to be uncertain of every resource.
const anyID = "*"

func (p *place) checkDrift() {
	if p.Drift == "" {
		return
	}
	p.settle(exit.OK, "plan --out saved")
	p.script(p.Drift)
	p.settle(exit.Stale, "apply --plan saved")
	p.checkApplyIsAsPlanned([]string{anyID}, nil)
}

// checkPrune empties the manifest. Nothing goes without --prune, and a second run finds no work.
func (p *place) checkPrune() {
	if p.Pruned == "" && len(p.Kept) == 0 {
		return
	}
	p.write("settle.yaml", p.formatHead()+"resources: []\n")
	p.settle(exit.OK, "apply --detailed-exitcode")
	p.script(p.Verify)
	want := exit.Pending
	if p.Pruned == "" { // everything stays
		want, p.Pruned = exit.OK, p.Verify
	}
	plan := p.settle(want, "plan --prune --detailed-exitcode --out saved")
	applied := p.settle(exit.OK, "apply --plan saved")
	for i := range plan.Resources {
		p.compare(&plan.Resources[i], &applied.Resources[i], []string{anyID})
	}
	p.script(p.Pruned)
	left := p.settle(exit.OK, "apply --prune --detailed-exitcode").LeftBehind
	for _, id := range p.Kept {
		if !slices.ContainsFunc(left, func(l model.LeftBehind) bool { return l.ID == id && l.Kept != "" }) {
			p.t.Errorf("the report does not say why %s stays: %v", id, left)
		}
	}
}

func (p *place) checkSecret() {
	if p.Secret == "" {
		return
	}
	if at := strings.Index(p.output.String(), p.Secret); at >= 0 {
		p.t.Errorf("the secret is shown: %s", p.output.String()[max(0, at-200):at+len(p.Secret)])
	}
	p.write("secret", p.Secret+"\n")
	if out, code := p.run("grep -rlFf secret state saved"); code != 1 {
		p.t.Errorf("the secret is stored in: %s", out)
	}
}
