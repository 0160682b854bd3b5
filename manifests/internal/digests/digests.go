// Package digests hashes the declarations of a manifest. After a rollback, an undo hold blocks reapplying the change, and
// settle compares these digests to detect an edit that lifts the hold. The loader (manifests and its packages decode, eval
// and lower) calls it. Start with [Builder].
//
// The state stores HMACs of the digests. If you change the encoding, also change digestFormat in cmd/internal/undo, or
// an upgrade will look like an edit.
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

// Builder computes a series of digests, reusing its buffers.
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

// AddProperties adds evaluated properties to the next digest, ignoring their order and source positions.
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

// Finish returns the digest of everything added, and resets the builder.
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

// Combine returns one digest for a set of digests, ignoring order and duplicates.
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

// Spell returns a canonical string for a YAML node, with expressions unevaluated. It ignores formatting and key order.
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
