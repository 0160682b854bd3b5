package identity

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

// newRun returns an apply over ssh to which no rule applies: web1 gets the commit after its last one.
func newRun() *Run {
	return &Run{
		Now:      time.Date(2026, time.May, 20, 12, 0, 0, 0, time.UTC),
		Manifest: Manifest{Name: "shop", Path: "/sites/shop/settle.yaml"},
		State:    State{LastPath: "/pulled/settle.yaml"},
		Host:     Host{Name: "web1", IsOverSSH: true, IsListed: true, FindMachine: func(string) (bool, []string) { return false, nil }},
		Commit:   &Commit{Commit: "new", Has: answer(model.Yes), HasCopy: func(model.Authorship) bool { return false }},
		Visit:    Visit{Names: []string{"web1"}, Applied: Applied{Commit: "old"}, File: "settle.yaml", Path: "/pulled/settle.yaml"},

		CountPruned: func() int { return 0 },
	}
}

func answer(c model.Certainty) func(string) model.Certainty {
	return func(string) model.Certainty { return c }
}

type edit func(*Run)

func admit(edits []edit) Admission {
	r := newRun()
	for _, edit := range edits {
		edit(r)
	}
	return r.Admit()
}

func knownTwin(isIdle bool) edit {
	return func(r *Run) { r.Visit.Twin, r.State.IsIdle = "vm", func(string, time.Time) bool { return isIdle } }
}

func task(hasConflict bool) edit {
	return func(r *Run) { r.Task = &Task{FindConflict: func() (string, bool) { return "", hasConflict }} }
}

// besideWeb1 reaches the machine as db1, while web1 leads to another machine that remembers some names.
func besideWeb1(names ...string) edit {
	return func(r *Run) {
		r.Host.Name = "db1"
		r.Host.FindMachine = func(host string) (bool, []string) { return host == "web1", names }
	}
}

var modified = checkout.Edit{File: "base.yaml", IsTracked: true}

// editedAfterPull gives the checkout an edit, some days after the last pull of the host.
func editedAfterPull(days time.Duration, found checkout.Edit) edit {
	return func(r *Run) {
		r.Visit.PulledOn, r.Commit.FindEdit = r.Now.Add(-days*day), func() checkout.Edit { return found }
	}
}

var (
	plan    edit = func(r *Run) { r.IsPlan = true }
	adopt   edit = func(r *Run) { r.Adopt = true }
	older   edit = func(r *Run) { r.Older = true }
	follow  edit = func(r *Run) { r.Follow = true }
	onHost  edit = func(r *Run) { r.Host.IsOverSSH = false }
	local   edit = func(r *Run) { r.Host = Host{ReadsGroups: true, ListLacking: slices.Clone[[]string]} }
	lacking edit = func(r *Run) { r.Commit.Has = answer(model.No) }
	renamed edit = func(r *Run) { r.Host.Name = "db1" }
	swapped      = besideWeb1("db1")
	givenUp edit = func(r *Run) { r.State.NewName = "store" }
	twofold edit = func(r *Run) { r.State.HasTwoStates = true }
	rival   edit = func(r *Run) { r.State.SameNameFile, r.Visit.File = r.State.LastPath, "other.yaml" }
	owing   edit = func(r *Run) { r.State.HasWork = true }
	former  edit = func(r *Run) { r.State.IsOfFormerName, r.Manifest.FormerName = true, "vm" }
	strange edit = func(r *Run) { r.State.IsUnrelated = true }
	grouped edit = func(r *Run) { r.Visit.HasGroups = true }
	valued  edit = func(r *Run) { r.Visit.Values = []string{"port"} }
	twin    edit = func(r *Run) { r.State.FindTwin = func() string { return "vm" } }
)

