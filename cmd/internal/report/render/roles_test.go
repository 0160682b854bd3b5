package render

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// roleReport has a role that adds two files and reloads a service, and an account that keeps its row.
func roleReport(mode string, status model.Status) model.Report {
	r := model.Report{Mode: mode, Manifest: "site.yaml"}
	for n, id := range []string{"user#ana", "file#/etc/a", "file#/etc/b", "service#nginx"} {
		o := outcome(id, n+1, status, "")
		o.Command = ""
		o.Causes = []model.Cause{{Kind: model.CauseMissing, To: "</summary>"}}
		o.Action = model.ActionCreate
		o.Brief.Role = model.RoleInstance{ID: "site#<a>", Given: []model.Given{{Name: "root", Value: "</summary>"}}}
		r.Resources = append(r.Resources, o)
	}
	nginx := &r.Resources[3]
	nginx.Action = model.ActionChange
	nginx.RefreshedBy = []string{"file#/etc/a"}
	nginx.Causes = []model.Cause{{Kind: model.CauseRefresh, To: "reload"}}
	r.Summary = model.Summarize(status != model.Changed, r.Resources, 0)
	return r
}

func TestTheRowOfARoleComesBeforeItsOtherRows(t *testing.T) {
	for want, r := range map[string]model.Report{
		"+ site#<a> would add 2 files; would reload nginx; root </summary> + user#ana would create 1 to reload": roleReport("plan", model.WouldRun),
		"+ site#<a> added 2 files; reloaded nginx; root </summary> + user#ana created 4 changed":                roleReport("apply", model.Changed),
	} {
		text := string(Text([]model.Report{r}, Options{}))
		if !strings.HasPrefix(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("want %q:\n%s", want, text)
		}
	}
}

func TestTheRowOfARoleOpensInMarkdown(t *testing.T) {
	text := string(Markdown([]model.Report{roleReport("plan", model.WouldRun)}, Options{}))
	table, block, _ := strings.Cut(text, "<details><summary><code>site#&lt;a&gt;</code>: 2 files</summary>")
	if !strings.Contains(table, "| `site#<a>` | would add |") || !strings.Contains(table, "`user#ana`") || strings.Contains(table, "file#") {
		t.Errorf("the table is wrong:\n%s", text)
	}
	if strings.Count(block, "| `") != 3 {
		t.Errorf("the role does not open to its three resources:\n%s", text)
	}
}

func openARole(t *testing.T, c *chromium) {
	t.Helper()
	c.open(HTML([]model.Report{roleReport("plan", model.WouldRun)}, Options{}), ".html")
	c.quiet()
	const shown = `[...document.querySelectorAll(".resource")].filter(r => r.checkVisibility()).length`
	expect := func(when string, want float64) {
		t.Helper()
		if n := c.number(shown); n != want {
			t.Errorf("%s, %v resources are shown", when, n)
		}
	}
	expect("at first", 1)
	c.click(".role > summary")
	expect("in the open role", 4)
	c.click(".role > summary")
	c.key("/")
	for _, k := range "etc/b" {
		c.key(string(k))
	}
	expect("with a filter", 1)
	if id := c.text(`[...document.querySelectorAll(".resource")].find(r => r.checkVisibility()).querySelector(".id").textContent`); id != "file#/etc/b" {
		t.Errorf("the filter shows %s", id)
	}
}
