package file

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// appendTraces appends the ownership records that changing a path will produce.
func (f *file) appendTraces(traces []model.Trace, c *comparison) []model.Trace {
	isOwn := c.path == f.path
	if !c.showsContent || !isOwn && (!f.recurse || !disk.IsWithin(c.path, f.path)) { // a path outside the resource's own tree was reached through a symlink
		return traces
	}
	trace := model.Trace{Object: model.PathObject(c.path)}
	if !isOwn {
		trace.Part = model.PartCopy
	}
	switch {
	case c.remove:
		trace.How = model.TraceGone
	case c.have.Kind == disk.Missing:
		trace.How = model.TraceCreated
	}
	if isOwn && f.parents && trace.How == model.TraceCreated {
		traces = f.appendParents(traces)
	}
	trace.Proof = f.prove(c)
	return append(traces, trace)
}

// appendSeen appends the ownership record for a path whose content is already as declared. Files are hashed, and a copied
// tree's children recorded, only with `own: true`.
func (f *file) appendSeen(traces []model.Trace, c *comparison, ask model.Ask) []model.Trace {
	if c.showsContent || c.kind == disk.Missing || c.have.Kind != c.kind {
		return traces
	}
	trace := model.Trace{Object: model.PathObject(c.path), How: model.TraceSeen}
	if c.path != f.path {
		if !f.own || !f.recurse || !disk.IsWithin(c.path, f.path) {
			return traces
		}
		trace.Part = model.PartCopy
	}
	switch {
	case f.own && c.download != nil && !c.keepsContent:
		trace.Proof = f.proveInPlace(c)
	case f.own, c.kind == disk.Directory:
		trace.Proof = f.prove(c)
	}
	if f.own && c.keepsContent && ask.Proof != nil { // settle may have created the file with earlier content
		trace.Proof = cmp.Or(ask.Proof(trace.Object), trace.Proof)
	}
	return append(traces, trace)
}

// appendParents appends an ownership record for each missing parent directory.
func (f *file) appendParents(traces []model.Trace) []model.Trace {
	for dir := filepath.Dir(f.path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if have, err := f.w.Disk.Look(dir); err != nil || have.Kind != disk.Missing {
			break
		}
		traces = append(traces, model.Trace{Object: model.PathObject(dir), Part: model.PartParent, How: model.TraceCreated, Proof: model.ProofOfDirectory})
	}
	return traces
}

// Keeps reports whether a path still exists in the `source` of a recursive copy, and so must not be pruned, even if another
// resource created it. If `source` is missing or empty, all copies are kept, because the run may still fill it.
func (f *file) Keeps(left model.Leftover) bool {
	rel, _ := filepath.Rel(f.path, left.Name) // both paths are absolute
	if _, err := os.Lstat(filepath.Join(f.source, rel)); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
		return true
	}
	if left.Part != model.PartCopy {
		return false
	}
	dir, err := os.Open(f.source + "/")
	if err != nil {
		return true
	}
	defer dir.Close()
	_, err = dir.Readdirnames(1)
	return err != nil
}

// prove returns the fingerprint of the declared file, directory or symlink, or "". A sensitive file gets one only with
// `own: true`.
func (f *file) prove(c *comparison) string {
	switch {
	case c.kind == disk.Directory:
		return model.ProofOfDirectory
	case c.kind == disk.Link:
		return f.w.env.ProveLink(c.path, c.target)
	case c.kind != disk.Regular, c.sensitive && !f.own:
		return ""
	case c.download != nil:
		if digest, ok := strings.CutPrefix(c.download.Checksum.String(), "sha256:"); ok {
			return f.w.env.ProveFile(c.path, digest, c.sensitive)
		}
		return "" // see proveDownload
	}
	r, size, err := c.open(&f.w.Disk)
	if err != nil {
		return "" // Run reports the error
	}
	defer r.Close()
	if size > sumBytes {
		return ""
	}
	digest, err := kit.Digest(r)
	if err != nil {
		return ""
	}
	return f.w.env.ProveFile(c.path, digest, c.sensitive || f.declaresSecret() || f.copiesSecret(c))
}

// proveDownload returns the ownership record for a file that was just downloaded without a declared SHA-256.
func (f *file) proveDownload(c *comparison) []model.Trace {
	if c.download == nil || !c.showsContent || f.prove(c) != "" {
		return nil
	}
	proof := f.proveInPlace(c)
	if proof == "" {
		return nil
	}
	return []model.Trace{{Object: model.PathObject(c.path), Proof: proof}}
}

// proveInPlace returns the fingerprint of the file's current content, or "".
func (f *file) proveInPlace(c *comparison) string {
	if c.sensitive && !f.own {
		return ""
	}
	r, err := f.w.Disk.Open(c.path)
	if err != nil {
		return ""
	}
	defer r.Close()
	digest, err := kit.Digest(r)
	if err != nil {
		return ""
	}
	return f.w.env.ProveFile(c.path, digest, c.sensitive)
}
