package pkg

import (
	"errors"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

var errNoManager = errors.New("no package manager is installed here that settle knows (apt, dnf)")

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

// removes reports whether the resource takes packages away.
func (r *resource) removes() bool { return r.ensure == "absent" || r.ensure == "purged" }

// findDeclaration returns the declaration of a package, nil without one.
func (m *machine) findDeclaration(name string) *declaration {
	value, _ := m.declared.Load(name)
	d, _ := value.(*declaration)
	return d
}

// isDeclaredRemoval reports whether a change removes a package that the manifest declares absent.
func (m *machine) isDeclaredRemoval(c packages.Change) bool {
	d := m.findDeclaration(c.Name)
	return c.New == "" && d != nil && (d.ensure == "absent" || d.ensure == "purged")
}
