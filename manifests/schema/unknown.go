package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Unknown describes a word that settle does not know.
type Unknown struct {
	model.Advice
	Meant string // the known word that was probably meant, "" when none is close
}

// UnknownKey describes an unknown key of a manifest, or one under `ccm`.
func UnknownKey(word string, ccm bool, types []string) Unknown {
	if slices.Contains(types, word) {
		return Unknown{model.Advice{Message: "unknown key " + quote(word), Suggestion: fmt.Sprintf("put it into a list under resources: \"- %s:\"", word)}, word}
	}
	if u, ok := UnsupportedCCM(word, ""); ok {
		return u
	}
	if advice := adviseHosts(word); advice != "" && !ccm {
		return Unknown{Advice: model.Advice{Message: "unknown key " + quote(word), Suggestion: advice}}
	}
	table := Keys
	if ccm {
		table = CCMKeys
	}
	var words []string
	for _, p := range table {
		words = append(words, p.Name)
	}
	meant := Near(word, words, keySynonyms)
	u := Unknown{model.Advice{Message: "unknown key " + quote(word), Suggestion: entry.DidYouMean(meant)}, meant}
	switch {
	case strings.Contains(word, "\u00a0"):
		u.Suggestion = "write plain spaces: it has no-break spaces"
	case u.Suggestion != "":
	case ccm && Find(Keys, word) != nil:
		u.Suggestion = "a CCM manifest has no such key: put resources at the top instead of ccm"
	case ccm:
		u.Suggestion = "there are " + strings.Join(words, ", ")
	case Find(CCMKeys, word) != nil:
		u.Suggestion = "only a CCM manifest has it, under ccm:"
	default:
		u.Suggestion = "settle explain lists the keys"
	}
	return u
}

// AdviseModule returns how to write a module of Ansible in a manifest. It returns "" for other words.
func AdviseModule(word string, types []string) string {
	name := word[strings.LastIndexByte(word, '.')+1:] // such as ansible.builtin.apt
	meant := name
	if !slices.Contains(types, name) {
		meant = typeSynonyms[name]
	}
	switch advice := adviseType(name); {
	case meant == name:
		return fmt.Sprintf("write \"- %s:\" and the resource below it", name)
	case slices.Contains(types, meant):
		return fmt.Sprintf("%s is %s here: write \"- %s:\" and the resource below it", name, meant, meant)
	case advice != "":
		return advice
	case name != word:
		return "settle has no such type: use exec with creates, onlyif or unless"
	}
	return ""
}

// UnknownType describes an entry of an unknown type.
func UnknownType(word string, types []string) Unknown {
	if advice := adviseType(word); advice != "" {
		return Unknown{Advice: model.Advice{Message: "unknown type " + quote(word), Suggestion: advice}}
	}
	module := word[strings.LastIndexByte(word, '.')+1:] // such as ansible.builtin.user
	if meant := Near(module, types, typeSynonyms); meant != "" {
		return Unknown{model.Advice{Message: "unknown type " + quote(word), Suggestion: entry.DidYouMean(meant)}, meant}
	}
	if u, ok := UnsupportedCCM(word, "resources of type "); ok {
		return u
	}
	return Unknown{Advice: model.Advice{Message: "unknown type " + quote(word), Suggestion: "the types are " + strings.Join(types, ", ") + "; for anything else use exec with creates, onlyif or unless, or settle type new"}}
}

// guards are the properties by which an exec finds out whether something is due. Other
// types look at the machine themselves.
var guards = []string{"creates", "onlyif", "unless", "refreshonly"}

// UnknownProperty describes a property that a type lacks.
func (v *Vocabulary) UnknownProperty(word string) Unknown {
	meant := Near(word, slices.Concat(v.Words, guards), propertySynonyms)
	suggestion := entry.DidYouMean(meant)
	switch advice := v.adviseProperty(word); {
	case advice != "":
		suggestion = advice
	case word == "args" && meant == "command":
		suggestion = "write what it holds directly below the resource: creates, cwd for chdir, and arguments in command"
	case meant == "":
		if u, ok := UnsupportedCCM(word, ""); ok {
			return u
		}
		suggestion = "settle explain " + v.Name + " lists them"
	case slices.Contains(v.Words, meant):
	case slices.Contains(v.Words, "creates"):
		suggestion = v.Name + " looks at the machine itself: use creates or when"
	default:
		suggestion = v.Name + " looks at the machine itself: leave it out, or use when"
	}
	return Unknown{Advice: model.Advice{Message: "unknown property " + quote(word), Suggestion: suggestion}}
}

// quote returns a text in quotes, a long one shortened.
func quote(text string) string { return fmt.Sprintf("%q", value.Short(text)) }
