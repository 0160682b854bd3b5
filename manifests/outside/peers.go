package outside

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// FactVariable and the name of a fact make the variable of an Inventory that holds the gathered value, as JSON.
const FactVariable = "@facts."

// PeerFact names a fact of another host. The name is that of a built-in fact, interfaces.NAME, one of
// Ansible's with its prefix, that of a declared fact, declared/NAME, or TYPE#INSTANCE/NAME.
type PeerFact struct {
	Host string `json:"host"`
	Name string `json:"name"`
}

// String returns the fact as messages name it.
func (p PeerFact) String() string { return p.Name + " of " + p.Host }

// No declared fact has such an id, because its name begins with a letter.
const peerPrefix = model.FactType + "#@"

// ID returns the id under which a resource waits for the fact when its value is missing.
func (p PeerFact) ID() string { return peerPrefix + p.Host + "/" + p.Name }

// IsPeerFact reports whether the id of a fact is that of a PeerFact.
func IsPeerFact(id string) bool { return strings.HasPrefix(id, peerPrefix) }
