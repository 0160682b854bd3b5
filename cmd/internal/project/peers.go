package project

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Offer returns one fact of this host for sharing with other hosts. A declared fact is taken from readings if present, and
// read from the machine otherwise.
func (l *Loaded) Offer(ctx context.Context, name string, readings map[string]model.Reading) declaredfacts.Offer {
	var v any
	var err error
	fact, isDeclared := l.Shared[name]
	reading, isRead := readings[fact.ID]
	switch {
	case !isDeclared:
		v, err = manifests.ReadBuiltInFact(l.Source.Inputs, name)
	case isRead:
		v, err = fact.Parse(reading)
	case fact.Reader == nil:
		err = errors.New("its declaration needs a value that is missing")
	default:
		reading = fact.Reader.Read(ctx)
		v, err = fact.Parse(reading)
	}
	switch {
	case err != nil:
		return declaredfacts.Offer{Problem: l.Redactor.Redact(err.Error())}
	case v == nil && l.Failure != nil:
		return declaredfacts.Offer{Problem: "the manifest does not load on the host"}
	case v == nil:
		return declaredfacts.Offer{Problem: "the host has no such fact to share"}
	}
	return declaredfacts.Offer{JSON: value.JSON(v), IsDefault: reading.IsMissing, IsDeclared: isDeclared}.RejectSecrets(l.Redactor.Redact)
}

// Inventory returns the manifest's inventory, which is empty for a standalone machine.
func (l *Loaded) Inventory() *manifests.Inventory {
	if l.Source.Inventory == nil || l.Source.Inventory() == nil {
		return &manifests.Inventory{}
	}
	return l.Source.Inventory()
}

// selectSharedFacts sets which facts of this host the loader must prepare: those that `settle gather` requests, or else those
// gathered earlier, for comparison.
func (l *Loaded) selectSharedFacts() {
	l.Source.Shared, l.Source.NeedsShared = l.options.Gathers, l.options.Gathers != nil
	if !l.Source.NeedsShared {
		l.Source.Shared = slices.Sorted(maps.Keys(l.Inventory().Gathered))
	}
}

// checkPeers stores what the load found about shared facts. It returns the validation errors, including those about other
// hosts' facts that matter to this command.
func (l *Loaded) checkPeers(read *manifests.Result) model.Problems {
	l.Peers = read.Peers
	if read.Manifest != nil { // without a manifest, secrets could not be redacted from the facts
		l.Shared = read.Shared
	}
	lacksHosts := l.Peers.FirstUse != model.Pos{} && l.Inventory().FactsFile == ""
	switch m := l.options.Mode; {
	case lacksHosts && NeedsPeers(m):
		return model.Problems{manifests.RefuseWithoutHosts(l.Peers.FirstUse)} // other errors may be a consequence
	case l.Peers.HostVars != model.Pos{} && !l.Inventory().IsListed && NeedsPeers(m) && l.hasHostsKey():
		return model.Problems{RefuseHostVars(l.Peers.HostVars)}
	case len(l.Peers.Problems) > 0 && (m == mode.Validate || m == mode.Render):
		return slices.Concat(read.Problems, l.Peers.Problems).Sort()
	}
	return read.Problems
}

// RefuseHostVars returns the validation error for a template that reads hostvars, in a run without the manifest's inventory.
func RefuseHostVars(at model.Pos) model.Problem {
	p := manifests.RefuseWithoutHosts(at)
	p.Message = "the template reads hostvars of other hosts, but this run does not use the manifest's file of hosts"
	return p
}

// NeedsPeers reports whether a command needs the facts of other hosts for a correct result.
func NeedsPeers(m mode.Mode) bool { return m == mode.Plan || m == mode.Apply || m == mode.Render }
