// Package pkg is the resource type for packages of the machine's package manager.
// (The folder is called package, which is a word of the language.) It decides
// which packages have to change; the managers (apt, dnf) are handed in as functions.
package pkg

import (
	"sync"

	"github.com/settle-cm/settle/model"
)

// Type returns the package type.
func Type(opts Options) model.Type {
	m := newMachine(opts)
	return model.Type{
		Name:       "package",
		Meaning:    "packages of the machine: installed, at a version, absent or purged",
		More:       more,
		Example:    example,
		Properties: properties,
		Decode:     m.decode,
		Remove:     m.remove,
		Usage:      model.Usage{Holders: m.findHolders},
	}
}

func newMachine(opts Options) *machine {
	m := &machine{Options: opts, turn: make(chan struct{}, 1), databases: map[string]*database{}}
	for name, manager := range opts.Managers {
		m.databases[name] = &database{manager: manager, common: &common{}}
	}
	m.detect = detectOnce(opts.Detect)
	opts.Caches.Add(m.forget)
	return m
}

// detectOnce caches the result of detect, which may be nil.
func detectOnce(detect func() string) func() string {
	if detect == nil {
		return func() string { return "" }
	}
	return sync.OnceValue(detect)
}
