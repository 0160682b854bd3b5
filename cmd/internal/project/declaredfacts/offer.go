package declaredfacts

import (
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Gathering is one host's response to settle gather, which collects the facts that hosts share.
type Gathering struct {
	Offers  map[string]Offer     `json:"offers"` // by fact name
	Reads   []manifests.PeerFact `json:"reads"`  // see manifests.Peers
	Missing []manifests.PeerFact `json:"missing"`

	IsIncomplete bool `json:"incomplete"` // a value was unknown, so Reads may be incomplete
}

// Offer is the value of a fact that a host shares with other hosts, or the reason why it has no value.
type Offer struct {
	JSON       string `json:"json"`
	IsDefault  bool   `json:"default"`
	IsDeclared bool   `json:"declared"` // declared under `facts`; built-in facts are never secret
	Problem    string `json:"problem"`
}

// RejectSecrets replaces the offer with an error if its value contains a secret. Both the host and the controller call it, because
// each has secrets that the other lacks.
func (o Offer) RejectSecrets(redact func(string) string) Offer {
	if o.Problem != "" {
		return Offer{Problem: redact(o.Problem)}
	}
	if o.IsDeclared && hasSecret(o.JSON, redact) {
		return Offer{Problem: "its value contains a secret"}
	}
	return o
}

func hasSecret(encoded string, redact func(string) string) bool {
	has := redact(encoded) != encoded                            // this also covers map keys
	v, _ := outside.ParseFact(encoded, "json", &budget.Budget{}) // the facts file rejects unparsable values anyway
	value.EachScalar(v, func(scalar any) {
		text, _ := value.Text(scalar)
		has = has || redact(text) != text
	})
	return has
}
