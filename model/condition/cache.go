package condition

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Cache stores compiled expressions for reuse with other values of the same types, such as the next use of a role, so that
// the budget is charged only once. The zero value is an empty cache, and a nil Cache stores nothing. All users of a Cache
// must share one budget.
type Cache struct {
	sources map[sourceKey]*source
	nodes   int // total syntax nodes in the cached trees and programs
}

// maxCached limits the syntax nodes in a cache; each takes up to a kilobyte. An included file may have thousands of
// conditions that are used only once.
const maxCached = 100_000

func (c *Cache) hasRoom() bool { return c != nil && c.nodes < maxCached }

type sourceKey struct {
	text     string
	forValue bool
}

// source is a parsed expression and the programs compiled from it.
type source struct {
	*parsed
	programs map[string]*program // keyed by the result of describe
}

// find returns the cached expression, or nil.
func (c *Cache) find(key sourceKey) *source {
	if c == nil {
		return nil
	}
	return c.sources[key]
}

// add caches a parsed expression. It returns nil if the cache is full.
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

// describe returns the cache key of a program: every input of compileChecked except the source text.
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

// writeType writes the type of a value (see typeOf) to b. It omits map keys that the expression does not mention, so that
// maps with arbitrary keys can share one program.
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
