package parse

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model/budget"
)

// Counts are how many values the files of a manifest hold so far: the limits
// hold for all files together.
type Counts struct {
	Written int // values that are written out
	Aliased int // values that aliases stand for
	Links   int // references to other resources, written out or behind an alias: they count apart
}

// size is how many values a node stands for, and how many references beside them.
type size struct {
	values, links int
	bytes         int // of its texts
	references    int // how many references the node is where a property asks for some; 0 for another node
}

func (s size) plus(other size) size {
	const enough = 1 << 40 // keeps sums from overflowing
	return size{values: min(s.values+other.values, enough), links: min(s.links+other.links, enough), bytes: min(s.bytes+other.bytes, enough)}
}

// Check looks for mistakes that a walk over the tree cannot see (keys given
// twice) or survive (aliases of themselves, aliases of aliases of aliases). It
// returns the counts with this file's added, and whether a walk is safe.
func (f *File) Check(counts Counts, sink *entry.Sink) (Counts, bool) {
	c := checker{file: f, sink: sink, sizes: map[*yaml.Node]size{}, Counts: counts}
	c.visit(f.Root, 1, false)
	if !c.unsafe && c.Aliased > min(max(entry.MinAliased, 10*c.Written), entry.MaxAliased) {
		c.refuse(c.largest, f.exceed("too many aliases: they stand for more values than a manifest may have"), "")
	}
	return c.Counts, !c.unsafe && sink.Spend(f.Pos(f.Root), budget.TextBytes, 2*c.aliasedBytes)
}

// checker visits every node of one file once.
type checker struct {
	Counts
	file         *File
	sink         *entry.Sink
	sizes        map[*yaml.Node]size // of each anchor, with its aliases expanded
	largest      *yaml.Node          // the alias that expands to most values
	most         int                 // their number
	aliasedBytes int                 // of the texts that all aliases stand for
	unsafe       bool                // a walk over the tree would take too long, or never end

	line, column, offset int // place of the last call of rest
}

// refuse records a problem that makes a walk unsafe.
func (c *checker) refuse(n *yaml.Node, message, suggestion string) {
	c.unsafe = true
	c.file.Refuse(c.sink, n, message, suggestion)
}

// visit returns the size of a node with its aliases expanded. areLinks is set for the value of
// a property that refers to other resources.
func (c *checker) visit(n *yaml.Node, depth int, areLinks bool) size {
	if c.unsafe || !c.admit(n, depth) {
		return size{}
	}
	if n.Kind == yaml.AliasNode {
		return c.countAlias(n, areLinks)
	}
	c.checkTag(n)
	if n.Kind == yaml.MappingNode {
		if c.file.IsAnsible {
			dropRepeatedKeys(n)
		}
		c.checkKeys(n)
	}
	sum := size{values: 1, bytes: len(n.Value)}
	references := 0
	if (areLinks || n.Anchor != "") && isReferences(n) {
		references = len(n.Content)
	}
	if areLinks && references > 0 {
		sum.links = references
		c.countLinks(n, references)
		for _, item := range n.Content {
			c.checkTag(item)
			sum.bytes += len(item.Value)
		}
	} else {
		for i, child := range n.Content {
			isValue := n.Kind == yaml.MappingNode && i%2 == 1
			sum = sum.plus(c.visit(child, depth+1, isValue && isLinkProperty(n.Content[i-1])))
		}
	}
	if n.Anchor != "" {
		sum.references = references
		c.sizes[n] = sum
	}
	return sum
}

// admit counts a node. It returns false after reporting that it exceeds a limit.
func (c *checker) admit(n *yaml.Node, depth int) bool {
	c.Written++
	switch {
	case depth > entry.MaxDepth:
		c.refuse(n, c.file.exceed(fmt.Sprintf("nested deeper than %d levels", entry.MaxDepth)), "")
	case c.Written > entry.MaxValues:
		c.refuse(n, c.file.exceed("more than 1,000,000 values"), "split it into several manifests")
	default:
		paid := min(len(n.Content), c.file.prepaid)
		c.file.prepaid -= paid
		c.unsafe = !c.sink.Spend(c.file.Pos(n), budget.YAMLValues, len(n.Content)-paid)
	}
	return !c.unsafe
}

func isLinkProperty(key *yaml.Node) bool { return slices.Contains(entry.LinkProperties[:], key.Value) }

// isReferences reports whether a node is a list of texts that look like references.
func isReferences(n *yaml.Node) bool {
	return n.Kind == yaml.SequenceNode && !slices.ContainsFunc(n.Content, func(item *yaml.Node) bool {
		return item.Kind != yaml.ScalarNode || item.Anchor != "" || !strings.Contains(item.Value, "#")
	})
}

