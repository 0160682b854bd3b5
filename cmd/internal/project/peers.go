package project

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/run/declaredfacts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Gather returns some facts of this host, and what its manifest reads of the others. It reads the
// declared facts as they are now, and runs nothing that they require. A host whose manifest was
// refused still gives its built-in facts: a wrong value in the file may be the cause.
func (l *Loaded) Gather(ctx context.Context, names []string) declaredfacts.Gathering {
	for l.Refused == nil && ctx.Err() == nil {
		var ids []string
		for _, fact := range l.Facts.Unread {
			ids = append(ids, fact.ID)
		}
		if !l.Facts.Read(ctx, ids, nil) {
			break
		}
		l.Decode(ctx)
	}
	g := declaredfacts.Gathering{Offers: map[string]declaredfacts.Offer{}, Reads: l.Peers.Reads, Missing: l.Peers.Missing}
	g.IsIncomplete = l.IsIncomplete || len(l.Facts.Unread) > 0
	for _, name := range names {
		g.Offers[name] = l.Offer(ctx, name, l.Facts.Readings)
	}
	return g
}

// Offer returns a fact of this host. It reads a declared fact unless it is among readings.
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
	case v == nil && l.Refused != nil:
		return declaredfacts.Offer{Problem: "the manifest does not load on the host"}
	case v == nil:
		return declaredfacts.Offer{Problem: "the host has no such fact to share"}
	}
	return declaredfacts.Offer{JSON: value.JSON(v), IsDefault: reading.IsMissing, IsDeclared: isDeclared}.Screen(l.Redactor.Redact)
}

// Inventory returns the inventory that the manifest was given, and an empty one for a machine on its own.
func (l *Loaded) Inventory() *manifests.Inventory {
	if l.Source.Inventory == nil || l.Source.Inventory() == nil {
		return &manifests.Inventory{}
	}
	return l.Source.Inventory()
}

// wantShared names the facts of this host that the command is going to offer or to compare.
func (l *Loaded) wantShared() {
	l.Source.Shared, l.Source.NeedsShared = l.options.Gathers, l.options.Gathers != nil
	if !l.Source.NeedsShared {
		l.Source.Shared = slices.Sorted(maps.Keys(l.Inventory().Gathered))
	}
}

// checkPeers returns the problems of a load, with those that its facts of other hosts give this command.
func (l *Loaded) checkPeers(read *manifests.Result) model.Problems {
	l.Peers = read.Peers
	if read.Manifest != nil { // else its secrets are not known
		l.Shared = read.Shared
	}
	lacksHosts := l.Peers.FirstUse != model.Pos{} && l.Inventory().FactsFile == ""
	switch m := l.options.Mode; {
	case lacksHosts && NeedsPeers(m):
		return model.Problems{manifests.RefuseWithoutHosts(l.Peers.FirstUse)} // the others may follow from it
	case len(l.Peers.Problems) > 0 && (m == mode.Validate || m == mode.Render):
		return slices.Concat(read.Problems, l.Peers.Problems).Sort()
	}
	return read.Problems
}

// NeedsPeers reports whether a command would give a wrong result without the facts of other hosts.
func NeedsPeers(m mode.Mode) bool { return m == mode.Plan || m == mode.Apply || m == mode.Render }
