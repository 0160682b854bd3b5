package kit

import (
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// Declared is a text that a resource writes into a file, beside the part of it that the manifest spells out.
type Declared struct{ text, literal string }

// DecodeDeclared returns the Declared of a property's value. The literal part of a text that Jinja has rendered is
// unknown.
func DecodeDeclared(b *model.Body, v model.Value) Declared {
	if b.FromPlaybook {
		return Declared{text: v.Text}
	}
	return Declared{text: v.Text, literal: v.Template()}
}

// NewRendered returns the Declared of a text whose literal part is unknown.
func NewRendered(text string) Declared { return Declared{text: text} }

// InsertsSecret reports whether an inserted value has a secret. A literal word that equals a secret does not count,
// or the password "postgres" would make unrelated files private.
func (d Declared) InsertsSecret(redact model.Redactor) bool {
	shown := redact.Redact(d.text)
	if shown == d.text {
		return false
	}
	isOnlySecret := strings.Trim(shown, "*\n") == "" // such as an encrypted value
	return isOnlySecret || countHidden(d.text, shown) > countHidden(d.literal, redact.Redact(d.literal))
}

// ReportExposure adds the message about an existing file that has a secret, and that everyone can read. A secret that is not
// declared gets only a warning until its next change, because settle has only guessed it from its name.
func ReportExposure(d *model.Decision, message string, isDeclared bool) {
	if isDeclared {
		d.Unmet = append(d.Unmet, message)
	} else {
		d.Warn(message)
	}
}

// IsInClosedDirectory reports whether a parent directory denies other users access to file. Above the file's own directory,
// directories that also contain manifestDir are ignored, because projects often live in a private home.
func IsInClosedDirectory(on disk.Functions, file, manifestDir string) bool {
	const othersEnter = 0o001
	for dir := path.Dir(file); dir != path.Dir(dir); dir = path.Dir(dir) {
		if dir != path.Dir(file) && disk.IsWithin(manifestDir, dir) {
			break
		}
		if found, err := on.Look(dir); err == nil && found.Kind == disk.Directory && found.Mode&othersEnter == 0 {
			return true
		}
	}
	return false
}

// countHidden returns how many bytes of text are missing from its redacted form.
func countHidden(text, shown string) int {
	return len(text) - len(strings.ReplaceAll(shown, Hidden, ""))
}

// HidePrivate returns a diff of f for Decision.ShownDiff: without the lines read from f, if other users cannot read
// it.
func (f File) HidePrivate(diff string) string {
	if !f.Private {
		return diff
	}
	return HideReadLines(diff, false)
}

// HideReadLines hides the lines that the diff of one edit has read from the file: the context, the removed lines, and
// added lines that the edit has only moved or ended. If rewrites is set, every added line is made from a line of the
// file.
func HideReadLines(diff string, rewrites bool) string {
	lines := strings.SplitAfter(model.WithoutContext(diff), "\n")
	const headerLines = 2
	if len(lines) <= headerLines {
		return diff
	}
	body, isRemoved := lines[headerLines:], map[string]bool{}
	for _, line := range body {
		if text, ok := strings.CutPrefix(line, "-"); ok {
			isRemoved[strings.TrimSpace(text)] = true
		}
	}
	for i, line := range body {
		text, isAdded := strings.CutPrefix(line, "+")
		isRead := isAdded && (rewrites || isRemoved[strings.TrimSpace(text)])
		if isRead || strings.HasPrefix(line, "-") {
			body[i] = line[:1] + Hidden + "\n"
		}
	}
	return strings.Join(lines, "")
}
