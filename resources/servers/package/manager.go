package pkg

import (
	"context"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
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

	// Groups returns the installed groups as packages with the name @ID. It is nil without groups.
	Groups func(context.Context) (packages.Table, error)
	// Enable returns the manager with disabled repositories enabled. It is nil when it cannot do that.
	Enable func(ids []string) Manager

	Index
	Files
	Marks
}

// Index holds the optional facts about the index of a package manager.
type Index struct {
	Sources        []string                     // the files and directories that name repositories
	Pins           []string                     // those that decide among the versions
	ChangedSources func() []packages.Source     // those that the index lacks
	Skipped        func(output string) []string // what an update has left out, although it succeeded
	Suites         bool                         // it takes NAME/SUITE
	QueriesLock    bool                         // its queries start the manager itself, which is slow and waits for locks
}

// Files holds the optional functions for files of packages, and for their architectures.
type Files struct {
	Suffix   string // of a file that holds a package
	Inspect  func(ctx context.Context, path string) (packages.Package, error)
	JoinName func(base, arch string) string // needed with Inspect and Multilib
	Multilib bool                           // in a removal, a name without an architecture means every one
	// AddsSource reports whether the files or the scripts of a package file may add a repository.
	AddsSource func(ctx context.Context, path string) bool
	Contents
}

// Marks holds the optional facts about holds, and about packages that are marked as dependencies.
type Marks struct {
	HoldKeepsOut  bool // a hold on a missing package forbids its installation
	Automatic     func(context.Context) (packages.Table, error)
	MarksStamp    func() string // changes whenever Automatic may answer otherwise
	MarkManual    func(ctx context.Context, names []string, stage model.Stage) (model.Exit, error)
	MarkAutomatic func(ctx context.Context, names []string, stage model.Stage) (model.Exit, error)
}

// Options are what the type needs from the program around it.
type Options struct {
	Managers map[string]Manager // by the name that provider has for it
	Detect   func() string      // the manager of this machine, "" without one
	Root     bool               // settle runs as root
	Download download.Functions // for source

	// Declares reports whether the manifest writes a file that names repositories. Without it, every file counts.
	Declares func(path string) bool
	// Pin is told each declared package with the version or pattern that an upgrade of the system
	// has to keep: "*" for any, and "" for a package that has to stay as it is. It may be nil.
	Pin func(name, version string)

	Caches *kit.Caches // may be nil
}
