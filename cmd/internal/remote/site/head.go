package site

import (
	"path/filepath"
	"slices"
	"strconv"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
)

// Head holds the keys of a manifest that count before it is loaded. Loading reports their mistakes.
type Head struct {
	Edition    int
	Ansible    outside.Ansible
	Name       string   // as it is written
	FormerName string   // as it is written
	HasHosts   bool     // also when the key is wrong: the manifest is not meant for this machine
	Hosts      []string // the paths under the key, from the working directory
	Rollout    Rollout
	Types      []string // the directories of types, from the manifest's directory
}

// ReadHead reads the head of a manifest.
func ReadHead(src manifests.Source) Head {
	head := Head{Edition: 1}
	sink := entry.NewSink(src.Path)
	f := parse.Parse(src.Path, src.Bytes, sink)
	if f.Root == nil {
		return head
	}
	if _, isSafe := f.Check(parse.Counts{}, sink); !isSafe || parse.Lookup(f.Root, "ccm") != nil {
		return head
	}
	if n := parse.Lookup(f.Root, "edition"); n != nil {
		head.Edition, _ = strconv.Atoi(n.Value)
	}
	head.Ansible = outside.ReadAnsible(f.Root)
	if n := parse.Lookup(f.Root, "name"); n != nil {
		head.Name = n.Value
	}
	if n := parse.Lookup(f.Root, "renamed_from"); n != nil {
		head.FormerName = n.Value
	}
	n := parse.Lookup(f.Root, "hosts")
	head.HasHosts, head.Types = n != nil, append(listPaths(parse.Lookup(f.Root, "types_from")), "types")
	if n != nil && parse.Target(n).Kind == yaml.MappingNode {
		head.Rollout, n = readRollout(f, parse.Target(n))
	}
	head.Rollout.Secrets = listPaths(parse.Lookup(f.Root, "secrets"))
	for _, path := range listPaths(n) {
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(src.Path), path)
		}
		head.Hosts = append(head.Hosts, path)
	}
	return head
}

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
