//go:build linux

package contract_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/cli/typetest"
	"github.com/settle-cm/settle/model"
)

var (
	release = flag.String("release", "", "absolute path of another settle, whose results are compared with those of this tree")
	reports = flag.Bool("reports", true, "with -release, compare the JSON reports and the backups too")
)

// acceptedKind is a repair, by which random sequences may differ from the release. It has to explain
// each step that differs. Once the machines differ, the later steps are not compared.
type acceptedKind struct {
	name     string
	explains func(d difference) bool
}

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a check passes after a removal that waited for it", func(d difference) bool {
		return d.treeSays("it failed until settle removed") && d.release["apply exit"] == "1"
	}},
	{"a removal makes a guarded resource due", func(d difference) bool { return d.treeSays("a removal has changed the answer of its guard") }},
	{"the advice of a stale plan names the resources of earlier passes", func(d difference) bool {
		return d.treeSays("add require if it depends on") && slices.Equal(d.listKeys(), []string{"apply.error"})
	}},
	{"a purge that waits has its path also when it waits for a fact", func(d difference) bool {
		isNamed := func(key string) bool { return strings.HasSuffix(key, ".object.name") && d.release[key] == `""` }
		return !slices.ContainsFunc(d.listKeys(), func(key string) bool { return !isNamed(key) })
	}},
	{"a removal waits for a failure that follows a command of an earlier pass", func(d difference) bool {
		const foreseen = "file#copied would fail"
		releaseForesees := slices.ContainsFunc(slices.Collect(maps.Values(d.release)), func(value string) bool { return strings.Contains(value, foreseen) })
		return d.treeSays(foreseen) && !releaseForesees && strings.Contains(d.release["apply order"], "exec#probe changed") && d.release["apply exit"] == "1"
	}},
	{"notes on checks and guards that are asked again", func(d difference) bool {
		notes := regexp.MustCompile(`^(plan|apply)\.(resources\[.*\]\.)?warnings|\.attempts$|^apply\.left_behind`)
		return (d.treeSays("has put that back") || d.treeSays("asks the guards of") || d.treeSays("a removal has made") ||
			d.treeSays("was read before it acted")) &&
			!slices.ContainsFunc(d.listKeys(), func(key string) bool { return !notes.MatchString(key) })
	}},
}

// treeSays reports whether a report of this tree has a text.
func (d difference) treeSays(text string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(d.tree)), func(value string) bool { return strings.Contains(value, text) })
}

// sequence is what happens to one machine. Scripts run in the directory of the manifest.
type sequence struct {
	Name  string
	Setup string
	Files map[string]string
	Steps []step
}

// step plans and applies a manifest.
type step struct {
	Before   string // script
	Manifest string
	Flags    string // of the plan and the apply
	Saved    bool   // the apply takes a saved plan
	Release  string // what the release does on both machines: "save" the plan, or the whole "step"
}

func (s step) isParallel() bool { return strings.Contains(s.Flags, "--parallel") }

// outcome is what a step has shown, with keys such as "apply exit", "apply order", "file root/one"
// and "plan.resources[file#one].status".
type outcome map[string]string

// difference holds the outcomes of a step with the release and with this tree.
type difference struct {
	step
	release, tree outcome
}

// listKeys returns the keys whose values differ.
func (d difference) listKeys() []string {
	all := maps.Clone(d.release)
	maps.Copy(all, d.tree)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(key string) bool {
		return d.release[key] == d.tree[key] || !*reports && reportKey.MatchString(key)
	})
}

// reportKey matches what -reports=false does not compare. An acceptedKind can read it all the same.
var reportKey = regexp.MustCompile(`^(plan\.|apply\.|file state/)`)

// listLines returns "-KEY: VALUE" for the release, and "+KEY: VALUE" for this tree.
func (d difference) listLines() (lines []string) {
	for _, key := range d.listKeys() {
		if value := d.release[key]; value != "" {
			lines = append(lines, "-"+key+": "+value)
		}
		if value := d.tree[key]; value != "" {
			lines = append(lines, "+"+key+": "+value)
		}
	}
	return lines
}

