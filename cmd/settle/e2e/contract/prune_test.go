//go:build linux

package contract_test

import (
	"bufio"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/tier"
)

var sequences = flag.Int("sequences", tier.Choose(4, 50), "how many random sequences of manifests are applied")

// foreignFiles makes the files that no manifest creates, and two sources of the tree.
const foreignFiles = `mkdir -p root/etc/empty text0/sub text1; ln -s root alias; echo a >root/foreign; echo b >root/etc/foreign
echo c >text0/c; echo d >text0/sub/d; echo e >text1/c; echo f >text1/f; : >loaded`

// After any sequence of manifests, with runs that are killed, fail or do not prune, one apply leaves
// the machine as a fresh apply of the last manifest does. A run that fails removes nothing, and each
// run that is not killed does what its plan said.
func TestPruningEndsAsAFreshApply(t *testing.T) {
	if *release != "" {
		t.Skip("-release compares the sequences with another program instead")
	}
	for seed := range *sequences {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 40))
			used, fresh := newPlace(t, typetest.Case{Setup: foreignFiles}), newPlace(t, typetest.Case{Setup: foreignFiles})
			var manifest string
			for range 2 + random.IntN(2) {
				manifest = "name: random\n" + formatResources(randomResources(random))
				t.Log(manifest)
				switch used.write("settle.yaml", manifest); random.IntN(4) {
				case 0:
					used.applyAndFail(manifest, random)
				case 1:
					used.converge()
				default:
					used.applyAndKill(random)
				}
			}
			used.converge()
			fresh.write("settle.yaml", manifest)
			fresh.script("settle apply --no-state")
			if diff := cmp.Diff(fresh.listRoot(), used.listRoot()); diff != "" {
				t.Errorf("-fresh +after the sequence:\n%s\n%s", diff, &used.Output)
			}
			used.script("test -e root/foreign -a -e root/etc/foreign -a -d root/etc/empty; settle apply --prune --detailed-exitcode")
			used.checkLoaded()
		})
	}
}

// declaration is a resource of a random manifest. Its properties are the inside of a YAML flow map.
type declaration struct{ kind, name, properties string }

func formatResources(resources []declaration) string {
	text := "resources:\n"
	for _, r := range resources {
		text += fmt.Sprintf("- %s: [%q: {%s}]\n", r.kind, r.name, r.properties)
	}
	return text
}

// randomResources declares some of a few paths under changing names. Each of them refreshes a
// command that reads all files but the hidden ones of a killed run, as a server reads its configuration. Some paths lead through a link,
// and some have changing kinds.
func randomResources(random *rand.Rand) []declaration {
	resources := []declaration{{"exec", "reload", `command: 'grep -r --exclude=".*.settle-new" "" root >loaded', provider: shell, refreshonly: true`}}
	entries := [][2]string{
		{"a", "ensure: directory"},
		{"a/b", "ensure: directory"},
		{"etc/c", "ensure: directory"},
		{"one", ""},
		{"etc/two", ""},
		{"a/three", ""},
		{"a/b/four", ""},
		{"etc/c/five", ""},
		{"d/e/six", ""},
		{"etc/link", "ensure: link, target: TEXT"},
		{"a/tree", "source: TEXT, recurse: true"},
		[][2]string{{"kind", ""}, {"kind", "ensure: directory"}, {"kind/below", ""}, {"kind", "ensure: link, target: TEXT"}}[random.IntN(4)],
		[][2]string{{"purged", "ensure: directory, purge: true"}, {"purged/one", ""}, {"purged/two", ""}}[random.IntN(3)],
	}
	root := []string{"root", "root", "alias"}[random.IntN(3)]
	random.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
	for i, e := range entries[:1+random.IntN(len(entries)-2)] {
		if e[1] == "" {
			e[1] = `content: "TEXT\n"`
		}
		name := []string{e[0], fmt.Sprint("number ", i)}[random.IntN(2)]
		properties := strings.Replace(e[1], "TEXT", fmt.Sprint("text", random.IntN(2)), 1)
		resources = append(resources, declaration{"file", name, fmt.Sprintf("path: %s/%s, %s, parents: true, notify: exec#reload", root, e[0], properties)})
	}
	for _, edit := range []declaration{
		{"line", "setting", "path: root/etc/foreign, line: TEXT"},
		{"block", "section", "path: root/foreign, content: TEXT"},
		{"line", "first", "path: root/etc/new, line: TEXT, match: ^text, create: true"},
	} {
		if random.IntN(2) == 0 {
			edit.properties = strings.Replace(edit.properties, "TEXT", fmt.Sprint("text", random.IntN(2)), 1) + ", notify: exec#reload"
			resources = append(resources, edit)
		}
	}
	return resources
}

