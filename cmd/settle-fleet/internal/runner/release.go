package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
)

// filesCommand is the hidden settle subcommand that lists the files of a release.
const filesCommand = "__ssh"

// Environ returns environment variables that pass the machine's name and groups to settle, which then ignores the
// manifest's `hosts`.
func (m Manifest) Environ() []string {
	return []string{"SETTLE_FLEET_MACHINE=" + cmp.Or(m.Machine, "machine"), "SETTLE_FLEET_GROUPS=" + strings.Join(m.Groups, ",")}
}

// on returns a copy of s with m.Environ and the paths of a preview added to its environment.
func (s *Settle) on(m Manifest) *Settle {
	own := *s
	own.Env = slices.Concat(s.Env, m.Environ())
	if m.Preview != "" {
		own.Env = append(own.Env, "SETTLE_FLEET_PREVIEW="+m.Preview, "SETTLE_FLEET_CURRENT="+m.Current)
	}
	return &own
}

// ListFiles runs settle to list the files that a manifest needs. Each variant is one list of values files. ok is false if
// that fails; the release then consists of its directory.
func (s *Settle) ListFiles(ctx context.Context, m Manifest, variants [][]string) (listing bundle.Listing, ok bool) {
	args := []string{filesCommand, "files", m.Path}
	for _, files := range variants {
		args = append(args, strings.Join(files, "\n"))
	}
	out, code, err := s.on(m).capture(ctx, args...)
	ok = err == nil && code == ExitOK && json.Unmarshal(out, &listing) == nil
	return listing, ok
}
