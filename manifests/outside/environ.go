package outside

import (
	"strings"
)

// Environ is the environment of settle. It remembers which variables were asked
// for: only their values can have come into the manifest.
type Environ struct {
	List   []string          // KEY=VALUE
	values map[string]string // by name; filled on first use
	asked  map[string]bool
}

// Get returns a variable. Of two with one name the first counts, as for a process.
func (e *Environ) Get(name string) (string, bool) {
	if e.values == nil {
		e.values, e.asked = make(map[string]string, len(e.List)), map[string]bool{}
		for _, pair := range e.List {
			key, text, ok := strings.Cut(pair, "=")
			if _, twice := e.values[key]; ok && !twice {
				e.values[key] = text
			}
		}
	}
	e.asked[name] = true
	text, ok := e.values[name]
	return text, ok
}

// Asked returns a variable that Get was called for, "" for another one.
func (e *Environ) Asked(name string) string {
	if !e.asked[name] {
		return ""
	}
	return e.values[name]
}

// All returns every variable by name. All of them count as asked for.
func (e *Environ) All() map[string]string {
	for _, pair := range e.List {
		name, _, _ := strings.Cut(pair, "=")
		e.Get(name)
	}
	return e.values
}
