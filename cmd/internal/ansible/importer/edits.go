package importer

import (
	"cmp"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file converts the Ansible modules that edit part of a file.

// finishEdit converts the parameters common to all file edits: the insert position and the file attributes.
func (c *conversion) finishEdit() {
	e := c.main
	c.checkPath("path")
	c.placeEdit()
	if e.text("create") == "true" && e.get("ensure") == nil {
		c.addParent()
	}
	if e.text("create") != "true" || c.Argument("owner") != nil && c.Argument("group") != nil {
		c.user = "" // the user running the edit does not affect the file's owner
	}
	c.sortProperties("path", "section", "line", "match")
	if c.Argument("owner", "group", "mode") != nil {
		c.addAttributes(e.text("path"), e.get("ensure") != nil)
	}
}

// addParent adds a resource for the parent directory of a file that the edit may create.
func (c *conversion) addParent() {
	parent := parentOf(c.main.text("path"))
	if c.isDeclared(parent) || c.isDeclared(c.main.text("path")) {
		return
	}
	e := c.prepare("file", "directory")
	e.set("path", str(parent))
	e.set("ensure", str("directory"))
	if c.user == "" {
		e.set("parents", word("true"))
		return
	}
	e.set("same_parents", word("true"))
	e.set("owner", str(c.user))
	e.set("group", str(c.text("group")))
	e.set("unless", str("test -d "+quote(parent)))
}

// placeEdit converts `insertafter` and `insertbefore`.
func (c *conversion) placeEdit() {
	e := c.main
	after, before, isFirst := c.text("insertafter"), c.text("insertbefore"), c.truth(false, "firstmatch")
	switch {
	case after == "BOF" || before == "BOF":
		e.set("insert_before", str("^"))
	case before != "" && before != "EOF":
		e.set("insert_before", str(before))
		if !isFirst {
			c.decide("Ansible inserts before the last line that matches, and settle before the first: if only one line matches, write insert_before")
		}
	case after != "" && after != "EOF" && isFirst:
		c.decide("settle inserts after the last line that matches: write a pattern that finds only the first")
	case after != "" && after != "EOF":
		e.set("insert_after", str(after))
	}
}

// addAttributes adds a `file` resource that applies the task's owner, group and mode to path.
func (c *conversion) addAttributes(path string, mayBeMissing bool) {
	file := c.add("file")
	file.set("path", str(path))
	for _, property := range []string{"owner", "group", "mode"} {
		if n := c.Argument(property); n != nil {
			file.set(property, c.fit("file", property, n))
		}
	}
	if mayBeMissing { // do not create a missing file
		file.set("onlyif", str("test -e "+quote(path)))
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
		if e.set("multiple", str("all")); e.get("match") != nil { // Ansible ignores `line` if there is a pattern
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
		e.set("multiple", str(choose(c.truth(false, "firstmatch"), "first", "last")))
		c.checkGrowth()
	case c.truth(false, "backrefs"):
		e.set("if_missing", str("skip"))
		c.requireFile()
		fallthrough
	case e.get("match") != nil:
		e.set("multiple", str(choose(c.truth(false, "firstmatch"), "first", "last")))
		c.checkMatch(line)
	}
	c.finishEdit()
}

// checkMatch adds a remark if the task's pattern does not match the line that the task writes.
func (c *conversion) checkMatch(line string) {
	pattern, err := regexp.Compile(c.guess(c.main.text("match")))
	if err == nil && !pattern.MatchString(c.guess(line)) {
		c.remark("If the line already stands beside a match, settle may keep that match. Ansible wrote the line a second time.")
	}
}

// requireFile makes the edit fail if the file is missing, as in Ansible. The settle resource alone would do nothing.
func (c *conversion) requireFile() {
	if path := c.main.text("path"); !c.truth(false, "create") && !c.isDeclared(path) {
		c.failIf("the file is missing", "! -e "+quote(path))
	}
}

// quotePattern is regexp.QuoteMeta for a string that may contain Jinja.
func quotePattern(text string) string {
	if code, ok := toExpression(str(text)); ok && ansiblecfg.IsTemplate(text) {
		return "{{ " + code + " | regex_escape }}"
	}
	return regexp.QuoteMeta(text)
}

// matchWholeLine extends pattern so that it matches the entire line.
func matchWholeLine(pattern string) string {
	if strings.HasPrefix(pattern, "^") && strings.HasSuffix(pattern, "$") && !strings.Contains(pattern, "|") {
		return pattern
	}
	return "^.*?(?:" + pattern + ").*$"
}

// translateReplacement converts a Python regexp replacement (\1) to settle's syntax (${1}).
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
	} else if tree, err := syntax.Parse(c.fillTags("match"), syntax.Perl); err == nil && matchesNewline(tree) {
		c.decide(`its pattern can match a line break, as \s and [^x] do, and settle edits one line at a time: ` +
			`write a line with match and replace, or a block if a match spans lines`)
	}
	e.set("replace", str(translateReplacement(replacement)))
	e.set("multiple", str("all"))
	c.checkGrowth()
	c.finishEdit()
}

