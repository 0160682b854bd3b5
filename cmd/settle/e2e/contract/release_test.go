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

	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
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

// sequence is what happens to one machine. Scripts run in the directory of the manifest.
type sequence struct {
	Name  string
	Setup string
	Files map[string]string
	Steps []step
}

// step plans and applies a manifest, or an undo.
type step struct {
	Before   string // script
	Manifest string
	Flags    string // of the plan and the apply
	Saved    bool   // the apply takes a saved plan
	Undo     bool   // settle undo --dry-run stands for the plan, and settle undo for the apply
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
	for seed := range *sequences {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := randomSequence(rand.New(rand.NewPCG(uint64(seed), 41)))
			for i, d := range compareSequence(t, s) {
				for _, situation := range d.listSituations() {
					count(situation)
				}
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

// listSituations says what the release has met in a step. The counts show what the sequences cover.
func (d difference) listSituations() []string {
	situations := []string{"steps in which the release exits " + d.release["apply exit"]}
	for key, situation := range map[string]string{
		"apply.undo.worse":  "steps with an automatic undo",
		"apply.undo.stayed": "steps in which an undo leaves something",
		"apply.held.run":    "steps that meet a hold",
	} {
		if d.release[key] != "" {
			situations = append(situations, situation)
		}
	}
	if d.Undo && d.release["apply.undo.run"] != "" {
		situations = append(situations, "steps in which settle undo takes a run back")
	}
	return situations
}

func formatSteps(steps []step) (text string) {
	for i, s := range steps {
		text += fmt.Sprintf("# step %d: undo %t, flags %q, saved %t, release %q, before: %s\n%s\n",
			i+1, s.Undo, s.Flags, s.Saved, s.Release, s.Before, s.Manifest)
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

// presentRules selects this tree's rules in 0.11, whose default rules are older. Both programs get the same manifest, because
// a saved plan contains its digest. `fail_fast: false` lets commands follow a failure in both, so that the steps after a
// failure stay comparable.
const presentRules = "edition: 3\nhold: release\nfail_fast: false\n"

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
	o.write("settle.yaml", presentRules+s.Manifest)
	program := o.Command
	if s.Release == "step" {
		program = *release
	}
	var order []string
	if s.Undo {
		order = o.takeBack(program, s)
	} else {
		order = o.planAndApply(program, s)
	}
	if !s.isParallel() {
		o.note("apply order", strings.Join(order, ", "))
	}
	for _, name := range []string{"settle.yaml", "plan.json"} {
		if err := os.RemoveAll(filepath.Join(o.Dir, name)); err != nil {
			o.t.Fatal(err)
		}
	}
	for path, entry := range o.listTree(".") {
		isBackup := strings.HasPrefix(path, "state/.backup/") && !strings.HasSuffix(path, "/.settle-index")
		if path != o.Dir && (!strings.HasPrefix(path, "state") || isBackup) {
			mode, content, _ := strings.Cut(entry, " ")
			if strings.HasSuffix(path, "/.settle-records") {
				content = keyedOrTimed.ReplaceAllString(content, "$1$2")
			}
			o.note("file "+path, fmt.Sprintf("%s %q", mode, content))
		}
	}
	return o.outcome
}

// keyedOrTimed matches the values of a creation record that depend on the key of the state, or on the clock.
var keyedOrTimed = regexp.MustCompile(`("proofs":|"settings":)\[[^]]*\]|("left":)\d+`)

// planAndApply returns the order of the apply.
func (o *observer) planAndApply(program string, s step) []string {
	plan := slices.Concat([]string{"plan", "--detailed-exitcode"}, strings.Fields(s.Flags))
	apply := slices.Concat([]string{"apply", "--detailed-exitcode"}, strings.Fields(s.Flags))
	if s.Saved { // the plan has the selection, and how to prune
		plan = append(plan, "--out", "plan.json")
		apply = slices.DeleteFunc(apply, regexp.MustCompile(`^--(only|tags|skip-tags|prune|refresh)`).MatchString)
		apply = append(apply, "--plan", "plan.json")
	}
	o.observe("plan", program, plan)
	if s.Saved && s.Release == "save" && program != *release {
		o.start(*release, plan)
	}
	return o.observe("apply", program, apply)
}

// takeBack returns the order of the undo.
func (o *observer) takeBack(program string, s step) []string {
	o.observe("plan", program, slices.Concat([]string{"undo", "--dry-run"}, strings.Fields(s.Flags)))
	return o.observe("apply", program, slices.Concat([]string{"undo", "--yes"}, strings.Fields(s.Flags)))
}

// start runs a command of settle to its end, and returns its events and its exit code, or -1 after a kill.
func (o *observer) start(program string, arguments []string) (events []byte, code int) {
	cmd := exec.CommandContext(o.t.Context(), program, arguments...)
	cmd.Args = append(cmd.Args, "--state-dir", "state", "-o", "jsonl")
	cmd.Dir, cmd.Env = o.Dir, append(os.Environ(), "XDG_STATE_HOME="+o.Dir) // so the state does not travel, as on a server
	events, err := cmd.Output()
	if cmd.ProcessState == nil {
		o.t.Fatal(err)
	}
	if !cmd.ProcessState.Exited() {
		o.awaitKilled()
	}
	return events, cmd.ProcessState.ExitCode()
}

// observe notes the exit code and the report of a command under a name, and returns the resources
// that have acted or failed, in that order.
func (o *observer) observe(name, program string, arguments []string) (order []string) {
	events, code := o.start(program, arguments)
	o.note(name+" exit", fmt.Sprint(code))
	var report map[string]any
	for line := range bytes.Lines(events) {
		var event struct {
			Run      string
			Report   map[string]any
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
		if event.Report != nil {
			report = event.Report
		}
		if r := event.Resource; r.Attempts > 0 || r.Status == model.Changed || r.Status == model.Failed {
			order = append(order, r.ID+" "+r.Status.String())
		}
	}
	if code < 0 { // a kill may cut the events short, and leaves no report
		return nil
	}
	for _, key := range []string{"version", "run", "started"} {
		delete(report, key)
	}
	o.noteJSON(name, report)
	return order
}

// noteJSON notes each value under its path. Resources go by their ids, so that one more does not
// make all later ones differ.
func (o *observer) noteJSON(path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		delete(v, "duration_ms")
		delete(v, "check_ms")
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
