package capture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/bounded"
)

// isSource reports whether capture may overwrite the project file name. If a remote host supplied the name, it must be
// under a files directory or be the `source` of a file resource.
func (w *writer) isSource(name string) bool {
	switch {
	case !filepath.IsLocal(name) || name != filepath.Clean(name):
		return false
	case !w.IsRemote || strings.Contains("/"+name, "/files/"):
		return true
	}
	return w.Loaded != nil && slices.ContainsFunc(w.Loaded.Resources, func(r model.Resource) bool {
		return r.Type == "file" && disk.IsWithin(filepath.Join(w.Loaded.Dir, name), r.FindSource())
	})
}

// takeBack copies a file that was edited by hand on the machine back to its `source` in the project.
func (w *writer) takeBack(ctx context.Context, edit model.HandEdit) error {
	if edit.Source == "" { // already listed in Capture.Refused
		return nil
	}
	if !w.isSource(edit.Source) {
		return fmt.Errorf("the host names %q as its source, which is not below files/: copy the file by hand", edit.Source)
	}
	name := w.path(edit.Source)
	former, err := bounded.ReadFile(name, bounded.Data)
	if err != nil {
		return err
	}
	data, err := w.encodeEdit(edit, former)
	if err != nil {
		return err
	}
	if bytes.Equal(data, former) {
		w.Notes = append(w.Notes, name+" equals "+edit.Path+" already")
		return nil
	}
	return w.replaceSource(ctx, edit, former, data)
}

// replaceSource overwrites the source with data. It refuses if the source is newer than the edit on the machine, because it
// may contain an intended change, such as revoked access.
func (w *writer) replaceSource(ctx context.Context, edit model.HandEdit, former, data []byte) error {
	name := w.path(edit.Source)
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	committed, reason := checkout.FindCommitTime(ctx, name), "git has the previous text"
	if info.ModTime().After(edit.Written) && (committed.IsZero() || committed.Add(time.Second).After(edit.Written)) { // a git clone resets mtimes, so check the commit time too
		return fmt.Errorf("%s is newer than the file on the machine, so it may have a change of its own: compare them, then touch %s and capture again. An apply would drop the hand edit", name, edit.Path)
	}
	if committed.IsZero() {
		reason, err = w.keepFormer(edit.Source, former)
	}
	if err == nil {
		err = overwrite(name, data)
	}
	if err != nil {
		return err
	}
	if edit.MayBeAhead {
		w.Notes = append(w.Notes, name+" had changed since settle wrote "+edit.Path+". Unless a capture did that, the change is gone: compare it with the previous text")
	}
	if w.IsOfSite {
		reason += "; each host that has this resource gets the edit"
	}
	w.Replaced = append(w.Replaced, model.Remark{ID: name, Reason: reason})
	if !edit.IsEncrypted {
		w.Clear = append(w.Clear, name)
	}
	return nil
}

// encodeEdit returns the new content of the source file, encrypted if necessary. If the plaintext is unchanged, it returns
// former.
func (w *writer) encodeEdit(edit model.HandEdit, former []byte) ([]byte, error) {
	name := w.path(edit.Source)
	switch {
	case vault.Is(former):
		return nil, errors.New("its source is a vault: make the edit with ansible-vault edit " + name)
	case !edit.IsEncrypted && edit.Secret != "" && !w.isPlain(edit.Path):
		return nil, fmt.Errorf("%s, and %s is not encrypted: encrypt that file and write decrypt: true, or give --plain %s", edit.Secret, name, edit.Path)
	case !edit.IsEncrypted:
		return edit.Bytes, nil
	}
	text, err := w.Keys.Decrypt(former)
	if err == nil && bytes.Equal(text, edit.Bytes) {
		return former, nil
	}
	to, err := encrypted.ReadRecipients(name)
	if err != nil {
		return nil, err
	}
	return encrypted.Encrypt(edit.Bytes, to)
}

// keepFormer backs up a source file that is not committed to git, since it may contain unapplied changes. It returns a
// message with the backup's path.
func (w *writer) keepFormer(source string, former []byte) (string, error) {
	kept := findFree("captured/replaced/"+source+".former", "-", w.has)
	err := w.create(kept, nil)
	if err == nil { // the source may be private
		err = errors.Join(w.root.Chmod(kept, 0o600), overwrite(w.path(kept), former))
	}
	return "the previous text is in " + w.path(kept), err
}
