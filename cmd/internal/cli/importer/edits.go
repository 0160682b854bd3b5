package importer

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
	"github.com/settle-cm/settle/model"
)

// This file has the rules of the modules that edit a part of a file.

// finishEdit converts what these modules share: the place of a new line, and the attributes of the file.
func (c *conversion) finishEdit() {
	e := c.main
	c.checkPath("path")
	c.placeEdit()
	if e.text("create") != "true" || c.Argument("owner") != nil && c.Argument("group") != nil {
		c.user = "" // the file keeps its owner
	}
	c.sortProperties("path", "section", "line", "match")
	if c.Argument("owner", "group", "mode") != nil {
		c.addAttributes()
	}
}

// placeEdit converts insertafter and insertbefore.
func (c *conversion) placeEdit() {
	e := c.main
	after, before, isFirst := c.text("insertafter"), c.text("insertbefore"), c.truth(false, "firstmatch")
	switch {
	case after == "BOF" || before == "BOF":
		e.set("insert_before", str("^"))
	case before != "" && before != "EOF":
		if e.set("insert_before", str(before)); !isFirst {
			c.remark("If several lines match insert_before, settle takes the first. Ansible took the last.")
		}
	case after != "" && after != "EOF" && isFirst:
		c.decide("settle inserts after the last line that matches: write a pattern that finds only the first")
	case after != "" && after != "EOF":
		e.set("insert_after", str(after))
	}
}

// addAttributes adds a file for the owner, the group and the mode of an edit.
func (c *conversion) addAttributes() {
	e, file := c.main, c.add("file")
	file.set("path", e.get("path"))
	for _, property := range []string{"owner", "group", "mode"} {
		if n := c.Argument(property); n != nil {
			file.set(property, c.fit("file", property, n))
		}
	}
	if e.get("ensure") != nil { // it must not create the file
		file.set("onlyif", str("test -e "+quote(e.text("path"))))
	}
}

var groupReference = model.Pattern(`\\(\d|g<\w+>)`)

func convertLine(c *conversion) {
	e := c.main
	if text := c.text("search_string"); text != "" {
		e.set("match", str(quotePattern(text)))
	}
	line := strings.TrimSuffix(e.text("line"), "\n")
	_, isWhole := wholeExpression(line)
	switch {
	case e.get("ensure") != nil:
		if e.set("multiple", str("all")); e.get("match") != nil { // Ansible looks only at the pattern then
			e.unset("line")
		}
		e.unset("create")
	case strings.Contains(line, "\n"), c.truth(false, "backrefs") && strings.Contains(line, `\n`):
		c.decide("its line has several lines: write a block")
	case c.truth(false, "backrefs") && isWhole:
		c.decide("Jinja computes its line, which may refer to groups: write replace, with $1 for \\1")
	case c.truth(false, "backrefs") && groupReference().MatchString(line):
		e.unset("line")
		e.set("match", str(matchWholeLine(e.text("match"))))
		e.set("replace", str(translateReplacement(line)))
		e.set("multiple", str("last"))
	case c.truth(false, "backrefs"):
		e.set("if_missing", str("skip"))
		fallthrough
	case e.get("match") != nil:
		e.set("multiple", str(choose(c.truth(false, "firstmatch"), "first", "last")))
	}
	c.finishEdit()
}

// quotePattern returns a regular expression that finds a text, which may have Jinja.
func quotePattern(text string) string {
	if code, ok := toExpression(str(text)); ok && playbook.IsTemplate(text) {
		return "{{ " + code + " | regex_escape }}"
	}
	return regexp.QuoteMeta(text)
}

// matchWholeLine returns a pattern that finds all of each line in which another one finds something.
func matchWholeLine(pattern string) string {
	if strings.HasPrefix(pattern, "^") && strings.HasSuffix(pattern, "$") && !strings.Contains(pattern, "|") {
		return pattern
	}
	return "^.*?(?:" + pattern + ").*$"
}

// translateReplacement returns a replacement of Python with settle's references to groups.
func translateReplacement(text string) string {
	return escapes().ReplaceAllStringFunc(text, func(found string) string {
		if code, ok := wholeExpression(found); ok {
			return "{{ " + enclose(code) + " | replace('$', '$$') }}"
		}
		if m := groupReference().FindStringSubmatch(found); m != nil {
			return "${" + strings.TrimSuffix(strings.TrimPrefix(m[1], "g<"), ">") + "}"
		}
		return cmp.Or(map[string]string{"$": "$$", `\\`: `\`, `\t`: "\t"}[found], found)
	})
}

var (
	escapes    = model.Pattern(`(?s:\{\{.*?\}\})|\$|\\g<\w+>|\\.`)
	spansLines = model.Pattern(`\\n|\n|\(\?[a-z]*s|\[\\s\\S\]|\\[AZ]`)
)

func convertReplace(c *conversion) {
	e, replacement := c.main, c.text("replace")
	if spansLines().MatchString(e.text("match") + replacement) {
		c.decide("its pattern or its replacement spans lines, and settle edits one line at a time: write a block, or the whole file")
	}
	e.set("replace", str(translateReplacement(replacement)))
	e.set("multiple", str("all"))
	c.finishEdit()
}

func convertBlock(c *conversion) {
	if c.main.get("marker") == nil {
		c.main.set("marker", str("# {mark} ANSIBLE MANAGED BLOCK"))
	}
	if c.main.get("content") == nil && c.main.get("ensure") == nil {
		c.main.set("ensure", str("absent"))
	}
	c.finishEdit()
}

// convertSetting converts ini_file. As there, an option that is commented out is replaced.
func convertSetting(c *conversion) {
	e, option, isAbsent := c.main, c.text("option"), c.main.get("ensure") != nil
	if option == "" || e.get("section") == nil || !isAbsent && c.Argument("value") == nil {
		c.decide("it is about a whole section, or about an option without a section or a value: write a line for each option")
		return
	}
	if isAbsent {
		e.set("match", str(`^[ \t]*`+quotePattern(option)+`[ \t]*(=|$)`))
		e.set("multiple", str("all"))
	} else {
		separator := choose(c.truth(false, "no_extra_spaces"), "=", " = ")
		e.set("line", str(option+separator+c.fit("line", "line", c.Argument("value")).Value))
		e.set("match", str(`^[#;]?[ \t]*`+quotePattern(option)+`[ \t]*(=|$)`))
		e.set("multiple", str("first"))
		e.set("create", word(choose(c.truth(true, "create"), "true", "false")))
		c.remark("If the section has the option several times, settle changes the first. Ansible also removed the others.")
	}
	c.finishEdit()
}
