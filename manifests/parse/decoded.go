package parse

import (
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"
)

// This file caches the YAML trees of small files for the whole process, keyed by content. Each load gets a copy that it may
// modify. Parse charges the same budget for a cache hit as for a miss.

// Limits of the cache. A file that does not fit is parsed again on each load.
const (
	maxKeptText  = 64 << 10 // bytes per file
	maxKeptBytes = 4 << 20  // bytes in total
	maxKeptNodes = 50_000   // YAML nodes in total
)

var kept = struct {
	sync.Mutex
	trees        map[string]keptTree
	bytes, nodes int
}{trees: map[string]keptTree{}}

// keptTree is the cached, immutable tree of a file with a single YAML document.
type keptTree struct {
	document *yaml.Node
	nodes    int
}

// decodeOnce is decodeDocuments with a cache. r must read text.
func decodeOnce(text string, r *strings.Reader) ([]*yaml.Node, error) {
	if len(text) > maxKeptText {
		return decodeDocuments(r)
	}
	kept.Lock()
	tree, isKept := kept.trees[text]
	kept.Unlock()
	if isKept {
		return []*yaml.Node{tree.clone()}, nil
	}
	documents, err := decodeDocuments(r)
	if err != nil || len(documents) != 1 {
		return documents, err
	}
	tree = keptTree{documents[0], countNodes(documents[0])}
	if !keep(text, tree) {
		return documents, nil
	}
	return []*yaml.Node{tree.clone()}, nil
}

// keep adds a tree to the cache, and returns false if it does not fit.
func keep(text string, tree keptTree) bool {
	kept.Lock()
	defer kept.Unlock()
	if kept.bytes+len(text) > maxKeptBytes || kept.nodes+tree.nodes > maxKeptNodes {
		return false
	}
	kept.trees[text] = tree
	kept.bytes += len(text)
	kept.nodes += tree.nodes
	return true
}

func countNodes(n *yaml.Node) int {
	count := 1
	for _, child := range n.Content {
		count += countNodes(child)
	}
	return count
}

func (t keptTree) clone() *yaml.Node {
	c := cloner{free: make([]yaml.Node, t.nodes), anchors: map[*yaml.Node]*yaml.Node{}}
	return c.clone(t.document)
}

type cloner struct {
	free    []yaml.Node
	anchors map[*yaml.Node]*yaml.Node // original to copy; an anchor precedes its aliases
}

func (c *cloner) clone(n *yaml.Node) *yaml.Node {
	made := &c.free[0]
	c.free = c.free[1:]
	*made = *n
	if n.Anchor != "" {
		c.anchors[n] = made
	}
	if n.Alias != nil {
		made.Alias = c.findAnchor(n.Alias)
	}
	made.Content = slices.Clone(n.Content)
	for i, child := range n.Content {
		made.Content[i] = c.clone(child)
	}
	return made
}

// findAnchor returns the copy of an anchor node. It copies the node on demand if the anchor is in an earlier, empty
// document, which is not part of the tree.
func (c *cloner) findAnchor(n *yaml.Node) *yaml.Node {
	if c.anchors[n] == nil {
		c.anchors[n] = new(*n)
	}
	return c.anchors[n]
}
