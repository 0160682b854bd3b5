package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/providers/replace"
)

// Target is a directory that releases are published into. The directory of each
// name holds its newest release, the earlier ones, their signatures, and the bundles.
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

// earlierFile is the name of a release after a newer one has taken its place.
const earlierFile = "release-%d.json"

// Names returns the names under which releases were published, sorted.
func (t Target) Names(context.Context) ([]string, error) {
	entries, err := os.ReadDir(string(t))
	if err != nil {
		return nil, fmt.Errorf("list releases: %w", err)
	}
	var names []string
	for _, entry := range entries {
		if _, err := os.Stat(filepath.Join(string(t), entry.Name(), ReleaseFile)); err == nil {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// Versions returns the versions of a name that the directory has, oldest first.
func (t Target) Versions(ctx context.Context, name string) ([]int64, error) {
	_, newest, err := t.newest(ctx, name)
	if err != nil || newest == 0 {
		return nil, err
	}
	entries, err := os.ReadDir(filepath.Join(string(t), name))
	versions := []int64{newest}
	for _, entry := range entries {
		var version int64
		if _, err := fmt.Sscanf(entry.Name(), earlierFile, &version); err == nil {
			versions = append(versions, version)
		}
	}
	slices.Sort(versions)
	return slices.Compact(versions), err
}

// Release returns one version of a name, nil when the directory does not have it.
func (t Target) Release(ctx context.Context, name string, version int64) (*release.Signed, error) {
	signed, newest, err := t.newest(ctx, name)
	if err != nil || signed == nil || newest == version {
		return signed, err
	}
	return Directory(string(t)).signed(ctx, name+"/"+fmt.Sprintf(earlierFile, version))
}

// newest returns the newest release of a name and its version, nil and 0 without one.
func (t Target) newest(ctx context.Context, name string) (*release.Signed, int64, error) {
	signed, err := t.Last(ctx, name)
	if err != nil || signed == nil {
		return nil, 0, err
	}
	r, err := release.Parse([]byte(signed.Text))
	if err != nil {
		return nil, 0, err
	}
	return signed, r.Version, nil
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
	last, newest, err := t.newest(ctx, r.Name)
	if err == nil && newest >= r.Version {
		err = ErrPublished
	}
	if _, missing := os.Stat(filepath.Join(dir, BundleFile(r))); err == nil && packed == nil && missing != nil {
		err = fmt.Errorf("%s no longer has the bundle %s: publish the directory again", t, r.Digest)
	}
	if err != nil {
		return fmt.Errorf("publish %s: %w", r, err)
	}
	type file struct {
		name    string
		content []byte
	}
	files, armours := []file{{BundleFile(r), packed}}, signed.Signatures
	if last != nil {
		earlier := fmt.Sprintf(earlierFile, newest)
		files = append(files, file{earlier + ".sig", []byte(strings.Join(last.Signatures, ""))}, file{earlier, []byte(last.Text)})
		armours = append(armours[:len(armours):len(armours)], last.Signatures...)
		armours = armours[:min(len(armours), 2*len(signed.Signatures))]
	}
	files = append(files, file{SignatureFile, []byte(strings.Join(armours, ""))}, file{ReleaseFile, []byte(signed.Text)})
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
