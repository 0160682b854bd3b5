// Package digests hashes the declarations of a manifest. A hold compares these digests to detect an edit.
//
// The state stores keyed hashes of the digests. So a change of the encoding makes an upgrade look like an edit,
// unless digestFormat in cmd/internal/run/undo changes too.
package digests

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Builder computes one digest after another, and reuses its memory.
type Builder struct {
	// Normalize replaces the paths in a string that depend on the location of the checkout. It may be nil.
	Normalize func(string) string

	buffer []byte
	names  []string
}

// Add adds strings to the next digest.
func (b *Builder) Add(texts ...string) {
	for _, text := range texts {
		if b.Normalize != nil {
			text = b.Normalize(text)
		}
		b.buffer = binary.AppendUvarint(b.buffer, uint64(len(text)))
		b.buffer = append(b.buffer, text...)
	}
}

// AddProperties adds evaluated properties. Their order and their positions do not count.
func (b *Builder) AddProperties(values map[string]model.Value) {
	b.names = b.names[:0]
	for name := range values {
		b.names = append(b.names, name)
	}
	slices.Sort(b.names)
	for _, name := range b.names {
		b.Add(name)
		b.addValue(values[name])
	}
}

func (b *Builder) addValue(v model.Value) {
	b.Add(v.Text)
	for _, inserted := range v.Placeholders.Each() {
		b.Add(inserted.Text)
	}
	b.buffer = binary.AppendUvarint(b.buffer, uint64(len(v.Items)+len(v.Pairs)))
	for _, item := range v.Items {
		b.addValue(item)
	}
	for _, pair := range v.Pairs {
		b.Add(pair.Key)
		b.addValue(pair.Value)
	}
}

// Finish returns the digest of all that was added, and empties the builder.
func (b *Builder) Finish() model.Digest {
	sum := sha256.Sum256(b.buffer)
	b.buffer = b.buffer[:0]
	return model.Digest(sum[:len(model.Digest{})])
}

// Of returns the digest of some strings.
func Of(texts ...string) model.Digest {
	var b Builder
	b.Add(texts...)
	return b.Finish()
}

// Combine returns the digest of a set of digests. Their order and repetitions do not count.
func Combine(all []model.Digest) model.Digest {
	sorted := slices.Clone(all)
	slices.SortFunc(sorted, func(a, b model.Digest) int { return bytes.Compare(a[:], b[:]) })
	sorted = slices.Compact(sorted)
	if len(sorted) == 1 {
		return sorted[0]
	}
	var b Builder
	for _, d := range sorted {
		b.buffer = append(b.buffer, d[:]...)
	}
	return b.Finish()
}

// Spell returns the texts of a node with their expressions. The layout and the order of keys do not count.
func Spell(n *yaml.Node) string {
	n = parse.Target(n)
	var parts []string
	switch n.Kind {
	case yaml.MappingNode:
		for key, under := range parse.Pairs(n) {
			parts = append(parts, key.Value+" "+Spell(under))
		}
		slices.Sort(parts)
	case yaml.SequenceNode:
		for _, item := range n.Content {
			parts = append(parts, Spell(item))
		}
	default:
		return strconv.Quote(strings.TrimSpace(n.Value))
	}
	return fmt.Sprintf("%d%s", len(parts), parts)
}