// countLinks counts references. They cost less than other values, and a wide graph
// has many.
func (c *checker) countLinks(n *yaml.Node, links int) {
	if c.Links += links; c.Links > entry.MaxLinks {
		c.refuse(n, c.file.exceed(entry.TooManyLinks), entry.ReduceLinks)
	}
}

// checkTag refuses tags, which YAML takes off a value: without the "!" the guard
// "! grep x" would silently become its opposite. Only !!str and !unsafe are allowed.
func (c *checker) checkTag(n *yaml.Node) {
	if isKeptText(n) || c.file.IsAnsible && (n.Kind == yaml.ScalarNode && n.Style&yaml.TaggedStyle != 0 || n.Tag == UnsafeTag) {
		return
	}
	if c.file.HoldsValues && n.Kind == yaml.ScalarNode && n.Tag == VaultTag {
		return
	}
	if n.Style&yaml.TaggedStyle == 0 && !(c.file.Text.hasTags && n.Kind == yaml.ScalarNode) {
		return
	}
	tag := n.Tag
	if n.Style&yaml.TaggedStyle == 0 {
		rest := c.rest(n)
		if n.Anchor != "" {
			rest = strings.TrimLeft(strings.TrimPrefix(rest, "&"+n.Anchor), " ")
		}
		if !strings.HasPrefix(rest, "!") {
			return
		}
		tag = "!"
	}
	if n.Kind != yaml.ScalarNode || tag != "!!str" {
		c.file.Refuse(c.sink, n, fmt.Sprintf("the tag %s means nothing in a manifest", tag), `leave it out, or quote a value that begins with "!"`)
	}
}

// rest returns the part of the line that begins at a node. A line may be the
// whole text, so the search continues from the node before where it can.
func (c *checker) rest(n *yaml.Node) string {
	if n.Line != c.line || n.Column < c.column {
		c.line, c.column, c.offset = n.Line, 1, 0
	}
	line := c.file.Text.Line(n.Line)
	rest := From(line[min(c.offset, len(line)):], 1+n.Column-c.column)
	c.column, c.offset = n.Column, len(line)-len(rest)
	return rest
}

// countAlias counts the values that an alias stands for. An anchor without a size
// is still being visited, so it holds the alias itself.
func (c *checker) countAlias(n *yaml.Node, areLinks bool) size {
	stands, ok := c.sizes[n.Alias]
	if !ok {
		c.refuse(n, fmt.Sprintf("the alias *%s stands inside what it stands for", n.Value), "")
		return size{}
	}
	if areLinks && stands.references > 0 {
		stands = size{values: 1, links: stands.references, bytes: stands.bytes}
	}
	c.aliasedBytes = stands.plus(size{bytes: c.aliasedBytes}).bytes
	c.Aliased = stands.plus(size{values: c.Aliased}).values
	if stands.values > c.most {
		c.largest, c.most = n, stands.values
	}
	c.countLinks(n, stands.links)
	return stands
}

// checkKeys checks that the keys of a map are texts, each given once, and that
// only maps are merged into it.
func (c *checker) checkKeys(n *yaml.Node) {
	const few = 16 // up to here comparing is faster than hashing
	var first map[string]*yaml.Node
	if len(n.Content) > 2*few {
		first = make(map[string]*yaml.Node, len(n.Content)/2)
	}
	for i := 0; i < len(n.Content); i += 2 {
		key := Target(n.Content[i])
		if key.Kind != yaml.ScalarNode {
			c.file.Refuse(c.sink, key, "a key must be a text, not "+Describe(key), `quote a value that begins with "{" or "["`)
			continue
		}
		if key != n.Content[i] && !c.sink.Spend(c.file.Pos(n), budget.CheckedBytes, len(key.Value)) {
			return
		}
		if isMerge(n.Content[i]) {
			c.checkMerged(n.Content[i+1])
		}
		earlier := first[key.Value]
		if first == nil {
			earlier = findKey(n.Content[:i], key.Value)
		} else if earlier == nil {
			first[key.Value] = key
		}
		if earlier != nil {
			c.file.Refuse(c.sink, key, fmt.Sprintf("key %q is already defined at line %d", key.Value, earlier.Line), "")
		}
	}
}

// findKey returns the key of that name in a list of keys and values, or nil.
func findKey(content []*yaml.Node, name string) *yaml.Node {
	for i := 0; i < len(content); i += 2 {
		if k := Target(content[i]); k.Kind == yaml.ScalarNode && k.Value == name {
			return k
		}
	}
	return nil
}

func (c *checker) checkMerged(n *yaml.Node) {
	n = Target(n)
	sources := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		sources = n.Content
	}
	for _, source := range sources {
		if source = Target(source); source.Kind != yaml.MappingNode {
			c.file.Refuse(c.sink, source, "<< merges maps, not "+Describe(source), "")
		}
	}
}