var rows = []struct {
	name  string
	edits []edit
	want  string // each rule that applies, with its level, or the exit code of a refusal
}{
	{"the next commit", nil, ""},
	{"a name that was given up", []edit{givenUp}, "former name: 69"},
	{"a timer always has --adopt", []edit{givenUp, adopt}, "former name: 69"},
	{"a plan only warns", []edit{givenUp, rival, plan}, "former name: will refuse"},
	{"the name of another project under renamed_from", []edit{former, strange}, "strange state: 69"},
	{"the way back to a former name", []edit{givenUp, former}, "renamed: note"},
	{"an older checkout after the way back", []edit{givenUp, former, func(r *Run) { r.State.IsRenameFinal = true }}, "former name: 69"},
	{"an older commit renames nothing", []edit{former, lacking}, "older checkout: 69"},
	{"both names have a state", []edit{twofold}, "two states: 69"},
	{"until --adopt", []edit{twofold, adopt}, "two states: alert"},
	{"which ends no pause", []edit{twofold, adopt, func(r *Run) { r.State.IsFormerPaused = true }}, "two states: 75"},
	{"a corrected name with the first key", []edit{func(r *Run) { r.State.FormerRenamedTo = "shpo" }}, "third name: 69"},
	{"swapped addresses", []edit{swapped}, "wrong machine: 69"},
	{"a clone of web1", []edit{besideWeb1("web1")}, "other host name: alert"},
	{"web1 swapped with its clone", []edit{besideWeb1("web1", "db1")}, "wrong machine: 69"},
	{"web1 leads to a new machine", []edit{besideWeb1()}, "wrong machine: 69"},
	{"a swap on purpose", []edit{swapped, adopt}, ""},
	{"a renamed host, or two names of one machine", []edit{renamed}, "other host name: alert"},
	{"the right name after a mistake", []edit{swapped, func(r *Run) { r.Visit.Names = []string{"db1", "web1"} }}, "other host name: alert"},
	{"a new machine", []edit{swapped, func(r *Run) { r.Visit = Visit{} }}, ""},
	{"a timer with the name of another host", []edit{renamed, onHost}, "wrong --as: 64"},
	{"a local run without the values", []edit{local, valued}, "missing values: 64"},
	{"a variable file gives the values", []edit{local, valued, func(r *Run) { r.Host.ListLacking = func([]string) []string { return nil } }}, ""},
	{"a local run without the groups", []edit{local, grouped}, "missing groups: insists"},
	{"its second time", []edit{local, grouped, func(r *Run) { r.Visit.WasAdvisedOfAs = true }}, "missing groups: note"},
	{"and without facts of other hosts", []edit{local, grouped, plan, func(r *Run) { r.Visit.ReadsPeers = true }}, "missing groups: 65"},
	{"the operator follows no branch", []edit{follow, plan}, "--follow over ssh: 64"},
	{"a shallow clone", []edit{func(r *Run) { r.Commit.Has = answer(model.Maybe) }}, "unknown commit: note"},
	{"--older does not ask git", []edit{older, func(r *Run) { r.Commit.Has = answer(model.Maybe) }}, ""},
	{"a commit that is not pushed", []edit{onHost, follow, lacking}, "waiting pull: 75"},
	{"a rebased commit", []edit{onHost, follow, lacking, func(r *Run) { r.Commit.HasCopy = func(model.Authorship) bool { return true } }}, ""},
	{"a branch that has moved back", []edit{onHost, follow, lacking, func(r *Run) { r.Visit.IsPulled = true }}, ""},
	{"a checkout that is behind", []edit{lacking}, "older checkout: 69"},
	{"on purpose", []edit{lacking, older}, ""},
	{"an edit on a host that pulls", []edit{editedAfterPull(1, modified)}, "uncommitted edit: 69"},
	{"the plan of that edit", []edit{editedAfterPull(1, modified), plan}, "uncommitted edit: will refuse"},
	{"a task beside that edit", []edit{editedAfterPull(1, modified), task(false)}, "uncommitted edit: alert"},
	{"an untracked file", []edit{editedAfterPull(1, checkout.Edit{File: "notes"})}, "uncommitted edit: alert"},
	{"all is committed", []edit{editedAfterPull(1, checkout.Edit{})}, ""},
	{"the host pulls no more", []edit{editedAfterPull(8, modified)}, ""},
	{"a file that a command has left in the checkout of a pull", []edit{onHost, follow, editedAfterPull(0, modified)}, ""},
	{"another file with the name", []edit{rival}, "same name: warning"},
	{"that has left work", []edit{rival, owing}, "same name: 73"},
	{"a task beside that work", []edit{rival, owing, task(false)}, "same name: warning"},
	{"a task that could disturb it", []edit{rival, owing, task(true)}, "same name: 73"},
	{"the preview of that task", []edit{rival, owing, task(true), plan}, "same name: will refuse"},
	{"that task if no work is left", []edit{rival, task(true)}, "same name: warning"},
	{"the checkout of a timer", []edit{owing, func(r *Run) { r.State.SameNameFile = r.State.LastPath }}, ""},
	{"the retry of a CI job at another path", []edit{nextJob, owing}, ""},
	{"the first job that records its project", []edit{nextJob, owing, func(r *Run) { r.Visit = Visit{} }}, "same name: 73"},
	{"a job of another CI project", []edit{nextJob, otherCIProject}, "same name: warning"},
	{"another file of the CI project", []edit{nextJob, otherCIFile}, "same name: warning"},
	{"a person in the checkout of a job", []edit{nextJob, outsideCI}, "same name: warning"},
	{"a job after a person", []edit{nextJob, func(r *Run) { r.State = State{LastPath: "/home/a.yaml", SameNameFile: "/home/a.yaml"} }}, "same name: warning"},
	{"the file of the former name", []edit{rival, owing, former}, "renamed: note"},
	{"the same after a kill", []edit{rival, owing, func(r *Run) { r.Visit.IsRenamed = true }}, ""},
	{"a new name without the key", []edit{twin}, "twin: alert"},
	{"or with a wrong one", []edit{twin, func(r *Run) { r.Manifest.FormerName = "mv" }}, "twin: alert"},
	{"the applies after that", []edit{knownTwin(true)}, "twin: note"},
	{"the other manifest is still in use", []edit{knownTwin(false)}, ""},
}

