package outside

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// Ansible is the value of the manifest's key ansible: the version of ansible-core whose results Jinja gives.
// Without the key it is "": the results are those of 2.14, and a difference from 2.19 gets a note.
type Ansible string

// The values of the key.
const (
	Ansible214 Ansible = "2.14"
	Ansible219 Ansible = "2.19"
)

// ReadAnsible returns the key of a manifest as it is written. Loading reports a wrong value.
func ReadAnsible(root *yaml.Node) Ansible {
	if n := parse.Lookup(root, "ansible"); n != nil {
		return Ansible(n.Value)
	}
	return ""
}

// ChooseAnsible is the suggestion of each note that the key ends.
const ChooseAnsible = `write ansible: "2.19" in the manifest, or ansible: "2.14" for an earlier Ansible`

// Managed is the setting ansible_managed of an ansible.cfg. The zero value stands for none.
type Managed struct {
	Text  string `json:"text"`
	Place string `json:"place"` // the file and the line, for messages

	Problem string `json:"problem,omitempty"` // why the file cannot be read
}
