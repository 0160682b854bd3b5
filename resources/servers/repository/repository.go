// Package repository implements the `repository` resource type for apt and dnf. Each repository gets a source file, its own
// keyring and, for apt's `priority`, a pin file. Package resources registers Type. Start at Check and Run in change.go.
package repository

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/facts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Options has the functions that query the host.
type Options struct {
	Detect func() string // returns the package manager: "apt", "dnf" or ""
	// CheckSource returns an error if apt would reject its sources when the file at path contains text.
	CheckSource func(ctx context.Context, path, text string) error
}

// machine is the state shared by all repository resources in a run.
type machine struct {
	*kit.Env
	Options
	declared []*repository // complete once the manifest is loaded
}

// Type returns the repository type.
func Type(env *kit.Env, opts Options) model.Type {
	m := &machine{Env: env, Options: opts}
	m.Detect = sync.OnceValue(opts.Detect)
	env.Caches.Add(func() { m.Detect = sync.OnceValue(opts.Detect) })
	return model.Type{
		Name:       "repository",
		Meaning:    "a package repository of apt or dnf, with its signing key",
		More:       more,
		Example:    example,
		Properties: properties,
		Decode:     m.decode,
		Remove:     m.remove,
	}
}

// repository is a declared repository resource.
type repository struct {
	*machine
	entry
	provider  string // "" means autodetect
	absent    bool
	isPPA     bool
	sensitive bool
	backsUp   bool // back up files before removing them
	key       *key // if nil, the system's trusted keys apply
	timeout   time.Duration
}

// About returns the properties that are known without reading the host.
func (r *repository) About() model.About {
	about := model.About{Independent: true}
	if r.key != nil {
		about.Files.Inputs, about.Files.Sources = r.key.listPaths(), r.key.listPaths()
	}
	return about
}

// manager returns the name of the package manager that the repository is for.
func (r *repository) manager() (string, error) {
	name := r.provider
	if name == "" {
		name = r.Detect()
	}
	switch property := r.findAptProperty(); {
	case name == "":
		return "", errors.New("neither apt nor dnf is installed")
	case name == dnf && r.isPPA:
		return "", errors.New("dnf has no PPAs: write the address of an rpm repository")
	case name == dnf && property != "":
		return "", fmt.Errorf("dnf has no %s: leave it out", property)
	case name == apt && r.url == "" && !r.absent:
		return "", errors.New("apt has no metalink and no mirrorlist: set url")
	}
	return name, nil
}

// resolve returns the apt entry, with `suites` defaulting to the host's codename.
func (r *repository) resolve() (entry, error) {
	e := r.entry
	if len(e.suites) == 0 {
		e.suites = []string{facts.Codename()}
	}
	if e.suites[0] == "" {
		return e, errors.New("/etc/os-release names no codename: set suites")
	}
	return e, nil
}
