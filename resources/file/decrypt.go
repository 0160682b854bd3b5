package file

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// decodeDecrypt makes the clear text of an encrypted source the content. The loader has decrypted it.
func (f *file) decodeDecrypt(b *model.Body) {
	switch v := b.Values["decrypt"]; {
	case v.Bool && !v.Default && (!b.Has("source") || f.download != nil || f.recurse):
		b.Refuse("decrypt", "decrypt is for a source that is one encrypted file of this machine", "set source to a file such as tls.key.age")
	case len(v.Items) == 1 && f.source != "":
		f.content, f.source = &v.Items[0].Text, ""
	case !b.Has("decrypt") && strings.HasSuffix(f.source, ".age") && !f.recurse:
		b.Warn("source", "the file is copied as it is, encrypted", "set decrypt: true for its clear text, or decrypt: false to keep it encrypted")
		b.Warnings[len(b.Warnings)-1].Note = true
	}
}
