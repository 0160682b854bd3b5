package render

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// abridge returns a resource as its row shows it without -v: without defaults, with one line for the
// dependencies of a package, and with only the first resource that it waits for.
func abridge(o *model.ResourceReport) *model.ResourceReport {
	short := *o
	short.Diff = cmp.Or(o.Brief.Diff, o.Diff)
	isDefault := func(c model.Cause) bool {
		return c.Kind == model.CauseInitial && slices.Contains(o.Brief.Defaults, c.Property)
	}
	short.Causes = slices.DeleteFunc(slices.Clone(o.Causes), isDefault)
	if awaits(o) {
		short.Reason = o.Brief.Reason
	}
	return &short
}

// awaits reports whether a plan cannot check a resource until an earlier one has run.
func awaits(o *model.ResourceReport) bool { return o.Status == model.MayRun && o.Brief.Reason != "" }

// searchPath matches the directories in which a program was looked for.
var searchPath = model.Pattern(` not found in /[^\s:;]*(:[^\s:;]+)+`)

// withoutSearchPath returns a text without those directories, which take several lines.
func withoutSearchPath(text string) string {
	return searchPath().ReplaceAllString(text, " not found in PATH")
}
