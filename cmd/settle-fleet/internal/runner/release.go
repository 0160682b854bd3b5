package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
)

// filesCommand is the hidden command of settle that lists the files of a release.
const filesCommand = "__ssh"

// Environ returns the variables that tell settle the name and the groups of the machine. With
// them it ignores the key hosts. An older settle would refuse a flag, and ignores these.
func (m Manifest) Environ() []string {
	return []string{"SETTLE_FLEET_MACHINE=" + cmp.Or(m.Machine, "machine"), "SETTLE_FLEET_GROUPS=" + strings.Join(m.Groups, ",")}
}

// on returns the settle for the machine of a manifest.
func (s *Settle) on(m Manifest) *Settle {
	own := *s
	own.Env = slices.Concat(s.Env, m.Environ())
	return &own
}

// ListFiles asks settle which files a manifest needs with each of some lists of files of values.
// It returns false for a settle before 0.3, with which a release is its directory.
func (s *Settle) ListFiles(ctx context.Context, m Manifest, variants [][]string) (listing bundle.Listing, ok bool) {
	args := []string{filesCommand, "files", m.Path}
	for _, files := range variants {
		args = append(args, strings.Join(files, "\n"))
	}
	out, code, err := s.on(m).capture(ctx, args...)
	ok = err == nil && code == ExitOK && json.Unmarshal(out, &listing) == nil
	return listing, ok
}
