package cargo

import (
	"bytes"
	"context"
	"errors"
	"os"
	"regexp"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/model"
)

const lookupStart = `\b(lookup|query|q)\s*\(\s*[\\"']+(ansible\.\w+\.)?`

var (
	variableLookup = model.Pattern(lookupStart + `vars\b`)
	templateLookup = model.Pattern(lookupStart + `template\b`)
)

// mayUseAnyVariable reports whether a host may read a variable whose name is in no file that the load has read. The
// lookup vars computes names, and a load that lacks a fact may not have come to the template of a lookup.
func (f *inspection) mayUseAnyVariable() bool {
	calls := func(kind string, call *regexp.Regexp) bool {
		return slices.ContainsFunc(slices.Concat(f.Texts, f.listJinja(), f.valueTexts), func(text []byte) bool {
			return bytes.Contains(text, []byte(kind)) && bytes.ContainsRune(text, '(') && call.Match(text)
		})
	}
	return f.NeedsHost || calls("vars", variableLookup()) || f.Incomplete && calls("template", templateLookup())
}

// readShared returns a file for a lookup in the value of another host. Any host may ask for such a
// value, so the file has to be one that all hosts get.
func readShared(ctx context.Context, s *site.Site, path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("is not a regular file")
	}
	if _, fate := s.Find(path); fate != site.Sent {
		return nil, errors.New(fate.Explain())
	}
	return source.ReadFile(ctx, path, nil)
}
