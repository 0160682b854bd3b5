package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// place is a use with its surroundings.
type place struct {
	Use
	end           int    // the offset of the use's end in the passage
	alias         string // the variable that a Jinja `set` assigns the value to, or ""
	before, after string
}

var (
	jinjaCode     = model.Pattern(`(?s)\{#.*?#\}|\{\{.*?\}\}|\{%.*?%\}`)
	stringLiteral = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`)
	endsInName    = model.Pattern(`[\w./]$`)
	notAUseAfter  = model.Pattern(`^(?:\w|\(|\s*=[^=])`)
	notAUseBefore = model.Pattern(`(?:\bfor\s+(?:\w+\s*,\s*)?|\|\s*)$`) // a loop's variable or a filter

	// indirectBefore and indirectAfter surround a name that is looked up, as in lookup('vars', 'NAME') or vars['NAME'].
	indirectBefore = model.Pattern(`(?:` + varsLookup + `["']|\b(?:vars?|hostvars(?:\[[^\[\]]*\]|\.\w+))\[\s*["']|` +
		`\b(?:vars|hostvars(?:\[[^\[\]]*\]|\.\w+))\.)$`)
	indirectAfter = model.Pattern(`^["']\s*[\])]`)
	// computedName matches a lookup whose name is an expression. The group is the literal beginning of the name.
	computedName = model.Pattern(`(?:` + varsLookup + `|\bvars\[\s*)(?:["'](\w*)["']\s*[~+%]|[\w(])`)
)

const varsLookup = `\b(?:lookup|query|q)\(\s*["'](?:ansible\.\w+\.)?vars["']\s*,\s*`

// listCode returns the spans of a passage that are Jinja code.
func listCode(p *outside.Passage) [][]int {
	if p.IsJinja && lastKey(p) == "when" { // a condition has no delimiters
		return [][]int{{0, len(p.Text)}}
	}
	return slices.DeleteFunc(jinjaCode().FindAllStringIndex(p.Text, -1), func(span []int) bool { return p.Text[span[0]+1] == '#' })
}

// lookBack is how many bytes before a use the patterns need.
const lookBack = 200

// locate returns the occurrences of native anywhere in a passage, and of name in its Jinja code outside of strings. native
// may be "".
func locate(p *outside.Passage, native, name string) (places []place) {
	text, code := p.Text, [][]int(nil)
	if strings.Contains(text, name) {
		code = listCode(p)
	}
	for _, start := range listOffsets(text, name) {
		before, end := text[max(0, start-lookBack):start], start+len(name)
		if notAUseAfter().MatchString(text[end:]) && !strings.HasPrefix(text[end:], "==") {
			continue
		}
		n := slices.IndexFunc(code, func(span []int) bool { return span[0] <= start && start < span[1] })
		isJinja := n >= 0 && !strings.HasSuffix(text[:code[n][0]], "$")
		prefix, _ := strings.CutSuffix(native, name)
		switch indirect := indirectBefore().FindString(before); {
		case indirect != "":
			places = append(places, newPlace(p, start-len(indirect), end+len(indirectAfter().FindString(text[end:])), isJinja))
		case native != "" && strings.HasSuffix(before, prefix) && !endsInName().MatchString(strings.TrimSuffix(before, prefix)):
			places = append(places, newPlace(p, start-len(prefix), end, isJinja))
		case isJinja && !endsInName().MatchString(before) && !notAUseBefore().MatchString(before) && !isInString(text[code[n][0]:code[n][1]], start-code[n][0]):
			places = append(places, newPlace(p, start, end, true))
		}
	}
	return places
}

func isInString(code string, offset int) bool {
	return slices.ContainsFunc(stringLiteral().FindAllStringIndex(code, -1), func(span []int) bool { return span[0] < offset && offset < span[1] })
}

// findComputedNames returns the lookups in a passage that compute the name of a variable, and may arrive at name.
func findComputedNames(p *outside.Passage, name string) (uses []Use) {
	if !strings.Contains(p.Text, "vars") {
		return nil
	}
	for _, m := range computedName().FindAllStringSubmatchIndex(p.Text, -1) {
		if m[2] < 0 || strings.HasPrefix(name, p.Text[m[2]:m[3]]) {
			uses = append(uses, Use{Pos: findPos(p, m[0]), Text: "a lookup with a computed name", IsJinja: true})
		}
	}
	return uses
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
	emptyDefault = model.Pattern(`^\s*(?:\|\s*(?:default|d)\(\{\}\)|\?\?\s*\{\})`)
	grouping     = model.Pattern(`(?:^|[^\w\])])\($`)
	quotedKey    = model.Pattern(`^["']([^"']*)["']$`)
	listIndex    = model.Pattern(`^-?\d+$`)
	ownKey       = model.Pattern(`^(?:inventory\.name|inventory_hostname(?:_short)?|(?:host\.|ansible_|ansible_facts\.)(?:hostname|fqdn)|` +
		`ansible_facts\[["'](?:hostname|fqdn)["']\]|(?:inventory\.)?group_names\[-?\d+\])(?:\s*\|\s*lower)?$`)
)

// newPlace parses the selectors after the name at p.Text[start:end].
func newPlace(p *outside.Passage, start, end int, isJinja bool) place {
	text := p.Text
	at := place{passage: p, Pos: findPos(p, start), IsJinja: isJinja}
	name := text[start:end]
	for {
		if m := emptyDefault().FindString(text[end:]); m != "" {
			end += len(m)
			continue
		}
		if strings.HasPrefix(text[end:], ")") && grouping().MatchString(text[max(0, start-2):start]) {
			start, end = start-1, end+1
			continue
		}
		m := nextSelector().FindStringSubmatch(text[end:])
		if m == nil || m[3] != "" {
			break
		}
		switch index := m[1] + m[4]; {
		case listIndex().MatchString(index + m[2]): // the path to an entry has only map keys
		case index == "":
			at.selectors = append(at.selectors, selector{reach: Named, key: m[2]})
		case quotedKey().MatchString(index):
			at.selectors = append(at.selectors, selector{reach: Named, key: index[1 : len(index)-1]})
		case ownKey().MatchString(index):
			at.selectors = append(at.selectors, selector{reach: None})
		default:
			at.selectors = append(at.selectors, parseLoopIndex(text, start, index, name))
		}
		name, end = name+m[0], end+len(m[0])
	}
	at.start, at.end, at.Text = start, end, text[start:end]
	at.before, at.after, at.Probe = text[max(0, start-lookBack):start], text[end:], findProbe(p, start)
	return at
}

// findPos returns the position of an offset in a template, or else of the passage.
func findPos(p *outside.Passage, offset int) model.Pos {
	if p.Line > 0 {
		return p.Pos
	}
	before := p.Text[:offset]
	return model.Pos{File: p.File, Line: 1 + strings.Count(before, "\n"), Column: 1 + len([]rune(before[strings.LastIndexByte(before, '\n')+1:]))}
}

// findProbe returns the ${…} expression around an offset, if the load has evaluated it.
func findProbe(p *outside.Passage, offset int) Probe {
	for text, sum := range p.Values {
		isAround := func(start int) bool { return start <= offset && offset < start+len(text) }
		if sum != (model.Digest{}) && slices.ContainsFunc(listOffsets(p.Text, text), isAround) {
			return Probe{Passage: p.Pos, Expression: text}
		}
	}
	return Probe{}
}
