package payload

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/model"
)

// This file validates the resources with helper_on: controller, and keeps their files from the hosts. calls.go serves them.

// guardFiles records which files of a load must stay on the controller.
func (p *Payload) guardFiles(ctx context.Context, found *inspection) error {
	for _, d := range found.Delegated {
		hasSameFiles := func(known site.Delegated) bool {
			return slices.Equal(known.Programs, d.Programs) && slices.Equal(known.Keys, d.Keys)
		}
		if !slices.ContainsFunc(p.guarded, hasSameFiles) {
			p.guarded = append(p.guarded, d)
		}
	}
	return p.site.WithholdSeeds(ctx, found.Inspection)
}

// pack returns the files for a host, or an error if one of them must stay on the controller.
func (p *Payload) pack(ctx context.Context, h *hosts.Host, found *inspection, name string) (*site.Pack, error) {
	needs := found.Needs
	needs.Seeds = p.checked[h.Name].Seeds // a host must not select a seed by its facts
	pack, err := p.site.Pack(ctx, needs, name)
	if err != nil {
		return nil, err
	}
	if leaks := p.site.FindLeaks(slices.Concat(p.guarded, found.Delegated), pack.Entries); leaks != nil {
		return nil, leaks.Sort()
	}
	return pack, nil
}

// checkDelegated returns the reasons why the controller could not serve the selected hosts.
func (p *Payload) checkDelegated(ctx context.Context) (problems model.Problems) {
	if p.IsLenient {
		return nil
	}
	isSeen := map[*inspection]bool{nil: true}
	for _, found := range p.checked {
		if !isSeen[found] && found.MayDelegate() {
			problems = append(problems, p.checkLoad(ctx, found)...)
		}
		isSeen[found] = true
	}
	if len(problems) > 0 {
		return problems
	}
	return p.findSharedIdentities()
}

// checkLoad returns the errors of checkDelegated for one load.
func (p *Payload) checkLoad(ctx context.Context, found *inspection) (problems model.Problems) {
	if found.Manifest == nil {
		return append(slices.Clone(found.Problems), model.Problem{
			File:       p.Path,
			Message:    "with helper_on: controller your machine must load the whole manifest, but it reads a file on the host",
			Suggestion: "move that file into the project and write a relative path, or move the provision into a manifest of its own",
		})
	}
	for _, d := range found.Delegated {
		problems = append(problems, d.Problems...)
	}
	if pack, err := p.site.Pack(ctx, found.Needs, p.site.Name(found.Name)); err == nil { // Prepare reports the error
		problems = append(problems, p.site.FindLeaks(p.guarded, pack.Entries)...)
	}
	return problems
}

// findSharedIdentities returns an error for each selected host that would get the credentials of an earlier host.
func (p *Payload) findSharedIdentities() (problems model.Problems) {
	owners := map[string]string{}
	for i := range p.selected {
		h := &p.selected[i]
		for _, d := range p.listDelegated(h) {
			if owner := owners[d.Identity]; owner != "" && owner != h.Name {
				problems = append(problems, model.Problem{
					Pos: d.Pos, ID: d.ID, Property: "identity",
					Message:    fmt.Sprintf("%s and %s would both get the identity %q", owner, h.Name, d.Identity),
					Suggestion: "write identity: ${inventory.name}",
				})
			}
			owners[d.Identity] = h.Name
		}
	}
	return problems
}

// listDelegated returns the enabled resources of h that have helper_on: controller. It must not use findInspection, whose
// load has facts and environment variables that the host has chosen.
func (p *Payload) listDelegated(h *hosts.Host) []site.Delegated {
	found := p.checked[h.Name]
	if found == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(found.Delegated), func(d site.Delegated) bool { return d.IsOff })
}

// listHelperFiles returns the regular files in the command lines of helpers.
func listHelperFiles(all []site.Delegated) (files []string) {
	for _, d := range all {
		for _, path := range d.Programs {
			path = site.Localize(path)
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
				files = append(files, path)
			}
		}
	}
	return files
}

// WarnOfHelpers returns a warning if root would run a helper that another user may change, and the notes of NoteDelegated.
func (p *Payload) WarnOfHelpers() model.Problems {
	return append(project.WarnOfExposedFiles(listHelperFiles(p.guarded)), p.NoteDelegated()...)
}

// SumHelpers returns the digests of the files of the helpers that run on the controller for h, or "" if there are none. It
// omits their paths, so that a saved plan works in another checkout.
func (p *Payload) SumHelpers(h *hosts.Host) (sums string) {
	for _, path := range listHelperFiles(p.listDelegated(h)) {
		hash := sha256.New()
		if file, err := os.Open(path); err == nil {
			_, _ = io.Copy(hash, file) // an error gives another digest, which makes the plan stale
			_ = file.Close()
		}
		sums += fmt.Sprintf("%x ", hash.Sum(nil))
	}
	return sums
}
