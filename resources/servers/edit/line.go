package edit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/textedit"
)

var lineProperties = []model.Property{
	pathProperty,
	{Name: "line", Kind: model.Line, Meaning: "the whole line as plain text, without its ending", Example: "PermitRootLogin no"},
	{
		Name: "match", Kind: model.Line, Example: "'^#?PermitRootLogin '",
		Meaning: "a regular expression for the line to replace or remove; without it only lines that equal line count",
		More:    "The syntax is that of Go. It is tried on each line without its ending, and matches anywhere in it unless it has ^ or $. A line that equals line always counts, also when it does not match.",
	},
	{
		Name: "replace", Kind: model.Text, Example: "'$1=no'",
		Meaning: "instead of line: the text for each match inside of the line. $1 to $9 stand for the groups of match, and $$ for a dollar sign",
		More:    "The rest of the line stays, and without a match nothing changes. A replacement that a second run would change again is a failure that changes nothing. A dollar sign in an inserted value is text, unless the value is the whole of replace and match has groups. Pruning leaves the text.",
	},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Example: "absent",
		Meaning: "absent removes the line that matches or equals line",
	},
	{
		Name: "multiple", Kind: model.Choice, Choices: []string{"fail", "first", "last", "all"}, Default: "fail", Example: "all",
		Meaning: "which of several matches to replace or remove; fail reports their line numbers",
	},
	{
		Name: "if_missing", Kind: model.Choice, Choices: []string{"append", "skip", "fail"}, Default: "append", Example: "skip",
		Meaning: "what to do when no line matches; append adds the line",
	},
}

const lineExample = `- root login:
    path: /etc/ssh/sshd_config
    line: PermitRootLogin no
    match: '^#?PermitRootLogin '
    insert_before: '^\s*Match '
    validate: sshd -t -f %
- no splash: {path: /etc/default/grub, match: '^(GRUB_CMDLINE_LINUX_DEFAULT=.*) splash', replace: $1}`

// LineType returns the line type.
func (e *Editor) LineType() model.Type {
	return model.Type{
		Name:       "line",
		Meaning:    "one line of a file, whose other bytes stay as they are",
		More:       "Any number of lines and blocks may edit one file. A file resource on the same path may set its owner and mode, but not its content. line does not see the lines of a block.\n\nA plan shows one diff for each edit, starting from the result of the previous edit. The diff omits the surrounding lines if the file is not world-readable, or if an edit of it is sensitive or has a secret. In a file that is not world-readable, removed and rewritten lines show as ***.",
		Example:    lineExample,
		Properties: slices.Concat(lineProperties, sharedProperties("line")),
		Decode:     e.decodeLine,
		Remove:     func(left model.Leftover) model.Spec { return e.remove("line", left) },
		Usage:      model.Usage{AutoPrune: true, Access: model.FindPathAccess},
	}
}

func (e *Editor) decodeLine(b *model.Body) model.Spec {
	p, place := e.decode(b)
	l := &textedit.Line{
		Place: place, Text: b.Text("line"), Match: decodePattern(b, "match"), Absent: b.Text("ensure") == "absent",
		Multiple: textedit.Multiple(b.Text("multiple")), IfMissing: textedit.IfMissing(b.Text("if_missing")),
	}
	if l.Absent && b.Values["multiple"].Default && l.Multiple != textedit.All {
		l.Multiple = "" // ignore a default `multiple` that does not suit `ensure: absent`
	}
	p.apply, p.line, p.text, p.section = l.Apply, l, l.Text, place.Section
	if l.Replace = decodeReplace(b, l.Match); l.Replace != nil {
		p.text = b.Text("replace")
	} else {
		refuseLine(b, l)
	}
	key := "line " + place.Section + "\n=" + l.Text
	if b.Has("match") {
		key = "line " + place.Section + "\n~" + b.Text("match")
	}
	if !b.Off && len(b.Problems) == 0 {
		p.refuseRivals(b, model.Piece(key))
	}
	if !l.Absent && l.Replace == nil {
		b.Needs(model.TextObject(p.resolved, l.Text))
	}
	return p.claim(b, key)
}

