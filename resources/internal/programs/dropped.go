package programs

import (
	"net/url"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/program"
)

// A list with `adds: true` names only some of the items on the machine, so a script cannot tell an item that the manifest
// has dropped from an item that somebody else has added. LastState therefore stores the declared items.

// stateItem begins a word of LastState that has the form @item=PROPERTY=TEXT, with TEXT escaped as in a URL.
const stateItem = "@item="

// listItems returns a word of LastState for each declared item of the lists with `adds: true`. It omits secrets.
func (r *resource) listItems() (words []string) {
	if r.Absent {
		return nil
	}
	for _, p := range r.Properties {
		declared, isDeclared := r.Values.At(p.Name)
		if !p.Adds || p.Secret || !isDeclared {
			continue
		}
		for _, item := range slices.DeleteFunc(toItems(declared, p), r.isSecretItem) {
			words = append(words, formatItem(p.Name, item))
		}
	}
	return words
}

// isSecretItem reports whether LastState must omit an item. Apart from URLs, the lists of library types contain only names
// and rights, so `sensitive` does not keep a deleted right in force.
func (r *resource) isSecretItem(item string) bool {
	mayBeSecret := r.Dir != "" || strings.Contains(item, "://")
	return r.isRedacted(item) || r.sensitive && mayBeSecret
}

func formatItem(property, item string) string {
	return stateItem + property + "=" + url.QueryEscape(item)
}

// listStoredItems returns the words of lastState that listItems has written.
func listStoredItems(lastState string) []string {
	return slices.DeleteFunc(strings.Fields(lastState), func(word string) bool { return !strings.HasPrefix(word, stateItem) })
}

// tellDropped returns SETTLE_DROPPED_<property> for each list that has lost items since the last apply.
func (r *resource) tellDropped() (env []string) {
	if len(r.storedItems) == 0 || r.Absent {
		return nil
	}
	for _, p := range r.Properties {
		if dropped := r.listDropped(p); len(dropped) > 0 {
			env = append(env, "SETTLE_DROPPED_"+p.Name+"="+strings.Join(dropped, "\n"))
		}
	}
	return env
}

func (r *resource) listDropped(p program.Property) (dropped []string) {
	declared, _ := r.Values.At(p.Name)
	isDeclared := map[string]bool{}
	for _, item := range toItems(declared, p) {
		isDeclared[item] = true
	}
	for _, word := range r.storedItems {
		escaped, isOfProperty := strings.CutPrefix(word, formatItem(p.Name, ""))
		item, _ := url.QueryUnescape(escaped) // formatItem escaped it
		if isOfProperty && !isDeclared[item] {
			dropped = append(dropped, item)
		}
	}
	return dropped
}

// joinWords returns a LastState with the words of all lists, each once.
func joinWords(lists ...[]string) string { return strings.Join(toSet(slices.Concat(lists...)), " ") }
