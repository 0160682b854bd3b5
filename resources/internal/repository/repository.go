// Package repository is the resource type for a package repository of apt or dnf: one file
// that names it, and one keyring that serves it alone.
package repository

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Options are what the type needs to know of the machine.
type Options struct {
	Detect   func() string // the package manager: apt, dnf, or "" without one
	Codename func() string // of the release, "" without one
	// CheckSource returns an error when apt could not read its sources with this text in the
	// file at a path.
	CheckSource func(ctx context.Context, path, text string) error
}

// machine is what all repositories of a run share.
type machine struct {
	*kit.Env
	Options
	declared []*repository // complete when the manifest is loaded
}

// Type returns the repository type.
func Type(env *kit.Env, opts Options) model.Type {
	opts.Detect = sync.OnceValue(opts.Detect)
	m := &machine{Env: env, Options: opts}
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

// repository is one resource as declared.
type repository struct {
	*machine
	entry
	provider  string // "" is detected
	absent    bool
	isPPA     bool
	sensitive bool
	backsUp   bool // removed files go to the backup of the run
	key       *key // nil: the keys that the system trusts
	timeout   time.Duration
	labelling disk.Labelling
}

// About returns the facts that are known without reading the machine.
func (r *repository) About() model.About {
	about := model.About{Independent: true}
	if r.key != nil {
		about.Inputs, about.Sources = r.key.listPaths(), r.key.listPaths()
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

// resolve returns the entry for apt, with the suite of this machine as the default.
func (r *repository) resolve() (entry, error) {
	e := r.entry
	if len(e.suites) == 0 {
		e.suites = []string{r.Codename()}
	}
	if e.suites[0] == "" {
		return e, errors.New("/etc/os-release names no codename: set suites")
	}
	return e, nil
}