// IsAbout reports whether the line resource that owns part matches the given line of a file.
func IsAbout(part, line string) bool {
	_, key, _ := strings.Cut(part, "\n")
	pattern, hasMatch := strings.CutPrefix(key, "~")
	if !hasMatch {
		return key == "="+line
	}
	matches, _ := regexp.MatchString(pattern, line) // the pattern was validated at load time
	return matches
}

// refuseLine reports the first combination of properties that is invalid or not idempotent.
func refuseLine(b *model.Body, l *textedit.Line) {
	_, isHeader := textedit.SectionOf(l.Text)
	for _, c := range []struct {
		found                         bool
		property, message, suggestion string
	}{
		{!l.Absent && !b.Has("line"), "line", "the line is not given", "set line to its whole text"},
		{!b.Has("line") && !b.Has("match"), "line", "nothing says which line to remove", "set line or match"},
		{strings.ContainsAny(l.Text, "\r\ufeff"), "line", "the line holds a carriage return or a byte order mark", "leave it out: settle keeps those of the file"},
		{textedit.HasMarker(l.Text), "line", "the line looks like the marker of a block", "use the type block"},
		{isHeader && l.Section != "", "line", "the line starts a section, so it cannot be in one", "drop section"},
		{
			l.Absent && (l.Multiple == textedit.First || l.Multiple == textedit.Last),
			"multiple", "each run would remove one more line", "write multiple: all, or make match more specific",
		},
	} {
		if c.found {
			b.Refuse(c.property, c.message, c.suggestion)
			return
		}
	}
}

// maxRivals limits how many other resources a line is compared with, so that load time stays linear.
const maxRivals = 500

// refuseRivals reports a validation error if another resource would replace or remove p's line, or vice versa. If that
// depends on the file's content, it records the pair for checkRivals. The loader itself rejects two resources with the same
// part.
func (p *piece) refuseRivals(b *model.Body, part string) {
	earlier := p.editor.pieces[p.resolved]
	for _, other := range earlier[max(len(earlier)-maxRivals, 0):] {
		if other.line == nil || !p.isNear(other) || other.part == part || other.ref == p.ref {
			continue
		}
		switch {
		case undoes(p.line, other.line):
			b.Refuse("match", "it would undo the line of "+other.locate(), "make match more specific, or declare the line in one place")
		case undoes(other.line, p.line):
			b.Refuse("line", "it would be undone by "+other.locate(), "make its match more specific, or declare the line in one place")
		case p.mayMeet(other):
			p.rivals, other.rivals = append(p.rivals, other), append(other.rivals, p)
			continue
		default:
			continue
		}
		return
	}
}

// isNear is a cheap test for a possible conflict: the two lines have equal text, or either's `match` matches the other's
// text.
func (p *piece) isNear(other *piece) bool {
	return p.text == other.text || p.line.Matches(other.text) || other.line.Matches(p.text)
}

// mayMeet reports whether two resources, both without `onlyif` or `unless`, may edit the same line.
func (p *piece) mayMeet(other *piece) bool {
	apart := p.section != "" && other.section != "" && p.section != other.section
	if apart || p.isGuarded || other.isGuarded || p.line.Absent && other.line.Absent {
		return false
	}
	return p.text == other.text && !p.isReplacement() || p.line.Matches(other.text) || other.line.Matches(p.text)
}

// checkRivals returns an error if p and another line resource would revert each other on every run. text is the file's
// content after p's edit.
func (p *piece) checkRivals(text string) error {
	for _, other := range p.rivals {
		if changeInTurn(text, other, p, other, p) {
			return fmt.Errorf("%s would undo this edit in every run: give each its section, or make match more specific", other.locate())
		}
	}
	return nil
}

// changeInTurn applies the edits to text in order, and reports whether every edit changed it.
func changeInTurn(text string, edits ...*piece) bool {
	for _, p := range edits {
		r, err := p.apply(text)
		if err != nil || !r.Changed() {
			return false
		}
		text = r.Text
	}
	return true
}

// undoes reports whether l always replaces or removes the line that other declares.
func undoes(l, other *textedit.Line) bool {
	switch {
	case other.Absent || other.Replace != nil || other.IfMissing == textedit.Skip || l.Section != "" && l.Section != other.Section:
		return false
	case l.Text == other.Text:
		return l.Absent
	}
	return l.Multiple != textedit.First && l.Multiple != textedit.Last && l.Matches(other.Text) && l.Rewrite(other.Text) != other.Text
}