// Each step of a random sequence has the same outcome with the release and with this tree.
func TestPruningIsThatOfTheRelease(t *testing.T) {
	if *release == "" {
		t.Skip("needs -release")
	}
	var mutex sync.Mutex
	counts := map[string]int{}
	count := func(what string) {
		mutex.Lock()
		defer mutex.Unlock()
		counts[what]++
	}
	t.Cleanup(func() {
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			fmt.Printf("%6d %s\n", counts[what], what)
		}
	})
	for seed := range countSequences() {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := randomSequence(rand.New(rand.NewPCG(uint64(seed), 41)))
			for i, d := range compareSequence(t, s) {
				count("steps in which the release exits " + d.release["apply exit"])
				if len(d.listKeys()) == 0 {
					continue
				}
				if at := slices.IndexFunc(acceptedKinds, func(k acceptedKind) bool { return k.explains(d) }); at >= 0 {
					count("steps differ as accepted: " + acceptedKinds[at].name)
					if slices.ContainsFunc(d.listKeys(), func(key string) bool { return !reportKey.MatchString(key) }) {
						return
					}
					continue
				}
				count("sequences differ")
				t.Fatalf("seed %d, step %d (-release +tree):\n%s\n\n%s", seed, i+1, strings.Join(d.listLines(), "\n"), formatSteps(s.Steps[:i+1]))
			}
			count("sequences leave the same machine")
		})
	}
}

func formatSteps(steps []step) (text string) {
	for i, s := range steps {
		text += fmt.Sprintf("# step %d: flags %q, saved %t, release %q, before: %s\n%s\n", i+1, s.Flags, s.Saved, s.Release, s.Before, s.Manifest)
	}
	return text
}

// compareSequence runs a sequence with the release, and then at the same path with this tree.
func compareSequence(t *testing.T, s sequence) (steps []difference) {
	t.Helper()
	dir := makeDir(t)
	run := func(program string) (outcomes []outcome) {
		if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755)); err != nil {
			t.Fatal(err)
		}
		o := observer{place: &place{t: t, Place: &typetest.Place{Command: program}}, runs: map[string]string{}}
		o.enterDir(dir)
		for name, text := range s.Files {
			o.write(name, text)
		}
		o.script(s.Setup)
		for i, next := range s.Steps {
			outcomes = append(outcomes, o.takeStep(i+1, next))
		}
		return outcomes
	}
	before, after := run(*release), run("settle")
	for i := range s.Steps {
		steps = append(steps, difference{s.Steps[i], before[i], after[i]})
	}
	return steps
}

// observer collects the outcomes of one program.
type observer struct {
	*place
	runs    map[string]string // what stands for the id of a run
	number  int               // of the present step
	outcome outcome           // of the present step
}

func (o *observer) takeStep(number int, s step) outcome {
	o.number, o.outcome = number, outcome{}
	o.script(s.Before)
	o.write("settle.yaml", s.Manifest)
	program, flags := o.Command, strings.Fields(s.Flags)
	if s.Release == "step" {
		program = *release
	}
	if s.Saved {
		flags = append(flags, "--out", "plan.json")
	}
	o.observe(program, "plan", flags)
	if s.Saved && s.Release == "save" && program != *release {
		o.start(*release, "plan", flags)
	}
	if s.Saved { // the plan has the selection, and how to prune
		flags = slices.DeleteFunc(strings.Fields(s.Flags), regexp.MustCompile(`^--(only|tags|skip-tags|prune|refresh)`).MatchString)
		flags = append(flags, "--plan", "plan.json")
	}
	order := o.observe(program, "apply", flags)
	if !s.isParallel() {
		o.note("apply order", strings.Join(order, ", "))
	}
	for _, name := range []string{"settle.yaml", "plan.json", "report.json"} {
		if err := os.RemoveAll(filepath.Join(o.Dir, name)); err != nil {
			o.t.Fatal(err)
		}
	}
	for path, entry := range o.listTree(".") {
		isBackup := strings.HasPrefix(path, "state/.backup/") && !strings.HasSuffix(path, "/.settle-index")
		if path != o.Dir && (!strings.HasPrefix(path, "state") || isBackup) {
			mode, content, _ := strings.Cut(entry, " ")
			o.note("file "+path, fmt.Sprintf("%s %q", mode, content))
		}
	}
	return o.outcome
}

