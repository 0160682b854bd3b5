package payload

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// This file keeps a host from getting the private files that a map looks up for other hosts, as in
// `keys: {web1: "{{ lookup('file', 'web1.key') }}", web2: …}`. findShare applies the same rule to encrypted maps.

// listForeignEntries returns the map entries that look up a private file under a key that names another host or group.
// Entries form one set if their paths differ only in such keys. A host may then read the public keys of all its peers,
// and still get none of their private keys.
func (p *Payload) listForeignEntries(h *hosts.Host, found *inspection) (sets [][]string) {
	byPattern := map[string][]string{}
	for _, e := range found.Entries {
		pattern := slices.Clone(e.Path)
		for n := 1; n < len(pattern); n++ {
			if p.inventory.IsForeign(h, pattern[n]) {
				pattern[n] = "*"
			}
		}
		if !slices.Equal(pattern, e.Path) && slices.ContainsFunc(e.Files, p.isPrivate) {
			key := outside.JoinPath(pattern)
			byPattern[key] = append(byPattern[key], outside.JoinPath(e.Path))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byPattern)) {
		sets = append(sets, byPattern[key])
	}
	return sets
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
	return p.listForeignEntries(h, found) != nil
}

// isPrivate reports whether only the hosts that need a looked-up file get the file, or its decrypted text.
func (p *Payload) isPrivate(file string) bool {
	file, _ = site.Local(file) // always local: a lookup reads only the project
	if _, fate := p.site.Find(file); fate != site.Sent {
		return true
	}
	return strings.HasSuffix(file, outside.EncryptedExtension) || outside.IsVault(p.inspector.src.Peek(file))
}

// withholdEntries returns a copy of h with WithheldEntries, and the load for that copy. It withholds each set of
// listForeignEntries without which the manifest is the same. If there is no such set, it returns h and found.
func (p *Payload) withholdEntries(
	ctx context.Context, h *hosts.Host, machine *wire.Machine, found *inspection,
) (*hosts.Host, *inspection) {
	sets := p.listForeignEntries(h, found)
	if len(sets) == 0 {
		return h, found
	}
	defer p.Terminal()() // serializes loads, and allows a password prompt
	load := func(h *hosts.Host) []*inspection { return p.predictLoads(ctx, h, machine) }
	whole := load(h)
	if whole == nil {
		return h, found
	}
	for _, set := range sets {
		narrow := *h
		narrow.WithheldEntries = slices.Concat(h.WithheldEntries, set)
		if loads := load(&narrow); slices.EqualFunc(whole, loads, haveSameResult) {
			h, found = &narrow, loads[0]
		}
	}
	return h, found
}

// predictLoads returns the load that h will make, followed by a second load if the run changes the hostname. It returns
// nil if the manifest may load differently on the host. machine is as in inspector.inspect.
func (p *Payload) predictLoads(ctx context.Context, h *hosts.Host, machine *wire.Machine) (loads []*inspection) {
	for range 2 {
		found, err := p.inspector.inspectOnce(ctx, h, machine, p.keys.Decrypt)
		if err != nil || found.lacksData() {
			return nil
		}
		if loads = append(loads, found); found.findNewName() == "" {
			return loads
		}
		machine = new(*machine) // not nil, because the load has read the hostname
		machine.NewName = found.findNewName()
	}
	return nil
}

// haveSameResult reports whether two loads have the same manifest, or fail with the same errors.
func haveSameResult(a, b *inspection) bool {
	return slices.Equal(a.Problems, b.Problems) && (a.Manifest == nil || isSameManifest(a.Manifest, b.Manifest))
}