// applyAndKill applies the manifest, and mostly kills settle after one of its events.
func (p *place) applyAndKill(random *rand.Rand) {
	argv := []string{"apply", "--state-dir", "state", "-o", "jsonl", "--parallel", fmt.Sprint(1 + random.IntN(3))}
	if random.IntN(4) > 0 {
		argv = append(argv, "--prune")
	}
	cmd := exec.CommandContext(p.t.Context(), "settle", argv...)
	cmd.Dir = p.Dir
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		p.t.Fatal(err)
	}
	left := 3 + random.IntN(24)
	for events := bufio.NewScanner(out); events.Scan(); {
		if left--; left == 0 {
			_ = cmd.Process.Kill() // it may have ended
		}
	}
	fmt.Fprintln(&p.Output, argv, cmd.Wait())
}

// converge applies the manifest once, and compares that with its plan. It waits for a command that a
// killed run has left.
func (p *place) converge() {
	p.awaitKilled()
	plan := p.settle(exit.OK, "plan --prune --out plan.json")
	p.comparePlan(&plan, new(p.settle(exit.OK, "apply --plan plan.json")))
}

func (p *place) awaitKilled() {
	for end := time.Now().Add(time.Minute); ; {
		if out, _ := p.run("settle plan"); !strings.Contains(out, "still runs") && !strings.Contains(out, "an apply is running") {
			return
		}
		if time.Now().After(end) {
			p.t.Fatalf("a killed run has not ended:\n%s", &p.Output)
		}
	}
}

// comparePlan fails when a resource has ended otherwise than its plan said.
func (p *place) comparePlan(plan, applied *model.Report) {
	allowed := map[model.Status]model.Status{model.Stable: model.Stable, model.WouldRun: model.Changed, model.WouldRefresh: model.Changed}
	if len(plan.Resources) != len(applied.Resources) {
		p.t.Fatalf("the plan has other resources than its apply:\n%s", &p.Output)
	}
	for i, planned := range plan.Resources {
		if got := applied.Resources[i]; got.ID != planned.ID || planned.Status != model.MayRun && got.Status != allowed[planned.Status] {
			p.t.Errorf("%s is planned as %s, and %s ends as %s:\n%s", planned.ID, planned.Status, got.ID, got.Status, &p.Output)
		}
	}
}

// applyAndFail applies the manifest with one more resource that fails: a command at the start, a
// publisher that its validator refuses, or a file at the end whose source is missing.
func (p *place) applyAndFail(manifest string, random *rand.Rand) {
	name := fmt.Sprint("failure ", random.Uint32())
	p.write("settle.yaml", []string{
		strings.Replace(manifest, "resources:\n", "resources:\n- exec: ["+name+": {command: 'false'}]\n", 1),
		strings.Replace(manifest, "resources:\n", "resources:\n- file: ["+name+": {path: refused, content: x, validate: false %s, notify: exec#reload}]\n", 1),
		manifest + "- file: [" + name + ": {path: uncopied, source: missing}]\n",
	}[random.IntN(3)])
	p.awaitKilled()
	before := p.listRoot()
	p.settle(exit.Failed, "apply --prune")
	after := p.listRoot()
	for path := range before {
		if _, stays := after[path]; !stays && !strings.HasSuffix(path, ".settle-new") {
			p.t.Errorf("a run that failed has removed %s:\n%s", path, &p.Output)
		}
	}
	p.write("settle.yaml", manifest)
}

func (p *place) listRoot() map[string]string { return p.listTree("root") }

// listTree returns the mode and the content of every entry.
func (p *place) listTree(top string) map[string]string {
	entries := map[string]string{}
	err := filepath.WalkDir(filepath.Join(p.Outside, top), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		content, _ := os.ReadFile(path) // of files only
		target, _ := os.Readlink(path)  // of links only
		entries[strings.TrimPrefix(path, p.Outside+"/")] = fmt.Sprint(info.Mode(), " ", target, string(content))
		return nil
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return entries
}

// checkLoaded fails when a file has changed after the last refresh.
func (p *place) checkLoaded() {
	var want []string
	for path, entry := range p.listRoot() {
		if mode, content, _ := strings.Cut(entry, " "); mode[0] == '-' {
			for line := range strings.Lines(content) {
				want = append(want, path+":"+line)
			}
		}
	}
	loaded, err := os.ReadFile(filepath.Join(p.Outside, "loaded"))
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(strings.Lines(string(loaded)))); diff != "" || err != nil {
		p.t.Errorf("a refresh was lost (-files +loaded): %v\n%s\n%s", err, diff, &p.Output)
	}
}
