package mapuse

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Unevaluated returns the passages that the host may evaluate differently from the load: the conditional and the pending
// passages, and the variables and files that the pending passages mention, directly or indirectly. files are the names of
// the other files that the host gets, and read returns the passages of one.
func Unevaluated(all []outside.Passage, files []string, read func(name string) []outside.Passage) (list []outside.Passage) {
	byName := map[string][]outside.Passage{}
	for _, p := range all {
		switch name, _ := findName(&p); {
		case p.State == outside.Finished:
		case p.State != outside.Indirect || name == "":
			list = append(list, p)
		default:
			byName[name] = append(byName[name], p)
		}
	}
	files = slices.Clone(files)
	for n := 0; n < len(list); n++ {
		p := list[n]
		if p.State == outside.Conditional { // the load has evaluated what it mentions
			continue
		}
		for _, name := range listNames(&p) {
			list = append(list, byName[name]...)
			delete(byName, name)
		}
		if name, _ := findName(&p); p.State == outside.Indirect && name == "" && !isDefault(&p) {
			continue // it names no template
		}
		files = slices.DeleteFunc(files, func(name string) bool {
			isMentioned := mayRender(p.Text, name)
			if isMentioned {
				list = append(list, read(name)...)
			}
			return isMentioned
		})
	}
	return list
}

var (
	word       = model.Pattern(`\w+`)
	nativeName = model.Pattern(`\b(?:var|output\.[\w-]+\.[\w-]+)(?:\??\.|\[["'])([\w-]+)`)
)

// listNames returns the words in a passage that may be names of variables.
func listNames(p *outside.Passage) (names []string) {
	for _, m := range nativeName().FindAllStringSubmatch(p.Text, -1) {
		names = append(names, m[1], word().FindString(m[1]))
	}
	for _, span := range listCode(p) {
		names = append(names, word().FindAllString(p.Text[span[0]:span[1]], -1)...)
	}
	return names
}

// computedEnd matches the end of a file name whose beginning is computed.
var computedEnd = model.Pattern(`(?:\}|[~+]\s*["'])([\w.-]*\.\w+)`)

// mayRender reports whether a text may name a file.
func mayRender(text, file string) bool {
	if !strings.Contains(text, filepath.Ext(file)) {
		return false
	}
	if base := filepath.Base(file); slices.Contains(strings.FieldsFunc(text, isSeparator), base) {
		return true
	}
	return slices.ContainsFunc(computedEnd().FindAllStringSubmatch(text, -1), func(m []string) bool { return strings.HasSuffix(file, m[1]) })
}

func isSeparator(r rune) bool { return strings.ContainsRune("/\"'\\ \t\r\n,:=()[]{}", r) }

// findName returns the variable that a passage helps to define, or "". isWhole is true if the passage is its whole value.
func findName(p *outside.Passage) (name string, isWhole bool) {
	keys, at := p.Keys, findNameKey(p)
	if at < 0 || at >= len(keys) {
		return "", false
	}
	rest := keys[at+1:]
	return keys[at], !p.IsItem && (len(rest) == 0 || at > 0 && slices.Equal(rest, []string{"default"}))
}

// findNameKey returns the index in p.Keys of the variable that a passage helps to define, or -1.
func findNameKey(p *outside.Passage) int {
	keys := p.Keys
	precedesNames := func(key string) bool {
		return key == "with" || p.State == outside.Indirect && slices.Contains([]string{"vars", "outputs", "set_fact"}, key)
	}
	switch at := slices.IndexFunc(keys, precedesNames); {
	case at >= 0:
		return at + 1
	case len(keys) == 0 || p.State != outside.Indirect || slices.Contains(conditionKeys, lastKey(p)):
	case keys[0] == "resources" && len(keys) > 3 && keys[2] != "defaults" && keys[3] != "for_each":
		return 3 // a property of a role's instance, below its type and name
	case !slices.Contains(manifestKeys, keys[0]):
		return 0 // a variable file
	}
	return -1
}

var (
	conditionKeys = []string{"when", "for_each", "loop", "with_items", "with_dict"}
	manifestKeys  = []string{"resources", "tasks", "handlers", "checks", "alerts", "facts", "include", "defaults", "access", "overrides"}
)

// isDefault reports whether a passage is a default for the properties of resources.
func isDefault(p *outside.Passage) bool { return slices.Contains(p.Keys, "defaults") }

func lastKey(p *outside.Passage) string {
	if len(p.Keys) == 0 {
		return ""
	}
	return p.Keys[len(p.Keys)-1]
}
