package decode

import (
	"strings"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// decryptSource decrypts a resource's `source` if requested, and stores the plaintext as the only item of `decrypt`. A
// disabled resource needs no key, since its file may be meant for other hosts.
func (d *decoder) decryptSource(frame eval.Frame, v *schema.Vocabulary, body *model.Body, r *resource) {
	asked, source := body.Values["decrypt"], body.Values["source"]
	mayBeOn := len(r.deciding) > 0 && d.env.MayLackKeys() // over ssh, the controller must decrypt the file for the target host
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
