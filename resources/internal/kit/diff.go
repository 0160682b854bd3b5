package kit

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/settle-cm/settle/model"
)

// The bounds of a diff. A diff is for people: beyond them a summary says more.
const (
	DiffBytes = 256 << 10 // of either side; larger files are not compared by line
	diffLines = 200       // lines that are shown
	diffWidth = 500       // bytes of a line that are shown
)

// Hidden stands for a secret.
const Hidden = "***"

// Differ shows changes of texts.
type Differ struct {
	Redact     model.Redactor
	HeldSecret bool // the former text has a secret that Redact may not know

	skipped int // lines that were cut from the start of both texts
}

// Unified returns the difference of two texts in the unified format, without secrets. It
// shows at most diffLines lines of diffWidth bytes, and is "" when the texts are equal.
func (d Differ) Unified(from, to, before, after string) string {
	if before == after {
		return ""
	}
	header := fmt.Sprintf("--- %s\n+++ %s\n", from, to)
	if isBinary(before) || isBinary(after) {
		return header + fmt.Sprintf("binary: %d → %d bytes\n", len(before), len(after))
	}
	// the names are replaced: one with a line break would break the header
	text := string(diff.Diff("a", []byte(before), "b", []byte(after)))
	text = strings.TrimPrefix(text, "diff a b\n--- a\n+++ b\n")
	var b strings.Builder
	b.WriteString(header)
	shown, omitted := 0, 0
	removed := removedLine(after, d.Redact, d.HeldSecret || mayReplaceSecret(before, after))
	for line := range strings.Lines(text) {
		isHunk := strings.HasPrefix(line, "@@ ")
		if isHunk {
			line = strings.ReplaceAll(shiftHunk(line, d.skipped), ",1 ", " ") // as GNU diff writes a count of one
		}
		switch {
		case isHunk && shown < diffLines:
			b.WriteString(line)
		case shown < diffLines:
			shown++
			sign, content := line[:1], strings.TrimSuffix(line[1:], "\n")
			if sign == "-" {
				content = removed(content)
			}
			b.WriteString(sign + boundLine(d.Redact.Redact(content)))
		case !isHunk:
			omitted++
		}
	}
	if omitted > 0 {
		fmt.Fprintf(&b, "… %d more lines\n", omitted)
	}
	return b.String()
}

// VaultHeader begins a file that ansible-vault has encrypted.
const VaultHeader = "$ANSIBLE_VAULT;"

// mayReplaceSecret reports whether a former text is a private key, or may be the clear text of the new one.
func mayReplaceSecret(before, after string) bool {
	return strings.Contains(before, "PRIVATE KEY-----") || strings.HasPrefix(after, VaultHeader) || strings.HasPrefix(after, "-----BEGIN AGE ENCRYPTED FILE-----")
}

// isBinary reports whether a content is unfit to be shown as text.
func isBinary(content string) bool { return strings.IndexByte(content, 0) >= 0 }

// removedLine returns a function that hides the secrets in a removed line. A secret that
// was rotated is no longer known, and may have been anywhere. So while either text holds
// a secret, a removed line shows only what the new text shows as well: a whole line, or
// the beginning of a line up to its secret.
func removedLine(after string, redact model.Redactor, hadSecret bool) func(line string) string {
	if !hadSecret && redact.Redact(after) == after {
		return func(line string) string { return line }
	}
	kept, fronts := map[string]bool{}, []string{}
	for line := range strings.SplitSeq(after, "\n") {
		shown := redact.Redact(line)
		kept[line] = true
		if shown != line {
			front, _, _ := strings.Cut(shown, Hidden)
			fronts = append(fronts, front)
		}
	}
	return func(line string) string {
		if kept[line] {
			return line
		}
		for _, front := range fronts {
			if front != "" && strings.HasPrefix(line, front) {
				return front + Hidden
			}
		}
		return Hidden
	}
}

// boundLine shortens one line of a diff to diffWidth bytes, and replaces bytes that are
// not UTF-8.
func boundLine(text string) string {
	if len(text) > diffWidth {
		cut := diffWidth
		for !utf8.RuneStart(text[cut]) && cut > diffWidth-utf8.UTFMax {
			cut--
		}
		text = fmt.Sprintf("%s… %d more bytes", text[:cut], len(text)-cut)
	}
	return strings.ToValidUTF8(text, "\uFFFD") + "\n"
}
