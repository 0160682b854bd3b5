package decode

import (
	"strings"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// decryptSource decrypts the source of a resource that asks for it. The clear text becomes the item of the
// property that is ForDecrypt. A resource that is off needs no key: its file may be for other machines only.
func (d *decoder) decryptSource(frame eval.Frame, v *schema.Vocabulary, body *model.Body, r *resource) {
	asked, source := body.Values["decrypt"], body.Values["source"]
	mayBeOn := len(r.deciding) > 0 && d.env.MayLackKeys() // the operator of a run over ssh has to open it for the host
	switch {
	case source.Text == "", strings.Contains(source.Text, "://"), body.Off && !mayBeOn:
		return
	case v.ByName["decrypt"] == nil || v.ByName["decrypt"].Purpose != model.ForDecrypt:
		return
	case body.Has("ensure") && body.Text("ensure") != "present", body.Bool("recurse"):
		return
	case !body.Has("decrypt"), asked.Bool && asked.Default && !strings.HasSuffix(source.Text, ".age"):
		if !d.env.DecryptsVault(frame.In("source"), source, asked.Bool) {
			return
		}
	case !asked.Bool:
		return
	}
	text, _ := d.env.DecryptSource(frame.In("source"), source)
	asked.Items = []model.Value{{Pos: source.Pos, Text: text, Quoted: true}}
	body.Values["decrypt"] = asked
	body.Values["sensitive"] = model.Value{Pos: asked.Pos, Text: "true", Bool: true}
}
