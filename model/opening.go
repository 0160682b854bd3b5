package model

import "slices"

// The report ids of the tests for unwanted access, which `others` and `only_from` under `access` configure.
const (
	CheckOthers   = CheckPrefix + "settle/others"
	CheckOnlyFrom = CheckPrefix + "settle/only_from"
)

// AccessOpen is the result of a confirmed [Opening]. An unconfirmed one has AccessUnknown.
const AccessOpen AccessResult = "open"

// Opening is access that the test for unwanted logins found: an account that can become root over ssh, or an address that
// can reach sshd.
type Opening struct {
	Account    string       `json:"account,omitempty"`
	Key        string       `json:"key,omitempty"`  // the entry of OpeningQuery.Keys that can log in to Account
	From       string       `json:"from,omitempty"` // a client address; set instead of Account
	Result     AccessResult `json:"result"`
	Reason     string       `json:"reason"`
	Suggestion string       `json:"suggestion"` // how to block this access
}

// Openings is a list of Opening values.
type Openings []Opening

// Filter returns the openings for which isChosen is true.
func (all Openings) Filter(isChosen func(Opening) bool) Openings {
	return slices.DeleteFunc(slices.Clone(all), func(o Opening) bool { return !isChosen(o) })
}

// IsOpen reports whether the test confirmed the access.
func (o Opening) IsOpen() bool { return o.Result == AccessOpen }

// Redact hides secrets in the openings, like Report.Redact. `settle access` prints them without a Report.
func (all Openings) Redact(redact func(string) string) {
	for i := range all {
		o := &all[i]
		redactTexts(redact, &o.Account, &o.Key, &o.From, &o.Reason, &o.Suggestion)
	}
}

// OpeningQuery specifies which accounts, keys and addresses to test for unwanted access.
type OpeningQuery struct {
	From []string // the allowed addresses; see Access.From

	Accounts      []string // accounts to test with all their keys and passwords
	TriesAllLocal bool     // also test every local account that is not in Allowed
	Allowed       []string
	Keys          []string // key fingerprints to test on each local account that authorizes them

	TriesInternet bool     // test the firewall with a sample IPv4 and a sample IPv6 address
	Addresses     []string // addresses and networks to test the firewall with, unless From covers them
}

// IsEmpty reports whether the query has nothing to test.
func (q *OpeningQuery) IsEmpty() bool {
	return !q.TriesAllLocal && !q.TriesInternet && len(q.Accounts)+len(q.Keys)+len(q.Addresses) == 0
}

// AccessSurvey is a snapshot of the admins' ssh keys and the firewall's ssh rules. A run compares the snapshots before and
// after its changes, to find which access it meant to revoke.
type AccessSurvey struct {
	Keys        map[string][]string `json:"keys,omitempty"`   // key fingerprints by readable admin; none for a disabled account
	NarrowRules []string            `json:"narrow,omitempty"` // firewall rules that open ssh to specific addresses
	Places      []KeyPlace          `json:"places,omitempty"` // the files that contain Keys
}

// KeyPlace is the file from which sshd reads one of an account's authorized keys.
type KeyPlace struct {
	Account string `json:"account"`
	Key     string `json:"key"` // the key's fingerprint
	File    string `json:"file"`
}
