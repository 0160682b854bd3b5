package project

import (
	"strconv"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests"
)

// A Need is how much of a manifest must be valid for a command. Commands that only use the state need just the manifest's
// name.
type Need int

const (
	// NeedsResources loads the whole manifest.
	NeedsResources Need = iota
	// NeedsResourcesOrName loads the whole manifest, and falls back to its name after validation errors. See
	// Loaded.ToleratedError.
	NeedsResourcesOrName
	// NeedsName loads only the name. It tolerates validation errors and missing includes, but not syntax errors.
	NeedsName
	// NeedsPlainName is like NeedsName, but tolerates syntax errors if the name is a literal. `settle status` and `settle
	// check` use it.
	NeedsPlainName
	// NeedsNameLine is like NeedsName, but after any error evaluates the `name` line on its own. `settle undo` uses it.
	NeedsNameLine
)

// IsName reports whether only the manifest's name is loaded.
func (n Need) IsName() bool { return n >= NeedsName }

// readName loads only the manifest's name. n.IsName must be true.
func (n Need) readName(src manifests.Source) manifests.Result {
	read := readName(src)
	if read.Manifest != nil {
		return read
	}
	switch head := ReadHead(src); {
	case n != NeedsNameLine && !head.hasPlainIdentity(), mayHaveNameFromDotenv(src.Bytes, &head):
		return read
	case head.isBroken, !head.HasName:
		src.Bytes = keepNameLine(src.Bytes)
	case head.Name != "": // the loader may refuse the whole file for another key
		src.Bytes = []byte("name: " + strconv.Quote(head.Name))
	}
	if alone := readName(src); alone.Manifest != nil {
		return alone
	}
	return read
}

// fallBackToName accepts a manifest that failed to load if its name is known, and the command needs nothing more.
func (l *Loaded) fallBackToName(o *LoadOptions) {
	switch {
	case o.Needs == NeedsResourcesOrName && l.Failure.Code == exit.Invalid:
		if m := NeedsName.readName(l.Source).Manifest; m != nil {
			l.Whole = m
			l.ToleratedError = l.Failure
			l.Failure = nil
		}
	case o.Needs == NeedsPlainName:
		if !o.IsLocal && l.hasHostsKey() { // do not report this machine's state instead of the hosts'
			return
		}
		if identity := l.findIdentity(); identity != "" {
			l.FallbackIdentity = identity
			l.Failure = nil
		}
	}
}

// HasHosts reports whether the command line or the manifest names an inventory. It works for a broken manifest too.
func (l *Loaded) HasHosts() bool { return l.Inventory().IsListed || l.hasHostsKey() }

func (l *Loaded) hasHostsKey() bool {
	if !MayHaveHosts(l.Source) {
		return false
	}
	head := RecoverHead(l.Source)
	return head.HasHosts || head.HasBrokenHosts
}
