package parse

import (
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// mend rewrites what is valid YAML 1.2 or JSON, but refused by the library, into a text of
// the same meaning that it accepts. Every line keeps its number. Only a text that the
// library has refused gets here, so no other can change its meaning.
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
	// blockHeader matches the line that begins a block scalar: what precedes its key, the key, and the indicators.
	blockHeader = model.Pattern(`^([ -]*)([^ #-].*?:[ \t]+)?(?:&\S+ +)?[|>]([-+1-9]{0,2})(?:[ \t]+#.*|[ \t]*)$`)
)

// mendBlock mends the block scalar that begins in the first line, and returns how many
// further lines it has. Tabs after its indentation are content. The library does not find
// that indentation by itself when the first line goes on with a tab.
func mendBlock(lines []string) (length int) {
	m := blockHeader().FindStringSubmatchIndex(lines[0])
	if m == nil {
		return 0
	}
	parent, indicators := m[3], lines[0][m[6]:m[7]]
	if m[4] < 0 { // an item of a list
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
