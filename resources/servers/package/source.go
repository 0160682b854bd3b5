package pkg

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// source is the decoded `source` property: the path or URL of a package file.
type source struct {
	path     string           // absolute; "" for a URL
	download download.Request // set for a URL
	hidden   bool             // the URL is a secret
}

// decodeSource decodes `source` and `checksum`. It returns nil if `source` is not set.
func decodeSource(b *model.Body, checkURL func(string) error) *source {
	v, ok := b.Values["source"]
	if !ok {
		if b.Has("checksum") {
			b.Refuse("checksum", "there is no source to compare with it", "leave it out, or set source")
		}
		return nil
	}
	s := &source{hidden: b.Bool("sensitive")}
	if !strings.Contains(v.Text, "://") {
		s.decodePath(b, v)
		return s
	}
	s.download.URL = v.Text
	if checkURL == nil {
		b.Refuse("source", "this program downloads nothing", "name a file")
	} else if err := checkURL(v.Text); err != nil {
		b.Refuse("source", err.Error(), strings.Replace(model.SuggestionOf(err), "set username and password", "download it with file", 1))
	}
	var err error
	if !b.Has("checksum") {
		b.Refuse("source", "a package from a URL needs a checksum, because its scripts run as root", "add checksum: sha256:HEX")
	} else if s.download.Checksum, err = download.ParseChecksum(b.Text("checksum")); err != nil {
		b.Refuse("checksum", err.Error(), model.SuggestionOf(err))
	}
	return s
}

func (s *source) decodePath(b *model.Body, v model.Value) {
	s.path, _ = b.ResolvePath("source", v)
	b.ReadPath(s.path)
	if !isPackageFile(s.path) {
		b.Refuse("source", fmt.Sprintf("%q ends with neither .deb nor .rpm", v.Text), "rename the file: apt and dnf recognise it by that")
	}
	if b.Has("checksum") {
		b.Refuse("checksum", "only a download is compared with it", "leave it out, or write source: file://"+s.path)
	}
}

func isPackageFile(name string) bool {
	return strings.HasSuffix(name, ".deb") || strings.HasSuffix(name, ".rpm")
}

// String names the source in messages.
func (s *source) String() string {
	if s.hidden {
		return "the source"
	}
	return cmp.Or(s.path, s.download.Address())
}

// identify returns the package in the source. file is the local path of the source. Before the download file is "", and
// identify returns known if its checksum matches, or else the zero value.
func (s *source) identify(ctx context.Context, m Manager, file string, known sourcePackage) (sourcePackage, error) {
	sum := s.download.Checksum.String()
	switch {
	case file == "" && known.Checksum == sum:
		return known, nil
	case file == "":
		return sourcePackage{}, nil
	case !strings.HasSuffix(file, m.Suffix):
		return sourcePackage{}, fmt.Errorf("read %s: %s installs %s files", s, m.Name, m.Suffix)
	}
	if _, err := os.Stat(file); err != nil {
		return sourcePackage{}, fmt.Errorf("read %s: %w", s, model.WithoutPath(err))
	}
	p, err := m.Inspect(ctx, file)
	if err != nil {
		return sourcePackage{}, fmt.Errorf("read %s: %w", s, err)
	}
	return sourcePackage{sum, p.Name, p.Arch, p.Version}, nil
}

// fetch downloads the source to a new directory, which the caller removes.
func (s *source) fetch(ctx context.Context, get download.Functions, suffix string, stage model.Stage) (file string, err error) {
	dir, err := os.MkdirTemp("/var/tmp", "settle-package-") // /tmp may be too small
	if err != nil {
		return "", fmt.Errorf("download %s: %w", s, err)
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(dir) // report the original error instead
		}
	}()
	f, err := os.Create(filepath.Join(dir, "source"+suffix))
	if err != nil {
		return "", fmt.Errorf("download %s: %w", s, err)
	}
	request := s.download
	request.Progress = download.ShowProgress(stage.Output)
	_, err = get.Get(ctx, request, f)
	if err = cmp.Or(err, f.Close()); s.hidden {
		err = request.HideURL(err)
	}
	return f.Name(), err
}
