package file

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"

	"github.com/settle-cm/settle/model"
)

// decodeDecrypt makes the clear text of an encrypted source the content. The loader has decrypted it.
func (f *file) decodeDecrypt(b *model.Body) {
	switch v := b.Values["decrypt"]; {
	case v.Bool && !v.Default && (!b.Has("source") || f.download != nil || f.recurse):
		b.Refuse("decrypt", "decrypt is for a source that is one encrypted file of this machine", "set source to a file such as tls.key.age")
	case len(v.Items) == 1 && f.source != "":
		f.decrypted = map[string]string{f.source: fmt.Sprintf("%x", sha256.Sum256([]byte(v.Items[0].Text)))}
		f.content, f.source = &v.Items[0].Text, ""
	case !b.Has("decrypt") && strings.HasSuffix(f.source, ".age") && !f.recurse:
		b.Warn("source", "the file is copied as it is, encrypted", "set decrypt: true for its clear text, or decrypt: false to keep it encrypted")
		b.Warnings[len(b.Warnings)-1].Note = true
	}
}

// noteVault notes a vault in a tree, because Ansible would copy its clear text. The loader notes a single file.
func (f *file) noteVault(s *summary, c *comparison) {
	const header = "$ANSIBLE_VAULT;"
	if !f.recurse || c.source == "" || !c.showsContent {
		return
	}
	r, _, err := c.open(&f.w.Disk)
	if err != nil {
		return // the copy reports it
	}
	defer r.Close()
	if start, _ := io.ReadAll(io.LimitReader(r, int64(len(header)))); string(start) == header {
		s.notes = append(s.notes, c.path+" is copied as it is, encrypted with ansible-vault; for its clear text, give it a resource of its own with decrypt: true")
	}
}
