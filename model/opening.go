package model

import "slices"

// The ids under which a report has the tests of who must stay out.
const (
	CheckOthers   = CheckPrefix + "settle/others"
	CheckOnlyFrom = CheckPrefix + "settle/only_from"
)

// AccessOpen is the result of an [Opening] that the test has found. Any other one has AccessUnknown.
const AccessOpen AccessResult = "open"

// Opening is a way into the machine: an account that gets root over ssh, or an address that reaches sshd.
type Opening struct {
	Account    string       `json:"account,omitempty"`
	Key        string       `json:"key,omitempty"`  // one of OpeningQuery.Keys, which opens Account
	From       string       `json:"from,omitempty"` // set in place of Account
	Result     AccessResult `json:"result"`
	Reason     string       `json:"reason"`
	Suggestion string       `json:"suggestion"` // how to close it
}

// Openings are those of one test, or some of them.
type Openings []Opening

// Filter returns the chosen openings.
func (all Openings) Filter(isChosen func(Opening) bool) Openings {
	return slices.DeleteFunc(slices.Clone(all), func(o Opening) bool { return !isChosen(o) })
}

// IsOpen reports whether the test could tell, and has got in.
func (o Opening) IsOpen() bool { return o.Result == AccessOpen }

// Redact is the part of Report.Redact for the violations, which settle access prints alone.
func (all Openings) Redact(redact func(string) string) {
	for i := range all {
		o := &all[i]
		redactTexts(redact, &o.Account, &o.Key, &o.From, &o.Reason, &o.Suggestion)
	}
}

// OpeningQuery says which openings to look for.
type OpeningQuery struct {
	From []string // as in Access

	Accounts      []string // to test with each key and password that they have
	TriesAllLocal bool     // test each local account in that way, apart from Allowed
	Allowed       []string
	Keys          []string // fingerprints of keys to try on each local account that has them

	TriesInternet bool     // test the firewall with a sample address of each version of IP
	Addresses     []string // test it with these addresses and networks, as far as From lacks them
}

// IsEmpty reports whether a query asks for nothing.
func (q *OpeningQuery) IsEmpty() bool {
	return !q.TriesAllLocal && !q.TriesInternet && len(q.Accounts)+len(q.Keys)+len(q.Addresses) == 0
}

// AccessSurvey is what a run reads before and after its changes, to learn what it has meant to close.
type AccessSurvey struct {
	Keys        map[string][]string `json:"keys,omitempty"`   // the fingerprints of each admin who could be read; a closed account has none
	NarrowRules []string            `json:"narrow,omitempty"` // of the firewall, which open sshd to some addresses
	Places      []KeyPlace          `json:"places,omitempty"` // of Keys
}

// KeyPlace is a file in which sshd finds a key of an account.
type KeyPlace struct {
	Account string `json:"account"`
	Key     string `json:"key"` // its fingerprint
	File    string `json:"file"`
}
