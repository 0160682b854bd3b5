package pkg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const defaultLockTimeout = 5 * time.Minute

var errNotRoot = model.NotPermitted(errors.New("changing packages needs root"))

var errNoManager = errors.New("no package manager is installed here that settle knows (apt, dnf)")

// machine is what all packages of a run share.
type machine struct {
	Options
	detect      func() string
	declared    sync.Map    // package name → *declaration, to find contradictions
	resources   []*resource // those that are not off
	doneBy      sync.Map    // model.Ref → served
	checked     sync.Map    // model.Ref → checked
	leaving     sync.Map    // name of a leftover that has a step in this run → whether its Check has found it due
	markedAhead sync.Map    // model.Ref → names of its packages that a peer has marked as manually installed
	batches     batches
	turn        chan struct{}        // held by the resource that changes packages: they take turns
	databases   map[string]*database // by the name of the manager
}

// checked is what the Check of a resource leaves for its Run.
type checked struct {
	peers     func() []*model.Resource
	announced *model.SharedWork
}

// takeTurn waits until no other package of the run uses a package manager, which does one thing
// at a time.
func (m *machine) takeTurn(ctx context.Context) (release func(), err error) {
	select {
	case m.turn <- struct{}{}:
		return func() { <-m.turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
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
	suite   string // of NAME/SUITE
	taken   string // the version that has satisfied the suite before, "" when none is known
	isFile  bool   // it comes from the source of its resource
	file    string // that source on this machine, "" before its download
}

// key returns the name under which the index is asked.
func (t target) key() string {
	if t.suite == "" {
		return t.name
	}
	return t.name + "/" + t.suite
}

// awaitsSuite reports whether the target names a suite from which an installed package is not
// known to come.
func (t target) awaitsSuite(m Manager, installed packages.Package) bool {
	return t.suite != "" && (t.taken == "" || installed.State < packages.Broken || m.Compare(installed.Version, t.taken) < 0)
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
	update      updatePolicy
	source      *source
	environment []string // KEY=VALUE
	claimed     string   // the name under which a source is declared
	isLeftover  bool
	lockTimeout time.Duration
	provider    string
	timeout     time.Duration

	repositories []string // ids to enable, sorted
}

// About says that Run waits for every package manager that runs, and that an interrupted one
// finishes its package. The journal records it also without edges: see listOverlapping.
func (r *resource) About() model.About {
	about := model.About{Journaled: true, Process: model.ProcessTraits{Waits: true, MinGrace: packages.MinGrace}}
	// A timeout is meant for the resource's own packages.
	about.Joins = r.timeout == 0 && !r.needsBinding() && !r.isLeftover && !r.hasGroup()
	if path := r.sourcePath(); path != "" {
		about.Files.Inputs, about.Files.Sources = []string{path}, []string{path}
	}
	return about
}

// sourcePath returns the source when it is a file of this machine, else "".
func (r *resource) sourcePath() string {
	if r.source == nil {
		return ""
	}
	return r.source.path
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
	case r.source != nil && d.manager.Inspect == nil:
		return nil, fmt.Errorf("%s installs no files: leave source out", name)
	case r.source == nil && r.needsBinding() && !d.manager.Suites:
		return nil, fmt.Errorf("%s has no suites: write the name alone", name)
	case r.hasGroup() && d.manager.Groups == nil:
		return nil, fmt.Errorf("%s has no groups: name packages", name)
	case len(r.repositories) > 0 && d.manager.Enable == nil:
		return nil, fmt.Errorf("%s cannot enable a repository for one resource: write the package as NAME/SUITE", name)
	case r.removes():
		return d, nil
	}
	return d.enable(r.repositories), nil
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
	_, isLeaving := m.leaving.Load(c.Name)
	return c.New == "" && (isLeaving || d != nil && (d.ensure == "absent" || d.ensure == "purged"))
}

// needsBinding reports whether the resource has a source or names a suite.
func (r *resource) needsBinding() bool {
	return r.source != nil || slices.ContainsFunc(r.targets, func(t target) bool { return t.suite != "" })
}

// targetNames returns the declared names, without versions.
func (r *resource) targetNames() []string {
	names := make([]string, len(r.targets))
	for i, t := range r.targets {
		names[i] = t.name
	}
	return names
}
