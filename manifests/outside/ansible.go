package outside

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// Ansible is the value of the manifest's `ansible` key, which selects the ansible-core version that Jinja emulates. If it
// is "", Jinja follows 2.14 and adds a note wherever 2.19 would differ.
type Ansible string

// The valid values of the `ansible` key.
const (
	Ansible214 Ansible = "2.14"
	Ansible219 Ansible = "2.19"
)

// ReadAnsible returns a manifest's `ansible` key without validating it. The loader reports an invalid value.
func ReadAnsible(root *yaml.Node) Ansible {
	if n := parse.Lookup(root, "ansible"); n != nil {
		return Ansible(n.Value)
	}
	return ""
}

// ChooseAnsible is the suggestion for every note that setting the `ansible` key would silence.
const ChooseAnsible = `write ansible: "2.19" in the manifest, or ansible: "2.14" for an earlier Ansible`

// Managed is the ansible_managed setting from ansible.cfg. The zero value means that it is not set.
type Managed struct {
	Text  string `json:"text"`
	Place string `json:"place"` // the file and the line, for messages

	Problem string `json:"problem,omitempty"` // why the file cannot be read
}
