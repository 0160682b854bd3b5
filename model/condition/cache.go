package condition

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Cache keeps compiled code for other values of the same types, such as those of the next instance of
// a type, so that the budget is charged for it once. The zero value is empty, and nil keeps nothing. All of its users must have the same budget.
type Cache struct {
	sources map[sourceKey]*source
	nodes   int // of all trees and programs
}

// maxCached bounds the nodes in a cache, each of which takes up to a kilobyte. An included file may
// have thousands of conditions that are used only once.
const maxCached = 100_000

func (c *Cache) hasRoom() bool { return c != nil && c.nodes < maxCached }

type sourceKey struct {
	text     string
	forValue bool
}

// source is parsed code, with the programs that were compiled from it.
type source struct {
	*parsed
	programs map[string]*program // by the result of describe
}

// find returns nil for code that the cache does not have.
func (c *Cache) find(key sourceKey) *source {
	if c == nil {
		return nil
	}
	return c.sources[key]
}

// add returns nil when there is no room.
func (c *Cache) add(key sourceKey, code *parsed) *source {
	if !c.hasRoom() {
		return nil
	}
	if c.sources == nil {
		c.sources = map[sourceKey]*source{}
	}
	s := &source{parsed: code, programs: map[string]*program{}}
	c.sources[key] = s
	c.nodes += s.nodes
	return s
}

func (c *Cache) addProgram(s *source, types string, compiled *program) {
	if c.hasRoom() {
		s.programs[types] = compiled
		c.nodes += s.nodes
	}
}

// describe returns everything besides the text that compileChecked makes a program from.
func (s *source) describe(c *checker) string {
	var b strings.Builder
	for _, root := range []map[string]any{c.vars, c.hosts, c.names.Each, c.names.Self} {
		s.writeType(&b, root)
	}
	if hasWord(c.listValues()) {
		b.WriteString("word")
	}
	for _, at := range slices.Sorted(maps.Keys(c.unset)) {
		fmt.Fprintf(&b, " unset %d", at)
	}
	for _, at := range slices.Sorted(maps.Keys(c.deferred.missing)) {
		fmt.Fprintf(&b, " missing %d %q", at, c.deferred.missing[at].Error())
	}
	return b.String()
}

// writeType describes the result of typeOf. It leaves out the keys that the code does not name, so
// that maps of free settings share a program.
func (s *source) writeType(b *strings.Builder, of any) {
	switch v := of.(type) {
	case map[string]any:
		b.WriteByte('{')
		for _, key := range s.keys {
			if under, ok := v[key]; ok {
				s.writeType(b, under)
			}
			b.WriteByte(',')
		}
		b.WriteByte('}')
	case []any:
		b.WriteByte('[')
		if sharedShape(v) != "" {
			s.writeType(b, v[0])
		}
		b.WriteByte(']')
	default:
		b.WriteString(Shape(v))
	}
}
