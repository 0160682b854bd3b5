package file

import (
	"errors"
	"fmt"
	"hash"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// treeDigest computes the digest of a source directory, and of the attributes that are declared for its copy.
type treeDigest struct {
	file *file
	hash hash.Hash
	left int64 // bytes of content that may still be added; negative if the tree is above sumBytes
}

func (f *file) newTreeDigest(key []byte) *treeDigest {
	h := f.newHash(key, sumTree)
	fmt.Fprintf(h, "%q %q\n", f.owner, f.group)
	return &treeDigest{file: f, hash: h, left: sumBytes}
}

// add adds the next entry of visitTree.
func (t *treeDigest) add(p desired) error {
	mode := "any"
	if p.mode != nil {
		mode = fmt.Sprintf("%o", *p.mode)
	} else if p.symbolic != nil {
		mode = p.symbolic.text
	}
	fmt.Fprintf(t.hash, "%q %d %s %q\n", p.path, p.kind, mode, p.target)
	if p.kind != disk.Regular || t.left < 0 {
		return nil
	}
	r, size, err := p.open(&t.file.w.Disk)
	if err != nil {
		return err
	}
	defer r.Close()
	if t.left -= size; t.left < 0 {
		return nil
	}
	fmt.Fprintf(t.hash, "%d\n", size)
	_, err = copyAtMost(t.hash, r, size)
	return err
}

// finish returns the digest, or "" if the tree is above sumBytes.
func (t *treeDigest) finish() string {
	if t.left < 0 {
		return ""
	}
	return encodeSum(t.hash, sumLen)
}

// maxRetained is the number of bytes of small sources that a copiedTree keeps in memory.
const maxRetained = 8 << 20

// copiedTree records what the Run of a tree has read from the source, so that the last state needs no second walk of
// the source. It is nil if the resource is no tree, or gets no digest.
type copiedTree struct {
	digest   *treeDigest
	entries  []desired
	retained int  // bytes of content in entries
	isVoid   bool // a source is unreadable, or the tree is above sumBytes
}

func (f *file) newCopiedTree(stage model.Stage) *copiedTree {
	if !f.recurse || !stage.RemembersState || f.sensitive || f.onlyCreate {
		return nil
	}
	key := f.w.Key(true)
	if key == nil {
		return nil
	}
	return &copiedTree{digest: f.newTreeDigest(key)}
}

// add records an entry before Run compares it. It preloads a small source into p, so that the digest, the comparison
// and the copy have the same bytes.
func (t *copiedTree) add(p *desired) {
	if t == nil || t.isVoid {
		return
	}
	p.preload(&t.digest.file.w.Disk)
	if err := t.digest.add(*p); err != nil || t.digest.left < 0 { // the comparison reports the error
		t.isVoid, t.entries = true, nil
		return
	}
	entry := *p
	if p.sourceContent != nil {
		if t.retained += len(*p.sourceContent); t.retained > maxRetained {
			entry.sourceContent = nil
		}
	}
	t.entries = append(t.entries, entry)
}

// markWritten notes that Run changes the last entry, whose comparison is c. If the content is new and retained, the
// comparison for the last state caches its digest for undo.
func (t *copiedTree) markWritten(c *comparison) {
	if t == nil || t.isVoid {
		return
	}
	last := &t.entries[len(t.entries)-1]
	last.isNewCopy = c.showsContent && last.sourceContent != nil
}

var errNoDigest = errors.New("the tree has no digest")

// sum is like file.sumDeclared for the recorded entries.
func (t *copiedTree) sum([]byte) (of, sum string, err error) {
	if t == nil || t.isVoid {
		return "", "", errNoDigest
	}
	return sumTree, t.digest.finish(), nil
}

// visit is like file.visit for the recorded entries.
func (t *copiedTree) visit(_ *model.PlannedState, fn func(desired) error) error {
	for _, p := range t.entries {
		if err := fn(p); err != nil {
			return err
		}
	}
	return nil
}
