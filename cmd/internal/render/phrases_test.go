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
