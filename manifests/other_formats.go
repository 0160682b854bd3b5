package manifests

import (
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// seeTopic begins the suggestion for a file of another tool.
const seeTopic = `to convert it, see settle help `

// refuseOtherFormat refuses a file of another format with one problem, in place of one for
// each of its keys. It returns false for a file that may be a manifest.
func (r keyReader) refuseOtherFormat(n *yaml.Node) bool {
	if n.Kind == yaml.SequenceNode {
		if isPlaybook(n) {
			r.file.Refuse(r.sink, n, "this looks like an Ansible playbook, not a manifest", seeTopic+"from-ansible")
			return true
		}
		return false
	}
	if n.Kind != yaml.MappingNode {
		return false
	}
	switch schema := parse.Lookup(n, "schema"); {
	case schema != nil && schema.Value == model.SavedSchema:
		r.file.Refuse(r.sink, schema, "this is a saved plan, not a manifest", "apply it with settle apply --plan "+shelltext.Quote(r.file.Path))
	case schema != nil && strings.HasPrefix(schema.Value, "settle."):
		r.file.Refuse(r.sink, schema, fmt.Sprintf("this is output of settle (%s), not a manifest", schema.Value), "name the manifest")
	case hasKeys(n, "version", "tasks"):
		r.file.Refuse(r.sink, n, "this looks like a Taskfile, not a manifest", seeTopic+"migrating")
	default:
		return false
	}
	return true
}

// isPlaybook reports whether a list begins with a play of Ansible.
func isPlaybook(n *yaml.Node) bool {
	if len(n.Content) == 0 {
		return false
	}
	play := parse.Target(n.Content[0])
	return hasKeys(play, "hosts", "tasks") || hasKeys(play, "hosts", "roles")
}

// hasKeys reports whether a node is a map with all of some keys.
func hasKeys(n *yaml.Node, keys ...string) bool {
	for _, key := range keys {
		if n.Kind != yaml.MappingNode || parse.Lookup(n, key) == nil {
			return false
		}
	}
	return true
}
