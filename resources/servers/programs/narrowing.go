package programs

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// The sources of a firewall rule are part of its identity, so an edit that narrows them adds one rule and removes another.
// This file links the two rules, so that `settle undo` keeps both changes or neither.

// anySource is the source of a rule that admits every address.
const anySource = "any"

// isAllowingRule reports whether r is a firewall rule that admits connections.
func (r *resource) isAllowingRule() bool { return r.Access.Source != "" && r.givesAccess(r.Values) }

// findNarrowing returns the declared rules that replace the rule that r removes, or nil. former is the rule before its
// removal.
func (r *resource) findNarrowing(former *resource) *model.Narrowing {
	if !r.Absent || !former.isAllowingRule() {
		return nil
	}
	var found model.Narrowing
	for _, other := range r.allowing {
		if r.differsOnlyInSource(other) && isNarrower(other.listSources(), r.listSources()) {
			found.To = append(found.To, other.object)
			found.IsEdit = found.IsEdit || other.id == r.keys.formerID
		}
	}
	if found.To == nil {
		return nil
	}
	return &found
}

func (r *resource) differsOnlyInSource(other *resource) bool {
	return !slices.ContainsFunc(r.Identity, func(property string) bool {
		return property != r.Access.Source && r.textOf(property) != other.textOf(property)
	})
}

func (r *resource) listSources() (sources []string) {
	v, _ := r.Values.At(r.Access.Source)
	if v == nil {
		return []string{anySource}
	}
	value.EachScalar(v, func(scalar any) { sources = append(sources, toText(scalar)) })
	return sources
}

// isNarrower reports whether the sources in next admit only a part of what those in previous admit.
func isNarrower(next, previous []string) bool {
	return coversAll(previous, next) && !coversAll(next, previous)
}

func coversAll(wide, narrow []string) bool {
	for _, source := range narrow {
		if !slices.ContainsFunc(wide, func(w string) bool { return covers(w, source) }) {
			return false
		}
	}
	return true
}

// covers reports whether the source wide includes the source narrow. A source is "any", an address or a network, and may end
// in a source port, as in "any port 53".
func covers(wide, narrow string) bool {
	wide, widePorts, _ := strings.Cut(wide, " port ")
	narrow, narrowPorts, _ := strings.Cut(narrow, " port ")
	switch {
	case widePorts != "" && widePorts != narrowPorts:
		return false
	case wide == anySource, wide == narrow:
		return true
	}
	outer, inner := parseNetwork(wide), parseNetwork(narrow)
	return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}

// parseNetwork parses a network or a single address. For other text it returns the zero Prefix, which contains nothing.
func parseNetwork(text string) netip.Prefix {
	if address, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(address, address.BitLen())
	}
	network, _ := netip.ParsePrefix(text)
	return network
}
