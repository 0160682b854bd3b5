package payload

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// This file applies an entryFilter to the two kinds of secret map entries: those that look up a private file, as in
// `keys: {web1: "{{ lookup('file', 'web1.key') }}", web2: …}`, and those that are encrypted. An entry's path is the
// variable's name, followed by map keys.

// checkEntries returns a problem for each map of which a selected host may read another host's secret without naming it.
func (p *Payload) checkEntries(ctx context.Context) (problems model.Problems) {
	isReported := map[string]bool{}
	for n := range p.selected {
		h, found := &p.selected[n], p.checked[p.selected[n].Name]
		if found == nil || !p.mayRefuseEntries() {
			continue
		}
		for _, r := range p.listRefusals(ctx, h, found) {
			if r != nil && !isReported[r.variable] {
				isReported[r.variable], problems = true, append(problems, r.Problem)
			}
		}
	}
	return problems
}

// listRefusals applies both filters without the host's facts. An element is nil if its filter refuses nothing.
func (p *Payload) listRefusals(ctx context.Context, h *hosts.Host, found *inspection) []*entryRefusal {
	if found.Entries == nil && found.Encrypted == nil {
		return nil
	}
	pack, err := p.site.Pack(ctx, found.Needs, p.site.Name(found.Name))
	if err != nil { // check has reported it
		return nil
	}
	f := p.newEntryFilter(h, nil, found, pack, p.inspector.peers.keys)
	f.isPreview, f.isBlind = true, found.NeedsHost || len(found.Facts) > 0
	_, ofLookups := f.filterLookups(ctx)
	_, ofEncrypted := f.filterEncrypted(ctx, func(v outside.Encrypted) hosts.Filter {
		if v.Use > outside.Unread || v.Use == outside.Unread && f.isBlind {
			return everything
		}
		return nil
	})
	return []*entryRefusal{ofLookups, ofEncrypted}
}

// mayRefuseEntries reports whether the command sends entries to other machines, and needs a valid manifest there.
func (p *Payload) mayRefuseEntries() bool { return !p.IsLocal && !p.IsLenient }

// explainRefusal is for a refusal that only the host's facts or a passphrase have revealed.
func explainRefusal(r *entryRefusal) error {
	return errors.New(r.Pos.String() + ": " + r.Message + "; " + r.Suggestion)
}

func (p *Payload) hasForeignKey(h *hosts.Host, path []string) bool {
	return slices.ContainsFunc(path[1:], func(key string) bool { return p.inventory.IsForeign(h, key) })
}

// listLookups returns the paths of the entries that look up a private file.
func (p *Payload) listLookups(found *inspection) (paths [][]string) {
	for _, e := range found.Entries {
		if slices.ContainsFunc(e.Files, p.isPrivate) {
			paths = append(paths, e.Path)
		}
	}
	return paths
}

var lookupCall = model.Pattern(`\b(lookup|query|q)\s*\(`)

// needsMachineForEntries reports whether withholdEntries needs a load with the host's facts. found may have skipped a
// map because of an unknown fact, so any lookup counts if the pack has encrypted files.
func (p *Payload) needsMachineForEntries(h *hosts.Host, found *inspection, pack *site.Pack) bool {
	if !found.needsMachine() {
		return false
	}
	texts := slices.Concat(found.Texts, found.listJinja(), found.valueTexts)
	if slices.ContainsFunc(texts, lookupCall().Match) && pack.HasEncrypted() {
		return true
	}
	return slices.ContainsFunc(p.listLookups(found), func(path []string) bool { return p.hasForeignKey(h, path) })
}

// isPrivate reports whether only the hosts that need a looked-up file get the file, or its decrypted text.
func (p *Payload) isPrivate(file string) bool {
	file, _ = site.Local(file) // always local: a lookup reads only the project
	if _, fate := p.site.Find(file); fate != site.Sent {
		return true
	}
	return strings.HasSuffix(file, outside.EncryptedExtension) || outside.IsVault(p.inspector.src.Peek(file))
}

// packOwnEntries returns the results of withholdEntries, and the pack for that load.
func (p *Payload) packOwnEntries(
	ctx context.Context, h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack,
) (*hosts.Host, *inspection, *site.Pack, error) {
	narrow, found, err := p.withholdEntries(ctx, h, machine, found, pack)
	if err == nil {
		pack, err = p.pack(ctx, h, found, p.site.Name(p.checked[h.Name].Name))
	}
	return narrow, found, pack, err
}

