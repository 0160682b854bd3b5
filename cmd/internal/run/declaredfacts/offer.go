package declaredfacts

import (
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Gathering is the answer of one host to settle gather.
type Gathering struct {
	Offers  map[string]Offer     `json:"offers"` // by the name of the fact
	Reads   []manifests.PeerFact `json:"reads"`  // as in manifests.Peers
	Missing []manifests.PeerFact `json:"missing"`

	IsIncomplete bool `json:"incomplete"` // a value was not known, so the manifest may read more
}

// Offer is the value of a fact for other hosts, or why there is none.
type Offer struct {
	JSON       string `json:"json"`
	IsDefault  bool   `json:"default"`
	IsDeclared bool   `json:"declared"` // under facts; a built-in fact is never a secret
	Problem    string `json:"problem"`
}

// Screen withdraws an offer that has a secret. Both the host and the operator call it, because each knows
// secrets that the other lacks.
func (o Offer) Screen(redact func(string) string) Offer {
	if o.Problem != "" {
		return Offer{Problem: redact(o.Problem)}
	}
	if o.IsDeclared && hasSecret(o.JSON, redact) {
		return Offer{Problem: "its value contains a secret"}
	}
	return o
}

func hasSecret(encoded string, redact func(string) string) bool {
	has := redact(encoded) != encoded                            // also in the keys of a map
	v, _ := outside.ParseFact(encoded, "json", &budget.Budget{}) // the file takes no value that does not parse
	value.EachScalar(v, func(scalar any) {
		text, _ := value.Text(scalar)
		has = has || redact(text) != text
	})
	return has
}
