package file

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/files"
)

const (
	shortChecksum = 6       // number of SHA-256 bytes shown
	maxHashed     = 1 << 30 // a larger file is shown by its size, because hashing it would delay the plan
)

// hidesChecksums reports whether a large file contains a secret. A checksum in the report would let a reader test guesses
// of the secret. starts are the beginnings of the old and new content.
func (f *file) hidesChecksums(c *comparison, starts ...string) bool {
	isSecret := func(text string) bool { return f.w.Redact.Redact(text) != text }
	return f.hasSecret(c) || slices.ContainsFunc(starts, isSecret)
}

// describeLarge returns the lines that replace the diff of a large file: its source, and the old and the new checksum.
func (f *file) describeLarge(ctx context.Context, c *comparison) string {
	var lines string
	if f.source != "" {
		source := f.sourceText
		if f.recurse {
			source = filepath.Join(source, strings.TrimPrefix(c.source, f.source))
		}
		lines = "source: " + source + "\n"
	}
	lines += "checksum: "
	if c.have.Kind == disk.Regular {
		old, err := f.w.Disk.Open(c.path)
		lines += formatChecksum(ctx, old, c.have.Size, err) + " → "
	}
	declared, size, err := c.open(&f.w.Disk)
	return lines + formatChecksum(ctx, declared, size, err) + "\n"
}

// formatChecksum returns the short checksum of r, and closes it. openErr is the error from opening r. Errors do not fail
// Check: the apply reports them if it needs the content.
func formatChecksum(ctx context.Context, r io.ReadCloser, size int64, openErr error) string {
	if openErr != nil {
		return "unreadable"
	}
	defer r.Close()
	if size > maxHashed {
		return "not computed (" + download.Size(size) + ")"
	}
	digest, err := files.DigestOnce(r, func(r io.Reader) (string, error) {
		h := sha256.New()
		err := copyFrom(ctx, r)(h)
		return hex.EncodeToString(h.Sum(nil)), err
	})
	if err != nil {
		return "unreadable"
	}
	return "sha256:" + digest[:hex.EncodedLen(shortChecksum)]
}
