// Package pkg is the resource type for packages of the machine's package manager.
// (The folder is called package, which is a word of the language.) It decides
// which packages have to change; the managers (apt, dnf) are handed in as functions.
package pkg

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// Manager is a package manager as functions. See package apt for their contracts.
type Manager struct {
	Name        string
	Own         string // its own package, whose architecture is that of the machine
	HoldWith    string // the command that holds a package, for messages
	UnholdWith  string // the command that ends a hold
	Conffiles   bool   // it tracks configuration files: purged and conffiles: new are possible
	SplitName   func(name string) (base, arch string)
	Compare     func(a, b string) int
	Matches     func(version, wanted string) bool // whether a version is the wanted one, or fits it as a pattern
	Warnings    func(output string) []string      // about a transaction that succeeded
	Stamp       func() string
	Table       func(context.Context) (packages.Table, error)
	Offers      func(context.Context, []string) (map[string]packages.Offer, error)
	Simulate    func(context.Context, packages.Request) ([]packages.Change, error)
	Apply       func(context.Context, packages.Request, model.Stage) (model.Exit, error)
	Interrupted func() bool
	Repair      func(context.Context, packages.Request, model.Stage) (model.Exit, error)
	Update      func(context.Context, packages.Request, model.Stage) (model.Exit, error)
	IndexTime   func() time.Time
	IndexStamp  func() string // changes whenever Offers may answer otherwise
	Hold        func(ctx context.Context, hold bool, names []string, stage model.Stage) (model.Exit, error)
	LockHolder  func() (string, error)
	IsLocked    func(error) bool // whether an error of Apply says that another manager runs
}

// Options are what the type needs from the program around it.
type Options struct {
	Managers map[string]Manager // by the name that provider has for it
	Detect   func() string      // the manager of this machine, "" without one
	Root     bool               // settle runs as root
	Now      func() time.Time
}

// Type returns the package type.
func Type(opts Options) model.Type {
	m := &machine{Options: opts, turn: make(chan struct{}, 1), databases: map[string]*database{}}
	for name, manager := range opts.Managers {
		m.databases[name] = &database{manager: manager}
	}
	m.detect = sync.OnceValue(func() string {
		if opts.Detect == nil {
			return ""
		}
		return opts.Detect()
	})
	return model.Type{
		Name:       "package",
		Meaning:    "packages of the machine: installed, at a version, absent or purged",
		More:       more,
		Example:    example,
		Properties: properties,
		Decode:     m.decode,
	}
}

// machine is what all packages of a run share.
type machine struct {
	Options
	detect    func() string
	declared  sync.Map             // package name → *declaration, to find contradictions
	resources []*resource          // those that are not off
	doneBy    sync.Map             // *resource → model.Ref of the resource whose transaction has changed its packages
	turn      chan struct{}        // held by the resource that changes packages: they take turns
	databases map[string]*database // by the name of the manager
}

// declaration is the declared state of one package.
type declaration struct {
	ref    model.Ref
	pos    model.Pos
	ensure string // as written: a word or a version
	hold   *bool
}

// contradiction returns the property that makes two declarations exclude each other, "" for
// none.
func (d *declaration) contradiction(o *declaration) string {
	switch {
	case d.ensure != o.ensure:
		return "ensure"
	case d.hold != nil && o.hold != nil && *d.hold != *o.hold:
		return "hold"
	}
	return ""
}

// accepts reports whether a package may have the version, "" for none.
func (d *declaration) accepts(m Manager, version string) bool {
	switch d.ensure {
	case "absent", "purged":
		return version == ""
	case "present", "latest":
		return version != ""
	}
	return version != "" && m.Matches(version, d.ensure)
}

// target is one package as declared.
type target struct {
	name    string // as the manager takes it, with the architecture where it is written
	version string // wanted, may be a pattern; "" for any
}

// resource is one package resource as declared.
type resource struct {
	machine     *machine
	ref         model.Ref
	targets     []target
	ensure      string // present, latest, absent or purged
	downgrade   bool
	removals    bool
	recommends  *bool
	hold        *bool
	newConfig   bool
	update      string        // auto, never or "" for a maximal age
	maxAge      time.Duration // of the index
	lockTimeout time.Duration
	provider    string
	timeout     time.Duration
}

// About says that Run waits for every package manager that runs, and that an interrupted one
// finishes its package. The journal records it also without edges: see listOverlapping.
func (r *resource) About() model.About {
	return model.About{Waits: true, Journaled: true, MinGrace: packages.MinGrace}
}

// listChoices returns the names of all packages whose version the run is going to choose.
// apt-cache takes half a second for one name, and as long for a hundred.
func (m *machine) listChoices(manager Manager, table packages.Table) []string {
	var names []string
	m.declared.Range(func(name, value any) bool {
		d := value.(*declaration)
		isMissing := !d.accepts(manager, "") && best(manager, find(manager, table, name.(string)), "").State < packages.Broken
		if d.ensure == "latest" || isMissing {
			names = append(names, name.(string))
		}
		return true
	})
	return names
}

// database returns the database of the package manager that handles the resource.
func (r *resource) database() (*database, error) {
	name := r.provider
	if name == "" {
		name = r.machine.detect()
	}
	d, ok := r.machine.databases[name]
	switch {
	case !ok:
		return nil, errNoManager
	case r.ensure == "purged" && !d.manager.Conffiles:
		return nil, errors.New("rpm knows no purge: write ensure: absent")
	case r.newConfig && !d.manager.Conffiles:
		return nil, errors.New("rpm itself decides about changed configuration files: leave conffiles out")
	}
	return d, nil
}
