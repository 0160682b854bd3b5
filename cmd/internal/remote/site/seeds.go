package site

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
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

// listSeeds returns the Choria seeds among entries, relative to the manifest's directory.
func (s *Site) listSeeds(entries []bundle.Entry) (names []string) {
	for _, e := range entries {
		if file := e.Path(s.Dir); isSeed(file) {
			name, _ := within(s.Dir, file)
			names = append(names, name)
		}
	}
	return names
}

// WithholdSeeds keeps Choria seeds from all hosts if a load has found helper_on: controller. It invalidates earlier packs, so
// call it before any host gets files.
func (s *Site) WithholdSeeds(ctx context.Context, found *Inspection) error {
	if s.withholdsSeeds || !found.MayDelegate() {
		return nil
	}
	s.withholdsSeeds = true
	return s.scanCommon(ctx)
}

func (s *Site) isWithheldSeed(file string) bool { return s.withholdsSeeds && isSeed(file) }
