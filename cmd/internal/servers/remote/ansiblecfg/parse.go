package ansiblecfg

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	header  = model.Pattern(`^\[(.+)\]`)
	comment = model.Pattern(`^\s*#.*|(^|\s);.*`) // a # after a value is part of the value
)

// parse returns the settings by section and key, with the syntax of Python's configparser.
func parse(path, text string) (map[[2]string]Setting, error) {
	text = model.DecodeText(text)
	if strings.Contains(text, "\x00") {
		return nil, refuse(model.Pos{File: path}, "the file is not UTF-8", "save it as UTF-8")
	}
	settings := map[[2]string]Setting{}
	var at [2]string
	var keyIndent, emptyLines int
	for i, raw := range strings.Split(text, "\n") {
		line := strings.TrimSpace(comment().ReplaceAllString(raw, ""))
		indent := strings.Index(raw, line)
		pos := model.Pos{File: path, Line: i + 1, Column: indent + 1}
		switch section, end := header().FindStringSubmatch(line), strings.IndexAny(line, "=:"); {
		case strings.Contains(strings.TrimSpace(raw), "\r"):
			return nil, refuse(pos, "a line ends with a carriage return alone", "save the file with the line ends of Unix")
		case strings.TrimSpace(raw) == "":
			emptyLines++
		case line == "":
		case at[1] != "" && indent > keyIndent:
			s := settings[at]
			s.Text, emptyLines = strings.TrimSpace(s.Text+strings.Repeat("\n", 1+emptyLines)+line), 0
			settings[at] = s
		case section != nil:
			at = [2]string{section[1]}
		case at[0] == "":
			return nil, refuse(pos, "this line comes before the first section", "write [defaults] above it")
		case end < 1:
			return nil, refuse(pos, "this line is neither a section nor a setting", "write KEY = VALUE, or begin a comment with #")
		default:
			at[1], keyIndent = strings.ToLower(strings.TrimSpace(line[:end])), indent
			emptyLines = 0
			if first, isSet := settings[at]; isSet {
				return nil, refuse(pos, fmt.Sprintf("%s is already set in line %d", at[1], first.Pos.Line), "remove one of the two")
			}
			settings[at] = Setting{at[1], strings.TrimSpace(line[end+1:]), pos}
		}
	}
	return settings, nil
}
