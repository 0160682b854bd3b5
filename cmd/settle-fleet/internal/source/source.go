// Package source fetches signed releases and bundles from a directory or from
// a web server. It verifies nothing: the caller does.
package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
	"github.com/settle-cm/settle/model"
)

// News is the signed text that a source has for a name. A source has either
// rollouts, which name a version, or one release, which is the newest.
type News struct {
	Rollout *release.Signed
	Release *release.Signed
}

// Source is where releases come from.
type Source interface {
	// Look returns the news of a name. It is empty without a release.
	Look(ctx context.Context, name string) (News, error)
	// Release returns one version, nil when it is not there.
	Release(ctx context.Context, name string, version int64) (*release.Signed, error)
	// Fetch writes the bundle of a release.
	Fetch(ctx context.Context, r *release.Release, w io.Writer) error
}

// The files of one name in a directory or on a web server.
const (
	ReleaseFile   = "release.json"
	SignatureFile = "release.json.sig"
)

// BundleFile returns the file name of a bundle.
func BundleFile(r *release.Release) string { return r.Hex() + ".tar.gz" }

// Files is a source of plain files: a directory or a web server.
type Files struct {
	base string
	open func(ctx context.Context, name string) (io.ReadCloser, error)
}

// Directory returns the source of a directory.
func Directory(dir string) *Files {
	return &Files{dir, func(_ context.Context, name string) (io.ReadCloser, error) {
		file, err := os.Open(filepath.Join(dir, name))
		if errors.Is(err, os.ErrNotExist) {
			if _, err := os.Stat(dir); err != nil {
				return nil, err // a share that is not mounted is no empty one
			}
			return nil, bundle.ErrMissing
		}
		return file, err
	}}
}

// Look returns the newest release. The release is read before its signatures:
// publishing writes them in the other order, and keeps the signature of the
// release before, so that the two always fit.
func (f *Files) Look(ctx context.Context, name string) (News, error) {
	signed, err := f.signed(ctx, name+"/"+ReleaseFile)
	return News{Release: signed}, err
}

// signed reads a release and the signatures beside it. It returns nil without a release.
func (f *Files) signed(ctx context.Context, file string) (*release.Signed, error) {
	text, err := f.read(ctx, file, release.MaxText)
	if errors.Is(err, bundle.ErrMissing) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	armours, err := f.read(ctx, file+".sig", release.MaxText)
	if err != nil && !errors.Is(err, bundle.ErrMissing) {
		return nil, err
	}
	signatures, err := signature.Split(armours)
	if err != nil {
		return nil, fmt.Errorf("%s/%s.sig: %w", f.base, file, err)
	}
	return &release.Signed{Text: string(text), Signatures: signatures}, nil
}

// Release returns nil: machines get only the newest release from such a source.
func (f *Files) Release(context.Context, string, int64) (*release.Signed, error) { return nil, nil }

// Fetch writes the bundle of a release.
func (f *Files) Fetch(ctx context.Context, r *release.Release, w io.Writer) error {
	return f.copy(ctx, r.Name+"/"+BundleFile(r), w, bundle.DefaultLimits.Packed)
}

func (f *Files) read(ctx context.Context, name string, limit int64) ([]byte, error) {
	var text bytes.Buffer
	err := f.copy(ctx, name, &text, limit)
	return text.Bytes(), err
}

func (f *Files) copy(ctx context.Context, name string, w io.Writer, limit int64) error {
	file, err := f.open(ctx, name)
	if errors.Is(err, bundle.ErrMissing) {
		return fmt.Errorf("read %s/%s: %w", f.base, name, err)
	}
	if err != nil {
		return fmt.Errorf("read %s/%s: %w", f.base, name, model.WithoutPath(err))
	}
	defer file.Close()
	n, err := io.Copy(w, io.LimitReader(file, limit+1))
	if err != nil {
		return fmt.Errorf("read %s/%s: %w", f.base, name, model.WithoutPath(err))
	}
	if n > limit {
		return fmt.Errorf("read %s/%s: it is longer than %d bytes", f.base, name, limit)
	}
	return nil
}
