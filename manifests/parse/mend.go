package parse

import (
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// mend rewrites valid YAML 1.2 or JSON that yaml.v3 rejects into an equivalent form that it accepts. Line numbers are
// preserved. It is called only after parsing has failed, so it cannot change the meaning of an accepted file.
func mend(text string) string {
	text = string(FromJSON([]byte(text)))
	if m := versionDirective().FindStringSubmatchIndex(text); m != nil {
		text = text[:m[2]] + "1" + text[m[3]:]
	}
	if !strings.Contains(text, "\t") {
		return text
	}
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		if rest := strings.TrimLeft(lines[i], " \t"); rest == "" || rest[0] == '#' {
			lines[i] = strings.Repeat(" ", len(lines[i])-len(rest)) + rest
		} else if strings.ContainsAny(rest, "|>") {
			i += mendBlock(lines[i:])
		}
	}
	return strings.Join(lines, "\n")
}

var (
	versionDirective = model.Pattern(`\A(?:[ \t]*(?:#.*)?\n)*%YAML[ \t]+1\.(2)\s`)
	// blockHeader matches the first line of a block scalar. It captures the indentation with any list dashes, the key, and
	// the indicators.
	blockHeader = model.Pattern(`^([ -]*)([^ #-].*?:[ \t]+)?(?:&\S+ +)?[|>]([-+1-9]{0,2})(?:[ \t]+#.*|[ \t]*)$`)
)

// mendBlock works around yaml.v3's handling of tabs in the block scalar that starts at lines[0], and returns the number of
// lines in its body. Tabs after the indentation are content, but yaml.v3 needs an explicit indentation indicator if the
// content starts with a tab.
func mendBlock(lines []string) (length int) {
	m := blockHeader().FindStringSubmatchIndex(lines[0])
	if m == nil {
		return 0
	}
	parent, indicators := m[3], lines[0][m[6]:m[7]]
	if m[4] < 0 { // no key, so the block is a list item
		parent = strings.LastIndexByte(lines[0][:parent], '-')
	}
	body := lines[1:]
	depth, isGiven := firstIndent(body), false
	if n, err := strconv.Atoi(strings.Trim(indicators, "+-")); err == nil {
		depth, isGiven = parent+n, true
	}
	if depth <= parent {
		return 0
	}
	if !isGiven && depth-parent <= 9 && beginsWithTab(body, depth) {
		lines[0] = lines[0][:m[7]] + strconv.Itoa(depth-parent) + lines[0][m[7]:]
	}
	for length < len(body) && (spaces(body[length]) >= depth || isBlank(body[length])) {
		if spaces(body[length]) < depth {
			body[length] = ""
		}
		length++
	}
	return length
}

// firstIndent returns the indentation of the first line that is not blank.
func firstIndent(lines []string) int {
	for _, line := range lines {
		if !isBlank(line) {
			return spaces(line)
		}
	}
	return 0
}

// beginsWithTab reports whether the first content of a block, indented by depth, is a tab.
func beginsWithTab(lines []string, depth int) bool {
	for _, line := range lines {
		if spaces(line) >= depth && len(line) > depth {
			return line[depth] == '\t'
		}
	}
	return false
}

func spaces(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

func isBlank(line string) bool { return indent(line) == len(line) }
