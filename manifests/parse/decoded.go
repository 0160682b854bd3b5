package parse

import (
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"
)

// This file keeps the trees of small files for all loads of a process, by their text. Each load
// gets a copy, which it may change. Parse spends the same budget for a copy as for a new tree.

// The bounds of what a process keeps. A file beyond them is decoded for each load.
const (
	maxKeptText  = 64 << 10 // bytes of one file
	maxKeptBytes = 4 << 20  // of all texts
	maxKeptNodes = 50_000   // of all trees
)

var kept = struct {
	sync.Mutex
	trees        map[string]keptTree
	bytes, nodes int
}{trees: map[string]keptTree{}}

// keptTree is the only document of a file. Nothing changes it.
type keptTree struct {
	document *yaml.Node
	nodes    int
}

// decodeOnce is decodeDocuments for a text that the process may have decoded before. r reads that text.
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

// keep reports whether there was room for a tree.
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
	anchors map[*yaml.Node]*yaml.Node // the copy of each; an anchor comes before its aliases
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

// findAnchor returns the copy of an anchor. One of an earlier, empty document is not in the tree.
func (c *cloner) findAnchor(n *yaml.Node) *yaml.Node {
	if c.anchors[n] == nil {
		c.anchors[n] = new(*n)
	}
	return c.anchors[n]
}
