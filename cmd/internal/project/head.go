package project

import (
	"bytes"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Head holds the keys of a manifest that count before it is loaded. Loading reports their mistakes.
// The readers of one manifest share its lists, and must not change them.
type Head struct {
	Edition int
	Ansible outside.Ansible

	HasName    bool   // also when the key is wrong: the path is not the name of the state
	Name       string // as it is written
	FormerName string // as it is written

	// PlainName and PlainFormerName are the names if they are the same for every host. They are "" with an expression or a mistake.
	PlainName, PlainFormerName string

	HasHosts       bool     // also when the key is wrong: the manifest is not meant for this machine
	HasBrokenHosts bool     // only from RecoverHead: there is such a key, but a syntax error hides its value
	Hosts          []string // the paths under the key, from the working directory
	Rollout        Rollout

	Types []string // the directories of types, from the manifest's directory

	isBroken bool // the parser has refused the text
}

// lastHead spares the parser: a command asks for the head of its manifest several times.
var lastHead struct {
	sync.Mutex
	path string
	text []byte
	head Head
}

// ReadHead returns the head of a manifest. After a syntax error, that is the head of an empty manifest.
func ReadHead(src manifests.Source) Head {
	if len(src.Bytes) == 0 {
		return Head{Edition: 1}
	}
	lastHead.Lock()
	defer lastHead.Unlock()
	if lastHead.path != src.Path || !bytes.Equal(lastHead.text, src.Bytes) {
		lastHead.head = parseHead(src.Path, src.Bytes)
		lastHead.path = src.Path
		lastHead.text = src.Bytes
	}
	return lastHead.head
}

func parseHead(path string, text []byte) Head {
	sink := entry.NewSink(path)
	f := parse.Parse(path, text, sink)
	if f.Root == nil {
		return Head{Edition: 1, isBroken: sink.Count() > 0}
	}
	if _, isSafe := f.Check(parse.Counts{}, sink); !isSafe {
		return Head{Edition: 1, isBroken: true}
	}
	head := Head{Edition: 1}
	if parse.Lookup(f.Root, "ccm") != nil {
		return head
	}
	if n := parse.Lookup(f.Root, "edition"); n != nil {
		head.Edition, _ = strconv.Atoi(n.Value)
	}
	head.Ansible = outside.ReadAnsible(f.Root)
	if n := parse.Lookup(f.Root, "name"); n != nil {
		head.HasName = true
		head.Name = n.Value
		head.PlainName = readPlainName(n)
	}
	if n := parse.Lookup(f.Root, "renamed_from"); n != nil {
		head.FormerName = n.Value
		head.PlainFormerName = readPlainName(n)
	}
	head.Types = slices.Concat(listPaths(parse.Lookup(f.Root, "types_from")), []string{"types"})
	head.readHosts(f)
	return head
}

// readPlainName returns the name in a node, or "" for an expression or a mistake. The loader decides what a valid name is.
func readPlainName(n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode || parse.IsNull(n) || strings.ContainsAny(n.Value, "${") {
		return ""
	}
	if m := readName(manifests.Source{Bytes: []byte("name: " + strconv.Quote(n.Value))}).Manifest; m != nil {
		return m.Name
	}
	return ""
}

func (h *Head) readHosts(f *parse.File) {
	n := parse.Lookup(f.Root, "hosts")
	h.HasHosts = n != nil
	if n != nil && n.Kind == yaml.MappingNode {
		h.Rollout, n = readRollout(f, n)
	}
	h.Rollout.Secrets = listPaths(parse.Lookup(f.Root, "secrets"))
	for _, path := range listPaths(n) {
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(f.Path), path)
		}
		h.Hosts = append(h.Hosts, path)
	}
}

var hostsKey = model.Pattern(`(^|[\s{,"'\x{FEFF}])hosts["']?\s*:`)

// MayHaveHosts is false if the head of a manifest certainly has no hosts. It spares a large manifest the parser.
func MayHaveHosts(src manifests.Source) bool {
	return bytes.Contains(src.Bytes, []byte("hosts")) && hostsKey().Match(src.Bytes) || isUTF16(src.Bytes)
}

// mayHaveFormerName is MayHaveHosts for the key renamed_from.
func mayHaveFormerName(src manifests.Source) bool {
	return bytes.Contains(src.Bytes, []byte("renamed_from")) || isUTF16(src.Bytes)
}

func isUTF16(text []byte) bool { return bytes.IndexByte(text, 0) >= 0 }

// listPaths returns one path, or those of a list. n may be nil.
func listPaths(n *yaml.Node) (paths []string) {
	if n == nil {
		return nil
	}
	for _, item := range append(slices.Clip(n.Content), n) {
		if item = parse.Target(item); item.Value != "" && !parse.IsNull(item) && n.Kind != yaml.MappingNode {
			paths = append(paths, item.Value)
		}
	}
	return paths
}
