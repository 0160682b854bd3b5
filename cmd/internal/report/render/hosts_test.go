package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// planOf returns the plan of a host with one resource for each diff. An empty diff is a resource that is as declared.
func planOf(host string, diffs ...string) runinfo.HostRun {
	r := model.Report{Mode: "plan", Host: host, Name: "shop", Manifest: "settle.yaml"}
	for i, diff := range diffs {
		o := outcome(fmt.Sprint("file#", i), 4, model.Stable, "")
		if diff != "" {
			o.Status, o.Reason, o.Diff = model.WouldRun, "content differs", diff
		}
		r.Resources = append(r.Resources, o)
	}
	r.Summary = model.Summarize(true, r.Resources, 0)
	return runinfo.HostRun{Report: r}
}

func TestHostsShareChangesAndALine(t *testing.T) {
	runs := []runinfo.HostRun{planOf("web1", "+all\n", "+one\n"), planOf("db1", ""), planOf("web2", "+all\n", "+two\n"), planOf("db2", "", "")}
	golden(t, "hosts.md", HostsMarkdown(runs))
	golden(t, "hosts.txt", HostsText(runs, Options{}))
	if text := string(HostsText(runs, Options{Verbose: true})); !strings.Contains(text, "\ndb2    nothing to do") {
		t.Errorf("-v has no line for db2:\n%s", text)
	}
}

func TestMarkdownOfManyHostsFitsAComment(t *testing.T) {
	var runs []runinfo.HostRun
	for i := range 1000 {
		runs = append(runs, planOf(fmt.Sprint("web", i), strings.Repeat(fmt.Sprintln("+", i), 50)), planOf(fmt.Sprint("db", i), ""))
	}
	text := string(HostsMarkdown(runs))
	if len(text) > markdownLimit || !strings.Contains(text, "1000 hosts: nothing to do") || !strings.Contains(text, "more parts are not shown") {
		t.Errorf("the comment has %d bytes, and begins with %.300s", len(text), text)
	}
}