// matchesNewline reports whether a part of re can match a line break.
func matchesNewline(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpAnyChar:
		return true
	case syntax.OpLiteral:
		return slices.Contains(re.Rune, '\n')
	case syntax.OpCharClass:
		for bounds := range slices.Chunk(re.Rune, 2) {
			if bounds[0] <= '\n' && '\n' <= bounds[1] {
				return true
			}
		}
	}
	return slices.ContainsFunc(re.Sub, matchesNewline)
}

// fillTags returns a property of the main resource, with x in place of each Jinja tag whose value is unknown.
func (c *conversion) fillTags(property string) string {
	return tag().ReplaceAllString(c.guess(c.main.text(property)), "x")
}

// checkGrowth marks the task for a manual decision if its replacement is not idempotent, which settle rejects.
func (c *conversion) checkGrowth() {
	pattern, err := regexp.Compile(c.fillTags("match"))
	if err != nil {
		return // the test load reports the error
	}
	tree, _ := syntax.Parse(pattern.String(), syntax.Perl) // the pattern compiled above
	once := pattern.ReplaceAllString(makeSample(tree), c.fillTags("replace"))
	if pattern.ReplaceAllString(once, c.fillTags("replace")) != once {
		c.decide("its pattern finds its own result, so Ansible changes the line again in each run: write a line whose match does not find the new text, or finds all of it")
	}
}

// makeSample returns a short string that re matches.
func makeSample(re *syntax.Regexp) string {
	switch {
	case re.Op == syntax.OpLiteral:
		return string(re.Rune)
	case re.Op == syntax.OpCharClass && len(re.Rune) > 0:
		return string(re.Rune[len(re.Rune)-1])
	case re.Op == syntax.OpAnyChar, re.Op == syntax.OpAnyCharNotNL:
		return "x"
	case re.Op == syntax.OpAlternate:
		return makeSample(re.Sub[0])
	case re.Op == syntax.OpRepeat:
		return strings.Repeat(makeSample(re.Sub[0]), re.Min)
	}
	var text strings.Builder
	for _, part := range re.Sub {
		text.WriteString(makeSample(part))
	}
	return text.String()
}

func convertBlock(c *conversion) {
	if c.main.get("marker") == nil {
		c.main.set("marker", str("# {mark} ANSIBLE MANAGED BLOCK"))
	}
	if c.main.text("content") == "" && c.main.get("ensure") == nil {
		c.main.unset("content")
		c.main.set("ensure", str("absent"))
	}
	if c.main.text("ensure") == "absent" {
		c.remark("Ansible also added a missing newline at the end of the file.")
		c.requireFile()
	}
	c.finishEdit()
}

// convertSetting converts ini_file. As in Ansible, a commented-out option is replaced.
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
		e.set("multiple", str("all"))
		e.set("create", word(choose(c.truth(true, "create"), "true", "false")))
		c.remark("If the section has the option several times, settle sets each. Ansible kept one. The empty line before a new section may differ.")
	}
	c.finishEdit()
}
