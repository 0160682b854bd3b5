package site

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// seedExtension distinguishes a Choria seed from a public key or a SHA-256 sum, which have 64 hex digits too.
const seedExtension = ".seed"

// isSeed reports whether file is a Choria seed, which is an ed25519 private key in hex.
func isSeed(file string) bool {
	if filepath.Ext(file) != seedExtension {
		return false
	}
	const longest = 1024 // with white space
	seed, err := hex.DecodeString(string(bytes.TrimSpace(bounded.ReadSmall(file, longest))))
	return err == nil && len(seed) == ed25519.SeedSize
}

// scanWithoutSeeds scans a directory. Unless the manifest names the directory, its seeds are withheld as private keys.
func (s *Site) scanWithoutSeeds(ctx context.Context, top string, isNamed bool) (*listing, error) {
	found, err := s.scan(ctx, top, isNamed)
	if err != nil || isNamed {
		return found, err
	}
	found.entries = slices.DeleteFunc(found.entries, func(e bundle.Entry) bool {
		if !e.Type.IsRegular() || !isSeed(s.path(e.Name)) {
			return false
		}
		found.held[e.Name] = Key
		return true
	})
	return found, nil
}

var seedWord = model.Pattern(`[^\s='"]+\.seed\b`)

// listSeedPaths returns the paths of the seeds that a provision uses on the host: its jwt_signing_key, and the seeds in
// its helper's command line or environment.
func listSeedPaths(b *model.Body, spec model.Spec) (paths []string) {
	if b.Type != "provision" || b.Off || b.Delegation != nil || spec == nil {
		return nil
	}
	shown := spec.About().Shown
	words := seedWord().FindAllString(shown.Command+" "+strings.Join(shown.Environ, " "), -1)
	for _, word := range append(words, b.Text("jwt_signing_key")) {
		if !filepath.IsAbs(word) {
			word = filepath.Join(shown.Cwd, word)
		}
		paths = append(paths, word)
	}
	return paths
}

// addSeeds records the seeds among paths that would stay behind only because they are private keys.
func (i *inspector) addSeeds(paths []string) {
	for _, path := range paths {
		if path, isLocal := Local(path); isLocal && isSeed(path) {
			if _, fate := i.Find(path); fate == Key {
				i.Named = append(i.Named, path)
			}
		}
	}
}

// WithholdSeeds keeps Choria seeds from all hosts, even in a named directory, if a load has found helper_on: controller.
// It invalidates earlier packs, so call it before any host gets files.
func (s *Site) WithholdSeeds(ctx context.Context, found *Inspection) error {
	if s.withholdsSeeds || !found.MayDelegate() {
		return nil
	}
	s.withholdsSeeds = true
	return s.scanCommon(ctx)
}

func (s *Site) isWithheldSeed(file string) bool { return s.withholdsSeeds && isSeed(file) }