// withholdEntries returns a copy of h with WithheldEntries, and the load for that copy. If h gets all looked-up files, it
// returns h and found.
func (p *Payload) withholdEntries(
	ctx context.Context, h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack,
) (*hosts.Host, *inspection, error) {
	if found.Entries == nil {
		return h, found, nil
	}
	defer p.Terminal()() // serializes loads, and allows a password prompt
	withheld, refusal := p.newEntryFilter(h, machine, found, pack, p.keys).filterLookups(ctx)
	if refusal != nil {
		return nil, nil, explainRefusal(refusal)
	}
	if withheld == nil {
		return h, found, nil
	}
	narrow := *h
	narrow.WithheldEntries = withheld
	found, err := p.inspector.inspectOnce(ctx, &narrow, machine, p.keys.Decrypt)
	return &narrow, found, err
}

// filterLookups returns the host's WithheldEntries.
func (f *entryFilter) filterLookups(ctx context.Context) ([]string, *entryRefusal) {
	return f.choose(f.payload.listLookups(f.found), func(withheld []string) []*inspection {
		narrow := *f.host
		narrow.WithheldEntries = withheld
		return f.payload.predictLoads(ctx, &narrow, f.machine, f.keys.Decrypt)
	})
}

// filterEncrypted returns the predicate for newShare, or nil if the host gets all entries of the variables that filterOf
// accepts.
func (f *entryFilter) filterEncrypted(
	ctx context.Context, filterOf func(outside.Encrypted) hosts.Filter,
) (isWithheld func(path []string) bool, refusal *entryRefusal) {
	var paths [][]string
	isListed := map[string]bool{}
	for _, v := range f.found.Encrypted {
		switch {
		case filterOf(v) == nil:
		case v.IsInline:
			paths = append(paths, pathOf(v))
		case !isListed[v.Name]:
			isListed[v.Name], paths = true, append(paths, f.found.listLeaves(v.Name)...)
		}
	}
	load := func(isWithheld func(path []string) bool) []*inspection {
		return f.payload.predictLoads(ctx, f.host, f.machine, newShare(f.found, f.keys, filterOf, isWithheld).decrypt)
	}
	withheld, refusal := f.choose(paths, func(withheld []string) []*inspection { return load(matchPaths(withheld)) })
	if withheld == nil || f.isPreview {
		return nil, refusal
	}
	// Withhold the field names too, unless the host may test them, as in `keys[name].public is defined`.
	isWithheld = f.matchWithheld(paths, withheld)
	if f.isBlind || !slices.EqualFunc(load(withholdsNone), load(isWithheld), haveSameResult) {
		isWithheld = matchPaths(withheld)
	}
	return isWithheld, nil
}

// matchPaths returns a predicate for the paths with the given ids.
func matchPaths(ids []string) func(path []string) bool {
	isListed := map[string]bool{}
	for _, id := range ids {
		isListed[id] = true
	}
	return func(path []string) bool { return isListed[outside.JoinPath(path)] }
}

// matchWithheld returns a predicate for the paths with a foreign key below which all entries are withheld. So the host
// does not get the field names of such an entry either.
func (f *entryFilter) matchWithheld(all [][]string, withheld []string) func(path []string) bool {
	isWithheld, leadsToSent := matchPaths(withheld), map[string]bool{}
	for _, path := range all {
		if !isWithheld(path) {
			for n := range path {
				leadsToSent[outside.JoinPath(path[:n+1])] = true
			}
		}
	}
	return func(path []string) bool {
		return !leadsToSent[outside.JoinPath(path)] && f.payload.hasForeignKey(f.host, path)
	}
}

// pathOf returns the path of an inline !vault value.
func pathOf(v outside.Encrypted) []string { return slices.Concat([]string{v.Name}, v.Keys) }

// listLeaves returns the paths of the values inside a variable's maps in the decrypted variable files.
func (f *inspection) listLeaves(name string) [][]string {
	f.listing.Do(func() {
		f.leaves = map[string][][]string{}
		var last []byte
		for _, v := range f.Encrypted {
			if v.IsInline || v.Name == outside.WholeFile || slices.Equal(v.Data, last) {
				continue
			}
			last = v.Data
			for _, path := range hosts.ListLeaves(f.opened[site.Digest(v.Data)].text) {
				f.leaves[path[0]] = append(f.leaves[path[0]], path)
			}
		}
	})
	return f.leaves[name]
}

// predictLoads returns the load that h will make, followed by a second load if the run changes the hostname. It returns
// nil after an error. machine is as in inspector.inspect.
func (p *Payload) predictLoads(
	ctx context.Context, h *hosts.Host, machine *wire.Machine, decrypt func([]byte) ([]byte, error),
) (loads []*inspection) {
	for range 2 {
		found, err := p.inspector.inspectOnce(ctx, h, machine, decrypt)
		if err != nil {
			return nil
		}
		if loads = append(loads, found); found.findNewName() == "" {
			return loads
		}
		machine = new(*machine) // not nil, because the load has read the hostname
		machine.NewName = found.findNewName()
	}
	return loads
}
