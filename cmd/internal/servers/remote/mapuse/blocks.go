package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// block is a Jinja `for`, `if`, `macro` or `set` that encloses a use.
type block struct {
	targets     []string // the variables of a `for`
	over        string   // the expression that a `for` iterates over
	start, body int      // for a `for`: the offsets of its tag and of its body
	conditions  []condition
}

// condition is an expression that has to have the value want for the use to be evaluated.
type condition struct {
	text string
	want bool
}

var (
	blockTag = model.Pattern(`(?s)\{#.*?#\}|\{%[-+]?\s*(for|if|elif|else|macro|set|endfor|endif|endmacro|endset)\b(.*?)[-+]?%\}`)
	loopHead = model.Pattern(`(?s)^(.*?)\sin\s(.*?)(?:\sif\s(.*))?$`)
)

// listBlocks returns the blocks that are open at an offset, the outermost first. They include a block whose tag has the
// offset.
func listBlocks(text string, offset int) (open []block) {
	for _, m := range blockTag().FindAllStringSubmatchIndex(text, -1) {
		if m[0] > offset {
			break
		}
		if m[2] < 0 {
			continue
		}
		switch tag, rest := text[m[2]:m[3]], text[m[4]:m[5]]; {
		case tag == "for":
			loop := parseLoop(rest)
			loop.start, loop.body = m[0], m[1]
			open = append(open, loop)
		case tag == "set" && strings.Contains(rest, "="): // an assignment has no body
		case tag == "if" || tag == "macro" || tag == "set": // the result of the last two may be used under any condition
			open = append(open, block{conditions: []condition{{rest, true}}})
		case len(open) == 0:
		case strings.HasPrefix(tag, "end"):
			open = open[:len(open)-1]
		default:
			last := &open[len(open)-1]
			for n := range last.conditions {
				last.conditions[n].want = false
			}
			if tag == "elif" {
				last.conditions = append(last.conditions, condition{rest, true})
			}
		}
	}
	return open
}

func parseLoop(head string) (b block) {
	if m := loopHead().FindStringSubmatch(head); m != nil {
		b.targets, b.over = word().FindAllString(m[1], -1), m[2]
		if m[3] != "" {
			b.conditions = []condition{{m[3], true}}
		}
	}
	return b
}

// findLoopEnd returns the offset of the `endfor` for the innermost loop around the offset from, or the text's length.
func findLoopEnd(text string, from int) int {
	depth := 1
	for _, m := range blockTag().FindAllStringSubmatchIndex(text[from:], -1) {
		if m[2] < 0 {
			continue
		}
		if depth += map[string]int{"for": 1, "endfor": -1}[text[from+m[2]:from+m[3]]]; depth == 0 {
			return from + m[0]
		}
	}
	return len(text)
}

// findLoop returns the innermost of the blocks that defines a variable, or nil.
func findLoop(blocks []block, name string) *block {
	for n := range slices.Backward(blocks) {
		if slices.Contains(blocks[n].targets, name) {
			return &blocks[n]
		}
	}
	return nil
}

var (
	groupName = model.Pattern(`\b(?:inventory\.)?groups(?:\.(\w+)|\[["']([\w-]+)["']\])`)
	// keepsItems matches the operators that keep the items of their operands, except for the host itself.
	keepsItems = model.Pattern(`\|\s*difference\(\[inventory_hostname\]\)|\|\s*(?:sort|list|unique|union|dictsort)\b|` +
		`\.(?:keys|items)\(\)|[\s()+]`)
)

// parseLoopIndex returns the selector for an index at an offset, which may be the variable of a loop. indexed is the
// expression before the brackets.
func parseLoopIndex(text string, offset int, index, indexed string) selector {
	loop := findLoop(listBlocks(text, offset), index)
	if loop == nil || loop.targets[0] != index {
		return selector{reach: Computed}
	}
	var s selector
	for _, m := range groupName().FindAllStringSubmatch(loop.over, -1) {
		s.groups = append(s.groups, m[1]+m[2])
	}
	switch rest := keepsItems().ReplaceAllString(groupName().ReplaceAllString(loop.over, ""), ""); {
	case rest == indexed:
		s.groups = nil
	case rest != "" || s.groups == nil:
		return selector{reach: Computed}
	}
	s.reach, s.loop = rateConditions(text, offset, index, indexed), index
	return s
}
