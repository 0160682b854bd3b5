package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// abridge returns a copy of o shortened for output without -v: default properties are omitted, a package's dependencies
// take one line, and only the first resource it waits for is named.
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

// awaits reports whether a plan cannot evaluate o until an earlier resource has run.
func awaits(o *model.ResourceReport) bool { return o.Status == model.MayRun && o.Brief.Reason != "" }

// searchPath matches the PATH directories in a "not found in" error.
var searchPath = model.Pattern(` not found in /[^\s:;]*(:[^\s:;]+)+`)

// withoutSearchPath replaces the long directory list in a "not found in" error with "PATH".
func withoutSearchPath(text string) string {
	return searchPath().ReplaceAllString(text, " not found in PATH")
}

// describeSurroundings returns one escaped line with the declared directory, user and variable names of a command, or "".
func describeSurroundings(o *model.ResourceReport) string {
	var phrases []string
	s := o.Brief.Surroundings
	for _, field := range []struct{ name, value string }{{"cwd", s.Cwd}, {"user", s.User}, {"environment", s.Variables}} {
		if field.value != "" {
			phrases = append(phrases, field.name+": "+field.value)
		}
	}
	if s.IsInteractive {
		phrases = append(phrases, "interactive: true")
	}
	return escape.Text(strings.Join(phrases, phraseEnd))
}

// describeInitial is like model.DescribeInitial, but names only the outermost new parent directory of a file.
func describeInitial(o *model.ResourceReport) string {
	isParent := func(c model.Cause) bool { return o.Type == "file" && c.Property == "parent" }
	at := slices.IndexFunc(o.Causes, isParent)
	if at < 0 {
		return model.DescribeInitial(o.Causes)
	}
	outermost := o.Causes[at]
	outermost.To = cmp.Or(o.Brief.Parent, outermost.To) // a stored report has no Brief
	return model.DescribeInitial(append(slices.DeleteFunc(slices.Clone(o.Causes), isParent), outermost))
}
