package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/providers/replace"
)

// Target is a directory that releases are published into. The directory of each
// name holds its newest release, the signatures, and the bundles.
type Target string

// ErrPublished is returned for a version that another command has published.
var ErrPublished = errors.New("this version was published already")

// Last returns the newest published release of a name, or nil without a release.
func (t Target) Last(ctx context.Context, name string) (*release.Signed, error) {
	if _, err := os.Stat(string(t)); errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	news, err := Directory(string(t)).Look(ctx, name)
	return news.Release, err
}

// PutRelease puts a release in the place of the last one, which has to be older. The bundle may
// be nil when it is there. A lock keeps two commands from publishing the same version. At every
// instant the release has a signature that fits: the signatures of the last release stay behind
// the new ones.
func (t Target) PutRelease(ctx context.Context, r *release.Release, signed *release.Signed, packed []byte) error {
	dir := filepath.Join(string(t), r.Name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("publish %s: %w", r, err)
	}
	unlock, err := replace.Lock(filepath.Join(dir, ".lock"), false)
	if errors.Is(err, replace.ErrLocked) {
		err = fmt.Errorf("another command publishes %s in %s now: repeat this one", r.Name, t)
	}
	if err != nil {
		return fmt.Errorf("publish %s: %w", r, err)
	}
	defer unlock()
	armours := signed.Signatures
	last, err := Directory(string(t)).Look(ctx, r.Name)
	if err == nil && last.Release != nil {
		var newest *release.Release
		if newest, err = release.Parse([]byte(last.Release.Text)); err == nil && newest.Version >= r.Version {
			err = ErrPublished
		}
	}
	if err != nil {
		return fmt.Errorf("publish %s: %w", r, err)
	}
	if last.Release != nil {
		armours = append(armours[:len(armours):len(armours)], last.Release.Signatures...)
		armours = armours[:min(len(armours), 2*len(signed.Signatures))]
	}
	files := []struct {
		name    string
		content []byte
	}{
		{BundleFile(r), packed},
		{SignatureFile, []byte(strings.Join(armours, ""))},
		{ReleaseFile, []byte(signed.Text)},
	}
	for _, file := range files {
		if file.content == nil {
			continue
		}
		if err := replace.File(filepath.Join(dir, file.name), file.content, 0o644); err != nil {
			return fmt.Errorf("publish %s: %w", r, err)
		}
	}
	return nil
}
