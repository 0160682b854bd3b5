package edit

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// reference matches possible capture group references in `replace`. $1 takes only one digit, so that a number can follow
// it.
var reference = model.Pattern(`\$\$|\$\d|\$\{\w+\}|\$|\\\d|\\g<\w+>`)

// decodeReplace converts `replace` to a template for regexp.Regexp.Expand. It returns nil if `replace` is not set.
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

// escapeValues returns `replace` with $ and \ escaped in interpolated values, because a password may contain $1. If a
// single value makes up the whole string, as in a loop, and `match` has groups, nothing is escaped.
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

// backslash is a placeholder for a backslash in an interpolated value, until translate restores it. `replace` cannot
// contain a carriage return.
const backslash = "\r"

// translate rewrites each capture group reference as ${GROUP}, and every other dollar sign as $$.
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
