// Package packages holds the vocabulary of package managers: installed packages,
// offered versions, requests and the changes that a request leads to. It is pure.
package packages

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"time"
)

// State says how far a package is installed.
type State int

// The states of a package.
const (
	Missing     State = iota
	ConfigFiles       // removed, its configuration files are still there
	Broken            // unpacked, half-installed or not configured
	Installed
)

// Package is one entry of the package database.
type Package struct {
	Name    string
	Arch    string
	Version string
	State   State
	Detail  string // the reason of Broken, such as "unpacked, not configured"
	Gone    bool   // Broken in a way that only installing it again repairs
	Held    bool   // kept from upgrades
}

// Table is the package database, by name. A name has several entries when it is
// installed for several architectures, or in several versions at once.
type Table map[string][]Package

// Offer is what the package index knows of one name.
type Offer struct {
	Candidate string            // the version that an upgrade would take, "" for none
	Versions  []string          // all versions, newest first
	Provides  []string          // packages that provide a virtual package of this name
	Barred    []string          // versions that a pin keeps from being chosen
	Deferred  bool              // the candidate is in phasing, and an upgrade of this machine does not take it yet
	Arch      map[string]string // the architecture of each version, where the manager has to be told
}

// Target is a package with the exact version to install.
type Target struct {
	Name, Version string
	Arch          string // as in Offer
	Suite         string // the suite that has this version; its dependencies may come from there too
	File          string // absolute path of the file that holds it; "" for a package of the index
}

// Request is one transaction.
type Request struct {
	Install        []Target
	Remove         []string
	Fix            bool // also install what half-installed packages need
	Reinstall      bool // install again a version that is installed
	Purge          bool // configuration files of Remove go too
	Downgrade      bool // a version may become lower
	Held           bool // a held package may change
	Removals       bool // packages that are not named may be removed
	Recommends     *bool
	NewConfigFiles bool // a changed configuration file is replaced by the package's
	LockTimeout    time.Duration
	Environment    []string // KEY=VALUE for the scripts of the packages
}

// Change is the effect of a transaction on one package. Old is "" for a new package,
// New is "" for a removed one.
type Change struct{ Name, Old, New string }

// String returns the change as a line of a diff.
func (c Change) String() string {
	switch {
	case c.Old == "":
		return fmt.Sprintf("+ %s %s", c.Name, c.New)
	case c.New == "":
		return fmt.Sprintf("- %s %s", c.Name, c.Old)
	}
	return fmt.Sprintf("~ %s %s -> %s", c.Name, c.Old, c.New)
}

// CompareNumbers orders two runs of digits by their value, however long they are.
func CompareNumbers(a, b string) int {
	a, b = strings.TrimLeft(a, "0"), strings.TrimLeft(b, "0")
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// IsGroup reports whether a name is that of a group of dnf.
func IsGroup(name string) bool { return strings.HasPrefix(name, "@") }

// IsPattern reports whether a version is a pattern: * stands for any text, ? for one
// character.
func IsPattern(version string) bool { return strings.ContainsAny(version, "*?") }

// Fits reports whether a version fits a pattern.
func Fits(pattern, version string) bool {
	ok, _ := path.Match(pattern, version) // no version holds a slash or a bracket
	return ok
}
