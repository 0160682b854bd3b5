package programs

import (
	"net/url"
	"slices"
	"strings"
)

// lastState is the words of a LastState. Journals and undo records store them, so their forms must not change:
//
//	PROPERTY             the value contained a secret; see listSecrets
//	@item=PROPERTY=TEXT  a declared item, escaped as in a URL; see listItems
//	@alerted             `get` printed an `@alert`
//	@calm                nothing; an empty LastState would leave the previous LastState in place
type lastState []string

const (
	stateItem    = "@item="
	stateAlerted = "@alerted"
	stateCalm    = "@calm"
)

func parseLastState(text string) lastState { return strings.Fields(text) }

func (s lastState) String() string { return strings.Join(s, " ") }

// merge returns the words of s and others, sorted and each once.
func (s lastState) merge(others ...lastState) lastState {
	return toSet(slices.Concat(s, slices.Concat(others...)))
}

// secrets returns the names of the properties that contained a secret.
func (s lastState) secrets() lastState {
	return slices.DeleteFunc(slices.Clone(s), func(word string) bool { return strings.HasPrefix(word, "@") })
}

// items returns the words that withItem has added.
func (s lastState) items() lastState {
	return slices.DeleteFunc(slices.Clone(s), func(word string) bool { return !strings.HasPrefix(word, stateItem) })
}

func (s lastState) isAlerted() bool { return slices.Contains(s, stateAlerted) }

// withItem appends an item of a property to s.
func (s lastState) withItem(property, item string) lastState {
	return append(s, stateItem+property+"="+url.QueryEscape(item))
}

// itemsOf returns the texts of the items of one property.
func (s lastState) itemsOf(property string) (items []string) {
	for _, word := range s {
		if escaped, ok := strings.CutPrefix(word, stateItem+property+"="); ok {
			item, _ := url.QueryUnescape(escaped) // withItem escaped it
			items = append(items, item)
		}
	}
	return items
}
