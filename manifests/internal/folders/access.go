package folders

import "gopkg.in/yaml.v3"

// accessKey is the internal type.yaml key that sets program.Type.Access. Only library types and copies of them use it.
const accessKey = "x-settle-access"

func (r reader) readAccess(n *yaml.Node) {
	if err := n.Decode(&r.folder.access); err != nil {
		r.refuse(accessKey, n, err.Error(), "this key is internal to settle, so leave it out")
	}
}
