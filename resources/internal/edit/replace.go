package edit

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// reference matches what may name a group in replace. $1 has one digit, so that a number can follow.
var reference = model.Pattern(`\$\$|\$\d|\$\{\w+\}|\$|\\\d|\\g<\w+>`)

// decodeReplace returns replace as a template for regexp.Regexp.Expand, or nil without it.
func decodeReplace(b *model.Body, match *regexp.Regexp) *string {
	v, ok := b.Values["replace"]
	switch {
	case !ok || v.Default && (b.Has("line") || b.Text("ensure") == "absent"):
		return nil
	case b.Has("line"):
		b.Refuse("replace", "replace is given beside line", "keep line for a whole line, or replace for a part of one")
	case b.Text("ensure") == "absent":
		b.Refuse("replace", "ensure: absent removes whole lines", `to remove a part of a line, drop ensure and write replace: ""`)
	case !b.Has("match"):
		b.Refuse("replace", "nothing says what to replace", "set match")
	case b.Text("if_missing") == "append" && !b.Values["if_missing"].Default:
		b.Refuse("if_missing", "replace has no line to append", "leave it out, or write line instead of replace")
	case strings.ContainsAny(strings.TrimSuffix(v.Text, "\n"), "\r\n\x00"):
		b.Refuse("replace", "the text has a line break or a zero byte", "replace works inside one line; use block for several")
	case match != nil:
		return new(translate(b, strings.TrimSuffix(escapeValues(v, match), "\n"), match))
	}
	return new("")
}

// escapeValues returns the text of replace with the signs of inserted values made plain: a password
// may hold $1. A value that is the whole text may name the groups of match, as in a loop.
func escapeValues(v model.Value, match *regexp.Regexp) string {
	if v.Template() == model.PlaceholderByte && match.NumSubexp() > 0 {
		return v.Text
	}
	written := strings.Split(v.Template(), model.PlaceholderByte)
	for i := range written {
		written[i] = regexp.QuoteMeta(written[i])
	}
	spans := regexp.MustCompile(`(?s)^` + strings.Join(written, "(.*?)") + `\z`).FindStringSubmatchIndex(v.Text)
	text := v.Text
	for i := len(spans) - 2; i >= 2; i -= 2 {
		text = text[:spans[i]] + strings.NewReplacer("$", "$$", `\`, backslash).Replace(text[spans[i]:spans[i+1]]) + text[spans[i+1]:]
	}
	return text
}

// backslash stands for a backslash of a value until translate has run. No text of replace has it.
const backslash = "\r"

// translate returns a text with ${GROUP} for each reference, and $$ for every other dollar sign.
func translate(b *model.Body, text string, match *regexp.Regexp) string {
	text = reference().ReplaceAllStringFunc(text, func(found string) string {
		group := strings.Trim(strings.TrimPrefix(found, `\g`), `$\{}<>`)
		n, err := strconv.Atoi(group)
		exists := err == nil && n <= match.NumSubexp() || match.SubexpIndex(group) > 0
		switch {
		case found[0] == '\\' && exists && group != "0":
			b.Refuse("replace", found+" does not name a group here", "write ${"+group+"}")
		case found[0] == '\\':
		case exists:
			return "${" + group + "}"
		case err == nil:
			b.Refuse("replace", fmt.Sprintf("match has no group %d", n), "put a part of match in parentheses, or write $$ for a dollar sign")
		case found != "$$":
			return "$" + found
		}
		return found
	})
	return strings.ReplaceAll(text, backslash, `\`)
}
