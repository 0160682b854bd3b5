package render

import (
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestNoFormatRepeatsTheStatusInTheReason(t *testing.T) {
	r := report("apply", 130, []model.ResourceReport{
		outcome("exec#a", 1, model.Interrupted, "interrupted by SIGINT"),
		outcome("provision#b", 2, model.Deferred, "deferred by the helper"),
	})
	texts := map[string]string{"log": ResultLine(&r.Resources[0]), "github": failureMessage(&r.Resources[0])}
	for _, name := range []string{"text", "markdown", "html", "junit"} {
		format, _ := FindFormat(name)
		texts[name] = string(format.Render([]model.Report{r}, Options{Graphs: []Graph{{Edges: []Edge{{From: "exec#a", To: "provision#b"}}}}}))
	}
	twice := regexp.MustCompile(`(interrupted|deferred)(\W|<[^>]*>)+(interrupted|deferred) by`)
	for name, text := range texts {
		if twice.MatchString(text) || !strings.Contains(text, "by SIGINT") {
			t.Errorf("%s repeats %q, or lacks the signal", name, twice.FindString(text))
		}
	}
}

func TestOnlyAChangedResourceHasItsReasonInThePast(t *testing.T) {
	for status, want := range map[model.Status]string{model.Changed: "was missing", model.WouldRun: "missing"} {
		reports := []model.Report{report("apply", 0, []model.ResourceReport{outcome("file#a", 1, status, "missing")})}
		if !strings.Contains(string(HTML(reports, Options{})), `"reason">`+want+"<") {
			t.Errorf("%s: the page lacks %q", status, want)
		}
		if strings.Contains(string(JSON(reports, Options{})), "was missing") {
			t.Errorf("%s: the reason in JSON changed", status)
		}
	}
}

func TestPlanShowsEachDueCommand(t *testing.T) {
	long := strings.Repeat("x", maxCommandCells)
	for _, row := range []struct {
		id            string
		status        model.Status
		command, want string
	}{
		{"exec#a", model.WouldRun, "set -e\nmake\n", "command: set -e make"},
		{"exec#a", model.MayRun, long, "command: " + long},
		{"exec#a", model.MayRun, long + "y", "command: " + long[1:] + "… (cut: -v shows all)"},
		{"exec#a", model.WouldRun, strings.Repeat("a\n", maxCommandLines), "command:" + strings.Repeat(" a", maxCommandLines)},
		{"exec#a", model.WouldRun, strings.Repeat("a\n", maxCommandLines) + "b", "command:" + strings.Repeat(" a", maxCommandLines) + " (cut: -v shows all)"},
		{"exec#make", model.WouldRun, "make", ""},
		{"exec#a", model.Skipped, "make", ""},
		{"service#a", model.WouldRefresh, "systemctl status a", ""},
	} {
		o := outcome(row.id, 1, row.status, "")
		o.Command = row.command
		text := string(Text([]model.Report{report("plan", 0, []model.ResourceReport{o})}, Options{Color: true}))
		if got := strings.Join(strings.Fields(regexp.MustCompile(`  (command|inspect): .*(\n .*)*`).FindString(text)), " "); got != row.want {
			t.Errorf("%s %s: got %q, want %q", row.id, row.status, got, row.want)
		}
		if !strings.Contains(text, "\n\x1b[1;33m") {
			t.Errorf("the summary is not bold: %q", text)
		}
	}
}

func TestDetailsAreWrappedAtTheFullWidth(t *testing.T) {
	o := outcome("exec#a", 1, model.WouldRun, "a reason that is too long for its row")
	o.Command = "echo one two three four five six seven eight nine ten"
	o.Diff = "+key ssh-ed25519 SHA256:GGngvyD47A77mP6iKiWONHTh8hk ana@laptop\n"
	text := string(Text([]model.Report{report("plan", 0, []model.ResourceReport{o})}, Options{Columns: 60}))
	const want = `~ exec#a          would run
    a reason that is too long for its row
    command: echo one two three four five six seven eight
      nine ten
    +key ssh-ed25519 SHA256:GGngvyD47A77mP6iKiWONHTh8hk
    ↳ ana@laptop
`
	if !strings.HasPrefix(text, want) {
		t.Error(text)
	}
}

func TestReasonsHaveOnlyASCIIWithoutUTF8(t *testing.T) {
	o := outcome("file#a", 1, model.WouldRun, "mode 0600 → 0640")
	if text := Text([]model.Report{report("plan", 0, []model.ResourceReport{o})}, Options{ASCII: true}); !strings.Contains(string(text), "mode 0600 -> 0640") {
		t.Errorf("%s", text)
	}
}

// A reader would take "command systemctl status" for the step that failed.
func TestCommandOfAServiceIsOneToInspectIt(t *testing.T) {
	o := outcome("service#a", 1, model.Failed, "reload: a.service failed")
	o.Command = "systemctl status a.service"
	for format, render := range map[string]func([]model.Report, Options) []byte{"text": Text, "markdown": Markdown, "junit": JUnit, "html": HTML} {
		if text := render([]model.Report{report("apply", 1, []model.ResourceReport{o})}, Options{}); !strings.Contains(string(text), "inspect") {
			t.Errorf("%s: %s", format, text)
		}
	}
}

func TestAGuardWhoseProgramIsYetToComeReadsAsNoError(t *testing.T) {
	o := outcome("service#nginx", 1, model.MayRun, "known after package#nginx; now: onlyif: nginx not found in /usr/sbin:/usr/bin")
	o.Guards = []model.GuardResult{{Property: "onlyif", Command: "nginx -t"}}
	text := string(Text([]model.Report{report("plan", 0, []model.ResourceReport{o})}, Options{}))
	if !strings.Contains(text, "onlyif needs nginx, which is not there yet\n    onlyif: nginx -t\n") {
		t.Errorf("got %s", text)
	}
}
