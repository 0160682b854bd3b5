package payload

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

var errNoPeers = errors.New("the manifest reads facts of other hosts, which the machines of a fleet do not get: apply it over ssh, or by timers with --as")

// ListRelease returns the files that a settle-fleet release needs. Each variant is a list of variable files to load the
// manifest with.
func ListRelease(ctx context.Context, o Options, variants [][]string) (listing bundle.Listing, err error) {
	src, _, err := argfiles.ReadManifest(ctx, o.Path, nil)
	if err != nil {
		return listing, err
	}
	kept := site.Options{Head: project.ReadHead(src), ReadInventory: readInventory(src.Dir), SendsKeys: true}
	if CheckWithoutHosts(o.Path, kept.Head) != nil {
		return listing, errNoPeers
	}
	_, kept.Passwords = o.Vault.Files()
	kept.Suspects = o.Vault.ListSuspects()
	kept.Private = listHostFiles(kept.Head)
	s, err := site.Open(ctx, src.Dir, kept)
	if err != nil {
		return listing, err
	}
	if _, fate := s.Find(src.Identity); fate.IsNeverSent() {
		return listing, errors.New(bundle.IgnoreFile + " names the manifest: remove that pattern")
	}
	needs, err := findNeeds(ctx, s, o, variants, &listing)
	if err != nil {
		return listing, err
	}
	entries, held, err := s.List(ctx, needs)
	for _, e := range entries {
		listing.Entries = append(listing.Entries, bundle.Listed(e))
	}
	for _, fate := range []site.Fate{site.Linked, site.Key, site.Untracked, site.Hidden} {
		if names := slices.DeleteFunc(s.Held(fate), func(name string) bool { return held[name] != fate }); len(names) > 0 {
			listing.Warnings = append(listing.Warnings, fmt.Sprintf("%s: %s: name it in %s", listNames(names), fate.Explain(), bundle.IgnoreFile))
		}
	}
	return listing, err
}

// findNeeds returns the paths that the manifest needs in any variant. It adds a warning to listing if a template expects to
// find other hosts.
func findNeeds(ctx context.Context, s *site.Site, o Options, variants [][]string, listing *bundle.Listing) (needs site.Needs, err error) {
	for _, files := range variants {
		src, _, err := argfiles.ReadManifest(ctx, o.Path, nil)
		if err != nil {
			return needs, err
		}
		in := o.Inputs
		in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
		in.MaySkip = encrypted.IsLocked
		for _, path := range files {
			text, _ := argfiles.ReadFile(ctx, path, nil) // errors are reported when the release is validated
			in.VarFiles = append(slices.Clip(in.VarFiles), manifests.ValueFile{Path: path, Bytes: text})
			abs, _ := filepath.Abs(path) // the working directory is known to be valid
			needs.Named = append(needs.Named, abs)
		}
		var managed outside.Managed // set if a template reads ansible_managed
		if find := in.AnsibleManaged; find != nil && s.Ansible != "" {
			in.AnsibleManaged = func(manifest string) outside.Managed {
				managed = find(manifest)
				return managed
			}
		}
		src.Inputs = in
		found, _, err := s.Inspect(ctx, src)
		if err != nil {
			return needs, err
		}
		if err := errors.Join(checkManaged(s, managed), guardRelease(ctx, s, found)); err != nil {
			return needs, err
		}
		if at := found.Peers.FirstUse; at != (model.Pos{}) {
			return needs, fmt.Errorf("%s: %w", at, errNoPeers)
		}
		if file := found.Peers.HostVars.File; file != "" {
			listing.Warnings = []string{file + ": a machine of a fleet finds only itself in groups and hostvars: list the other hosts in a file of values"}
		}
		needs = needs.Join(found.Needs)
		if !found.Mentions("../") && len(s.Held(site.Linked, site.Key, site.Untracked, site.Hidden, site.Values, site.Seed)) == 0 {
			break // other variants cannot need more files
		}
	}
	return needs, nil
}

// guardRelease keeps Choria seeds out of a release with helper_on: controller, and returns an error if the release would
// contain the helper or a signing key.
func guardRelease(ctx context.Context, s *site.Site, found *site.Inspection) error {
	if err := s.WithholdSeeds(ctx, found); err != nil || len(found.Delegated) == 0 {
		return err
	}
	entries, _, err := s.List(ctx, found.Needs)
	if leaks := s.FindLeaks(found.Delegated, entries); leaks != nil {
		return leaks
	}
	return err
}

// checkManaged returns an error if ansible_managed comes from an ansible.cfg that is not in the release.
func checkManaged(s *site.Site, managed outside.Managed) error {
	end := strings.LastIndexByte(managed.Place, ':')
	if end < 0 {
		return nil
	}
	config, _ := filepath.Abs(managed.Place[:end]) // the working directory is known to be valid
	if _, fate := s.Find(config); fate == site.Sent {
		return nil
	}
	return fmt.Errorf("%s: a template reads ansible_managed, but the machines of a fleet do not get this file: set the variable ansible_managed under vars", managed.Place)
}
