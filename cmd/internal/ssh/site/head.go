package site

import (
	"path/filepath"
	"strconv"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
)

// Head holds the keys of a manifest that count before it is loaded. Loading reports their mistakes.
type Head struct {
	Edition  int
	HasHosts bool     // also when the key is wrong: the manifest is not meant for this machine
	Hosts    []string // the paths under the key, from the working directory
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
	n := parse.Lookup(f.Root, "hosts")
	if head.HasHosts = n != nil; n == nil {
		return head
	}
	for _, item := range append(n.Content[:len(n.Content):len(n.Content)], n) {
		switch path := parse.Target(item).Value; {
		case path == "":
		case filepath.IsAbs(path):
			head.Hosts = append(head.Hosts, path)
		default:
			head.Hosts = append(head.Hosts, filepath.Join(filepath.Dir(src.Path), path))
		}
	}
	return head
}
