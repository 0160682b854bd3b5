package mapuse

import (
	"regexp"
	"strings"

	"github.com/settle-cm/settle/model"
)

// place is a use with its surroundings.
type place struct {
	Use
	text          string // the whole file
	before, after string // before starts at the beginning of the line
}

var (
	jinjaCode    = model.Pattern(`(?s)\{#.*?#\}|\{\{.*?\}\}|\{%.*?%\}`)
	endsInName   = model.Pattern(`[\w./]$`)
	endsInQuote  = model.Pattern(`[\w./'"]$|\|\s*$`) // or in a name, or where a filter follows
	notAUseAfter = model.Pattern(`^(?:\w|\(|\s*=[^=])`)
	loopTarget   = model.Pattern(`\bfor\s+(?:\w+\s*,\s*)?$`)
)

// locate returns the occurrences of native anywhere in text, and of inJinja in its Jinja code. Either may be "". It
// skips comments.
func locate(text, native, inJinja string) (places []place) {
	for _, start := range listOffsets(text, native) {
		at := newPlace(text, start, native)
		isComment := strings.HasPrefix(strings.TrimSpace(at.before), "#") && !strings.Contains(at.before, "${")
		if !isComment && !endsInName().MatchString(at.before) && !notAUseAfter().MatchString(text[start+len(native):]) {
			places = append(places, at)
		}
	}
	if inJinja == "" || !strings.Contains(text, inJinja) {
		return places
	}
	for _, span := range jinjaCode().FindAllStringIndex(text, -1) {
		if text[span[0]+1] == '#' {
			continue
		}
		for _, offset := range listOffsets(text[span[0]:span[1]], inJinja) {
			start := span[0] + offset
			at := newPlace(text, start, inJinja)
			isOther := endsInQuote().MatchString(at.before) || loopTarget().MatchString(at.before)
			if !isOther && !notAUseAfter().MatchString(text[start+len(inJinja):]) {
				places = append(places, at)
			}
		}
	}
	return places
}

func listOffsets(text, word string) (offsets []int) {
	for from := 0; word != ""; from += len(word) {
		n := strings.Index(text[from:], word)
		if n < 0 {
			break
		}
		from += n
		offsets = append(offsets, from)
	}
	return offsets
}

var (
	// The groups are the argument of get, a field, the parenthesis that makes the field a method, and an index.
	nextSelector = model.Pattern(`^(?:\.get\(\s*([^,()]+?)\s*(?:,[^()]*)?\)|\??\.(\w+)(\()?|` +
		`(?:\?\.)?\[\s*((?:[^\[\]]|\[[^\[\]]*\])+?)\s*\])`)
	quotedKey = model.Pattern(`^[\\"']+([^\\"']*)[\\"']+$`)
	listIndex = model.Pattern(`^-?\d+$`)
	ownKey    = model.Pattern(`^(?:inventory\.name|inventory_hostname(?:_short)?|(?:host\.|ansible_)(?:hostname|fqdn)|` +
		`(?:inventory\.)?group_names\[-?\d+\])$`)
)

// newPlace parses the selectors after the name that starts at text[start].
func newPlace(text string, start int, name string) place {
	at := place{text: text, before: text[strings.LastIndexByte(text[:start], '\n')+1 : start], after: text[start+len(name):]}
	for {
		m := nextSelector().FindStringSubmatch(at.after)
		if m == nil || m[3] != "" {
			break
		}
		at.after = at.after[len(m[0]):]
		switch index := m[1] + m[4]; {
		case listIndex().MatchString(index + m[2]): // the path to an entry has only map keys
		case index == "":
			at.selectors = append(at.selectors, selector{reach: Named, key: m[2]})
		default:
			at.selectors = append(at.selectors, parseIndex(index, text[start:len(text)-len(at.after)-len(m[0])], text[:start]))
		}
	}
	at.Text = text[start : len(text)-len(at.after)]
	return at
}

// parseIndex returns the selector for the expression between brackets. indexed is the expression before the brackets,
// and earlier is the text in which a loop may define the index.
func parseIndex(index, indexed, earlier string) selector {
	if m := quotedKey().FindStringSubmatch(index); m != nil {
		return selector{reach: Named, key: m[1]}
	}
	if ownKey().MatchString(index) {
		return selector{reach: None}
	}
	loop := regexp.MustCompile(`\{%[-+]?\s*for\s+` + regexp.QuoteMeta(strings.ToValidUTF8(index, "")) +
		`\s*(?:,\s*\w+\s*)?\sin\s+([^\s|%]+)`)
	loops := loop.FindAllStringSubmatch(earlier, -1)
	if loops == nil {
		return selector{reach: Computed}
	}
	over := loops[len(loops)-1][1]
	if m := groupName().FindStringSubmatch(over); m != nil {
		return selector{reach: Looped, group: m[1] + m[2]}
	}
	if strings.TrimSuffix(strings.TrimSuffix(over, ".keys()"), ".items()") == indexed {
		return selector{reach: Looped}
	}
	return selector{reach: Computed}
}

var groupName = model.Pattern(`^(?:inventory\.)?groups(?:\.(\w+)|\[[\\"']+([\w-]+)[\\"']+\])$`)
