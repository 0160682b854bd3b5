package manual

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestSearchListsTheBestSectionFirst(t *testing.T) {
	page := func(lines ...string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(strings.Join(lines, "\n"))} }
	m := &Manual{Columns: 80, Commands: []string{"undo"}, Folders: []Folder{
		{Weight: 1, FS: fstest.MapFS{
			"README.md": page("# Index", "A zebra."),
			"tasks.md": page("# Tasks", "A task has a name.", "## Run a task in parallel", "Write `parallel: 4`.",
				"## Output", "A **task** prints [its lines](undo.md#giraffe) as they come.", "<!-- setup: walrus -->", "```sh", "## no heading", "```"),
			"undo.md": page("# Undo", "It restores files with `<!--`.", "## Holds", "A failed release stays held.", "### Ending", "Raise `again`."),
		}},
		{Weight: 0.4, FS: fstest.MapFS{"0.2.md": page("# Upgrading", "## Output", "Prints more.")}},
	}}
	for _, c := range []struct{ query, want, why string }{
		{"parallel tasks", "tasks#run-a-task-in-parallel\n    Write parallel: 4.\n", "a plural"},
		{"How do I end a hold?", "undo-guide#ending\n", "a question, and the heading above a subsection"},
		{"(parallel).", "tasks#run-a-task-in-parallel\n", "punctuation"},
		{"again", "undo-guide#ending\n", "the beginning of a comment in a sentence"},
		{"RUNNING", "tasks#run-a-task-in-parallel\n", "another form, in another case"},
		{"rollback", "undo-guide\n", "a synonym"},
		{"resto", "undo-guide\n", "the beginning of a word"},
		{"output", "tasks#output\n    A task prints its lines as they come.\n0.2#output\n", "the weight of a folder"},
		{"heading", "tasks#output\n", "a comment in an example"},
		{"printed xyzzy", "tasks#output\n", "a word that no section has"},
		{"to", "", "inside a word"},
		{"zebra giraffe walrus", "", "the index, a link's target and a mark"},
		{" ? ", "", "no word"},
	} {
		if got := m.Search(c.query); !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s (%s): got %q, want it to begin with %q", c.query, c.why, got, c.want)
		}
	}
}
