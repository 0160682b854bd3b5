package project

import (
	"strconv"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// A Need says how much of a manifest has to be right for a command. Apart from the first, each is for a command that works on the state.
type Need int

const (
	// NeedsResources loads the whole manifest.
	NeedsResources Need = iota
	// NeedsResourcesOrName is NeedsResources, and for a manifest with problems NeedsName. See Loaded.Excused.
	NeedsResourcesOrName
	// NeedsName loads only the name. The manifest may have problems and missing includes, but no syntax error.
	NeedsName
	// NeedsPlainName is NeedsName, and accepts a syntax error if the name has no expression. It is for status and check.
	NeedsPlainName
	// NeedsNameLine is NeedsName, and after any other mistake evaluates the line with the name alone. It is for undo.
	NeedsNameLine
)

// IsName reports whether only the name is loaded.
func (n Need) IsName() bool { return n >= NeedsName }

// readName loads the name, for a need that IsName.
func (n Need) readName(src manifests.Source) manifests.Result {
	read := readName(src)
	if read.Manifest != nil || n != NeedsNameLine {
		return read
	}
	switch head := ReadHead(src); {
	case head.isBroken, !head.HasName:
		src.Bytes = keepNameLine(src.Bytes)
	case head.Name != "": // another key may be wrong, such as edition
		src.Bytes = []byte("name: " + strconv.Quote(head.Name))
	}
	if alone := readName(src); alone.Manifest != nil {
		return alone
	}
	return read
}

// fallBackToName accepts a refused manifest by its name, if that meets the need of the command.
func (l *Loaded) fallBackToName(o *LoadOptions) {
	switch {
	case o.Needs == NeedsResourcesOrName && l.Refused.Code == exit.Invalid:
		if m := readName(l.Source).Manifest; m != nil {
			l.Manifest = m
			l.Whole = m
			l.Excused = l.Refused
			l.Refused = nil
		}
	case o.Needs == NeedsPlainName:
		if !o.IsLocal && l.hasHostsKey() { // this machine must not answer in place of the hosts
			return
		}
		if identity := l.findIdentity(); identity != "" {
			l.Manifest = &model.Manifest{Identity: identity}
			l.Refused = nil
		}
	}
}

// HasHosts reports whether the manifest, which may be broken, or the command names a file of hosts.
func (l *Loaded) HasHosts() bool { return l.Inventory().IsListed || l.hasHostsKey() }

func (l *Loaded) hasHostsKey() bool {
	if !MayHaveHosts(l.Source) {
		return false
	}
	head := RecoverHead(l.Source)
	return head.HasHosts || head.HasBrokenHosts
}
