package manifests

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// readAnsible reads the top-level key `ansible`. It allows no expressions, because the values of variables depend on it.
func (r keyReader) readAnsible(k *keys, n *yaml.Node) {
	if version := outside.Ansible(n.Value); version != outside.Ansible214 && version != outside.Ansible219 {
		r.file.Refuse(r.sink, n, `ansible: want "2.14" or "2.19", got `+parse.Describe(n), `write "2.19" for ansible-core 2.19 and later, and "2.14" for earlier versions`)
		return
	}
	k.values["ansible"] = model.Value{Pos: r.file.Pos(n), Text: n.Value, Quoted: true}
}
