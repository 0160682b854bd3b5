package outside

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// FactVariable is the prefix that turns a fact's name into the Inventory variable with its gathered value, as JSON.
const FactVariable = "@facts."

// PeerFact identifies a fact of another host. Name is a built-in or declared fact, interfaces.NAME, ansible_NAME,
// declared/NAME or TYPE#INSTANCE/NAME.
type PeerFact struct {
	Host string `json:"host"`
	Name string `json:"name"`
}

// String formats the fact for messages.
func (p PeerFact) String() string { return p.Name + " of " + p.Host }

// peerPrefix starts the id of a PeerFact. It cannot clash with a declared fact, whose name begins with a letter.
const peerPrefix = model.FactType + "#@"

// ID returns the fact id that a resource depends on while the value is missing.
func (p PeerFact) ID() string { return peerPrefix + p.Host + "/" + p.Name }

// IsPeerFact reports whether a fact id came from PeerFact.ID.
func IsPeerFact(id string) bool { return strings.HasPrefix(id, peerPrefix) }
