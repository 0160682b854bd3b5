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

// listSurroundings returns the declared properties in s with their escaped values, except `interactive`.
func listSurroundings(s model.Surroundings) (declared []fact) {
	for _, f := range []fact{
		{"cwd", s.Cwd},
		{"user", s.User},
		{"group", s.Group},
		{"shell", s.Shell},
		{"path", s.Path},
		{"umask", s.Umask},
		{"environment", s.Variables},
		{"stdin", s.StdinSize},
	} {
		if f.Text != "" {
			declared = append(declared, fact{f.Label, escape.Text(f.Text)})
		}
	}
	return declared
}

// describeSurroundings returns one escaped line that says how a command runs, such as "cwd: app; user: deploy", or "".
func describeSurroundings(o *model.ResourceReport) string {
	var phrases []string
	for _, f := range listSurroundings(o.Brief.Surroundings) {
		phrases = append(phrases, f.Label+": "+f.Text)
	}
	if o.Brief.Surroundings.IsInteractive {
		phrases = append(phrases, "interactive: true")
	}
	return strings.Join(phrases, phraseEnd)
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

// describeChosenShell returns the shell of a text that has failed by its exit code, and a hint if an option may be the cause.
func describeChosenShell(o *model.ResourceReport) []string {
	if o.Brief.Shell == "" || !o.Has(model.CauseExit) {
		return nil
	}
	lines := []string{o.Brief.Shell}
	if strings.Contains(o.Brief.Shell, " -e ") || strings.Contains(o.Brief.Shell, " pipefail ") {
		lines = append(lines, `any failure stops the text; append "|| true" to a command that may fail`)
	}
	return lines
}