// start runs a command of settle to its end, and returns its events and its exit code.
func (o *observer) start(program, command string, flags []string) (events []byte, code int) {
	cmd := exec.CommandContext(o.t.Context(), program, command, "--detailed-exitcode", "--state-dir", "state", "-o", "jsonl", "--report", "json=report.json")
	cmd.Args, cmd.Dir = append(cmd.Args, flags...), o.Dir
	err := os.RemoveAll(filepath.Join(o.Dir, "report.json"))
	if err == nil {
		events, err = cmd.Output()
	}
	if cmd.ProcessState == nil {
		o.t.Fatal(err)
	}
	return events, cmd.ProcessState.ExitCode()
}

// observe notes the exit code and the report of a command, and returns the resources that have
// acted or failed, in that order.
func (o *observer) observe(program, command string, flags []string) (order []string) {
	events, code := o.start(program, command, flags)
	o.note(command+" exit", fmt.Sprint(code))
	for line := range bytes.Lines(events) {
		var event struct {
			Run      string
			Resource struct {
				ID       string
				Status   model.Status
				Attempts int
			}
		}
		if err := json.Unmarshal(line, &event); err != nil {
			o.t.Fatalf("%v: %s", err, line)
		}
		if event.Run != "" {
			o.runs[event.Run] = fmt.Sprint("RUN", o.number)
		}
		if r := event.Resource; r.Attempts > 0 || r.Status == model.Changed || r.Status == model.Failed {
			order = append(order, r.ID+" "+r.Status.String())
		}
	}
	text, err := os.ReadFile(filepath.Join(o.Dir, "report.json"))
	if errors.Is(err, os.ErrNotExist) { // wrong flags leave no report
		return order
	}
	var report map[string]any
	if err := errors.Join(err, json.Unmarshal(text, &report)); err != nil {
		o.t.Fatal(err)
	}
	for _, key := range []string{"version", "run", "started"} {
		delete(report, key)
	}
	o.noteJSON(command, report)
	return order
}

// noteJSON notes each value under its path. Resources go by their ids, so that one more does not
// make all later ones differ.
func (o *observer) noteJSON(path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		delete(v, "duration_ms")
		for key, item := range v {
			o.noteJSON(path+"."+key, item)
		}
	case []any:
		names := make([]string, len(v))
		for i, item := range v {
			names[i] = fmt.Sprint(i)
			if r, ok := item.(map[string]any); ok && strings.HasSuffix(path, ".resources") && !slices.Contains(names, fmt.Sprint(r["id"])) {
				names[i] = fmt.Sprint(r["id"])
			}
			o.noteJSON(path+"["+names[i]+"]", item)
		}
		o.note(path, "["+strings.Join(names, ", ")+"]")
	default:
		o.note(path, fmt.Sprintf("%#v", v))
	}
}

var runID = regexp.MustCompile(`\d{8}T\d{6}Z-\w{6}`)

// note adds to the outcome, without the words that differ from run to run.
func (o *observer) note(key, value string) {
	normalize := func(text string) string {
		if strings.Contains(text, "Z-") {
			text = runID.ReplaceAllStringFunc(text, func(id string) string { return o.runs[id] })
		}
		return strings.ReplaceAll(text, o.Dir, "@DIR@")
	}
	o.outcome[normalize(key)] = normalize(value)
}