func TestRules(t *testing.T) {
	levels := map[Level]string{Notes: "note", Alerts: "alert", Insists: "insists", Warns: "warning", WarnsOfRefusal: "will refuse"}
	isTested := map[string]bool{}
	for _, row := range rows {
		var got []string
		for _, f := range admit(row.edits).Findings {
			result := levels[f.Level]
			if f.IsRefusal() {
				result = fmt.Sprint(f.Code)
			}
			got, isTested[f.Rule] = append(got, f.Rule+": "+result), true
		}
		if got := strings.Join(got, ", "); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
	for _, rule := range rules {
		if !isTested[rule.name] {
			t.Errorf("no row has the rule %q", rule.name)
		}
	}
}

func TestARefusalThatAdvisesAdoptCountsWhatItWouldPrune(t *testing.T) {
	for count, want := range map[int]string{0: "--adopt would prune nothing", 2: "--adopt would prune up to 2 objects"} {
		var counting edit = func(r *Run) { r.CountPruned = func() int { return count } }
		advising := 0
		for _, row := range rows {
			for _, f := range admit(append([]edit{counting}, row.edits...)).Findings {
				text := f.String()
				if !f.IsRefusal() || !strings.Contains(text, "--adopt") {
					continue
				}
				advising++
				if !strings.Contains(text, want) {
					t.Errorf("%s: %q lacks %q", row.name, text, want)
				}
			}
		}
		if advising == 0 {
			t.Error("no refusal advises --adopt")
		}
	}
}

func TestAPlanDoesNotSayThatItHasRenamed(t *testing.T) {
	planned := admit([]edit{former, plan}).Findings[0]
	applied := admit([]edit{former}).Findings[0]
	if planned.Rule != applied.Rule || planned.Message == applied.Message {
		t.Errorf("the plan finds %+v, and the apply %+v", planned, applied)
	}
}

// findMessages returns the messages that a pattern finds in the manual.
func findMessages(t *testing.T, pattern string) []string {
	t.Helper()
	var messages []string
	for _, name := range []string{"reference/state.md", "servers/ssh.md"} {
		page, err := os.ReadFile("../../../settle/docs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		_, text, _ := strings.Cut(string(page), " The usual messages\n") // the tables before it have no messages
		text, _, _ = strings.Cut(text, "\n## ")
		for _, found := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			messages = append(messages, found[1])
		}
	}
	return messages
}

// listRulesSaying returns the rules that print a message of the manual, in which "…" stands for any text.
func listRulesSaying(message string) []string {
	pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(message), "…", ".*") + "$")
	var names []string
	for _, row := range rows {
		for _, f := range admit(row.edits).Findings {
			if pattern.MatchString(f.Message) {
				names = append(names, f.Rule)
			}
		}
	}
	return names
}

func TestTheManualHasTheRulesInTheirOrder(t *testing.T) {
	messages := findMessages(t, "(?m)^\\| `(.*?)` \\|")
	if len(messages) != len(rules) {
		t.Fatalf("the tables have %d messages for %d rules: %q", len(messages), len(rules), messages)
	}
	for i, rule := range rules {
		if !slices.Contains(listRulesSaying(messages[i]), rule.name) {
			t.Errorf("the rule %q does not say %q", rule.name, messages[i])
		}
	}
}

func TestTheUsualMessagesOfTheManualAreReal(t *testing.T) {
	messages := findMessages(t, "(?m)^\\*\\*`(.*?)`\\*\\*")
	if len(messages) == 0 {
		t.Fatal("the page has no usual messages")
	}
	for _, message := range messages {
		if len(listRulesSaying(message)) == 0 {
			t.Errorf("no rule says %q", message)
		}
	}
}
