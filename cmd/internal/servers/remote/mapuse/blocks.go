package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// block is a Jinja `for` or `if` that encloses a use.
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
	blockTag = model.Pattern(`(?s)\{#.*?#\}|\{%[-+]?\s*(for|if|elif|else|endfor|endif)\b(.*?)[-+]?%\}`)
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
		case tag == "if":
			open = append(open, block{conditions: []condition{{rest, true}}})
		case len(open) == 0:
		case tag == "endfor" || tag == "endif":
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
	comparison = model.Pattern(`^\s*(\S+?)\s*([=!])=\s*(\S+)\s*$`)
	isDefined  = model.Pattern(`^\s*(\S+)\s+is\s+defined\s*$`)
	inlineIf   = model.Pattern(`^[^}]*\sif\s[^}]*\}\}`)
	// factOrLiteral matches the parts of a condition that are a fact, a literal or an operator.
	factOrLiteral = model.Pattern(`\bhost(?:\.\w+)+|"[^"]*"|'[^']*'|\b(?:and|or|not|in|is|defined|true|false|\d+)\b|\W`)
)

// rateConditions returns the reach of a use at an offset, inside the loop that defines the variable name. The result is
// None if the conditions around the use select the host's own item, and Computed if they may skip some hosts or items,
// as any condition may that does not test only a fact. alias is another name for the item, or "".
func rateConditions(text string, offset int, name, alias string) Reach {
	blocks := listBlocks(text, offset)
	loop := findLoop(blocks, name)
	if loop == nil || hasInlineIf(text, offset) {
		return Computed
	}
	return loop.rate(blocks, alias)
}

// rate implements rateConditions for the loop b, and the blocks around a use.
func (b *block) rate(blocks []block, alias string) Reach {
	reach := Looped
	isOfItem := func(w string) bool { return w == alias || slices.Contains(b.targets, w) }
	for _, outer := range blocks {
		for _, c := range outer.conditions {
			switch isOwn, isEqual := b.comparesWithOwnKey(c.text); {
			case isOwn && c.want == isEqual:
				return None
			case !isOwn && !testsOnlyFacts(c.text) && !testsItemIsDefined(c.text, isOfItem):
				reach = Computed
			}
		}
	}
	return reach
}

// comparesWithOwnKey reports whether a condition compares the key of a loop with the host's name, and whether it does so by ==.
func (b *block) comparesWithOwnKey(text string) (isOwn, isEqual bool) {
	m := comparison().FindStringSubmatch(text)
	if m == nil {
		return false, false
	}
	isKey := func(operand string) bool { return operand == b.targets[0] || operand == b.targets[0]+".key" }
	return isKey(m[1]) && ownKey().MatchString(m[3]) || isKey(m[3]) && ownKey().MatchString(m[1]), m[2] == "="
}

// testsOnlyFacts reports whether a condition reads nothing but facts.
func testsOnlyFacts(text string) bool { return factOrLiteral().ReplaceAllString(text, "") == "" }

// testsItemIsDefined reports whether a condition is `X is defined`, where X has a word that names the loop's item or key.
func testsItemIsDefined(text string, isOfItem func(word string) bool) bool {
	m := isDefined().FindStringSubmatch(text)
	return m != nil && slices.ContainsFunc(word().FindAllString(m[1], -1), isOfItem)
}

func hasInlineIf(text string, offset int) bool {
	return inlineIf().MatchString(text[strings.LastIndexByte(text[:offset], '{')+1:])
}

// rateForEach is like rateConditions for a use of each.value in the template of a `for_each`.
func rateForEach(text string, offset int) Reach {
	if hasInlineIf(text, offset) {
		return Computed
	}
	loop := block{targets: []string{"each"}}
	return loop.rate(listBlocks(text, offset), "")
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
	s.reach, s.loop = rateConditions(text, offset, index, ""), index
	return s
}
