package argfiles

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// Copied is a source file or directory tree that a resource copies.
type Copied struct {
	ID   string // the resource's id
	Name string // relative to the manifest where possible, so that it is the same in every checkout
	// IsProjectFile is set if a `type: file` property names the file; see model.SpecFiles.ProjectFiles.
	IsProjectFile bool

	path string // ends with a slash for a tree
	sum  string // for an encrypted file: checksum of the plaintext
}

// ListCopied returns the source files and trees of all enabled resources in m.
func ListCopied(m *model.Manifest, redact func(string) string) (list []Copied) {
	for i := range m.Resources {
		r := &m.Resources[i]
		about := r.Spec.About()
		for _, path := range slices.AppendSeq(slices.Clip(about.Files.Sources), maps.Keys(about.Files.Decrypted)) {
			name := filepath.Clean(path)
			written, isProjectFile := about.Files.ProjectFiles[path]
			movesWithCheckout := isProjectFile && !filepath.IsAbs(written)
			if short, err := filepath.Rel(m.Dir, path); err == nil && (filepath.IsLocal(short) || movesWithCheckout) {
				name = short
			}
			if r.Off == nil {
				list = append(list, Copied{r.ID(), redact(name), isProjectFile, path, about.Files.Decrypted[path]})
			}
		}
	}
	return list
}

// IsMissing reports whether the source does not exist, or is not a regular file.
func (c Copied) IsMissing() bool {
	info, err := os.Stat(c.path)
	return err != nil || !info.Mode().IsRegular()
}

// SumCopied returns the HMAC of each source, by name. Unreadable sources are omitted, because the run may create them.
func SumCopied(list []Copied, sum model.KeyedSum) model.PlannedFiles {
	sums := model.PlannedFiles{}
	for _, c := range list {
		h := sha256.New()
		if c.sum != "" {
			sums[c.Name] = sum(c.sum)
		} else if sums[c.Name] == "" && hashSource(h, c.path) == nil {
			sums[c.Name] = sum(hex.EncodeToString(h.Sum(nil)))
		}
	}
	return sums
}

// hashSource writes the file at root to h, or the whole tree if root ends with a slash.
func hashSource(h io.Writer, root string) error {
	buffer := make([]byte, 32<<10)
	if !strings.HasSuffix(root, "/") {
		return hashFile(h, root, buffer)
	}
	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := ""
		if d.Type()&fs.ModeSymlink != 0 {
			target, _ = os.Readlink(path)
		}
		_, _ = fmt.Fprintf(h, "%q %v %q\n", strings.TrimPrefix(path, root), d.Type(), target)
		if !d.Type().IsRegular() {
			return nil
		}
		return hashFile(h, path, buffer)
	})
}

// hashFile writes the size and the content of a file to h. buffer may be nil.
func hashFile(h io.Writer, path string, buffer []byte) error {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return fs.ErrInvalid
	}
	file, err := files.OpenSource(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, _ = fmt.Fprintln(h, info.Size())
	_, err = io.CopyBuffer(h, struct{ io.Reader }{file}, buffer) // hide File.WriteTo, which allocates a buffer for each file
	return err
}
