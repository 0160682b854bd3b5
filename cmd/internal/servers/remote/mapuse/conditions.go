package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	comparison = model.Pattern(`^\s*(\S+?)\s*([=!])=\s*(\S+)\s*$`)
	isDefined  = model.Pattern(`^\s*(\w+)(?:\[(\w+)\])?(?:\.\w+|\[["'][^"']+["']\])*\s+is\s+defined\s*$`)
	isMember   = model.Pattern(`^\s*(\w+)\s+in\s+(\w+)\s*$`)
	inlineIf   = model.Pattern(`^[^}]*\sif\s[^}]*\}\}`)
	andWord    = model.Pattern(`\sand\s`)
	notAndList = model.Pattern(`\bor\b|\(`)
)

// rateConditions returns the reach of a use at an offset, inside the loop that defines the variable name. The result is
// None if the conditions around the use select the host's own item. It is Looped if they only exclude that item, or test
// that the map or the item exists. Any other condition may be false on this host, so the result is Computed. others are
// the names of the map, and further names of the item.
func rateConditions(text string, offset int, name string, others ...string) Reach {
	blocks := listBlocks(text, offset)
	loop := findLoop(blocks, name)
	if loop == nil || hasInlineIf(text, offset) {
		return Computed
	}
	return loop.rate(blocks, others)
}

// rateForEach is like rateConditions for a use of each.value in the template of a `for_each`.
func rateForEach(text string, offset int) Reach {
	if hasInlineIf(text, offset) {
		return Computed
	}
	loop := block{targets: []string{"each"}}
	return loop.rate(listBlocks(text, offset), nil)
}

// rate implements rateConditions for the loop b and the blocks around a use.
func (b *block) rate(blocks []block, others []string) Reach {
	reach := Looped
	for _, c := range listConditions(blocks) {
		switch isOwn, isEqual := b.comparesWithOwnKey(c.text); {
		case isOwn && c.want == isEqual:
			return None
		case !isOwn && (!c.want || !b.testsExistence(c.text, others)):
			reach = Computed
		}
	}
	return reach
}

// listConditions returns the conditions of the blocks. If `a and b` has to be true, it returns a and b.
func listConditions(blocks []block) (list []condition) {
	for _, b := range blocks {
		for _, c := range b.conditions {
			if !c.want || notAndList().MatchString(c.text) {
				list = append(list, c)
				continue
			}
			for _, part := range andWord().Split(c.text, -1) {
				list = append(list, condition{part, true})
			}
		}
	}
	return list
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

// testsExistence reports whether a condition is `KEY in MAP`, or tests the map, the item or a field with `is defined`.
func (b *block) testsExistence(text string, others []string) bool {
	if m := isMember().FindStringSubmatch(text); m != nil {
		return m[1] == b.targets[0] && slices.Contains(others, m[2])
	}
	m := isDefined().FindStringSubmatch(text)
	return m != nil && slices.Contains(slices.Concat(b.targets, others), m[1]) && (m[2] == "" || m[2] == b.targets[0])
}

func hasInlineIf(text string, offset int) bool {
	return inlineIf().MatchString(text[strings.LastIndexByte(text[:offset], '{')+1:])
}
