package model

import "slices"

// CheckAccess is the report id of the login test that the manifest's `access` key configures.
const CheckAccess = CheckPrefix + "settle/access"

// DefaultAccessFrom represents a client on the internet if `access` lists no address. It is a reserved documentation
// address.
const DefaultAccessFrom = "198.51.100.1"

// Access is the manifest's `access` key: who must be able to log in and become root, and from where.
type Access struct {
	Admins []string `json:"admins"`
	From   []string `json:"from,omitempty"`  // client addresses and networks, in canonical form
	Login  bool     `json:"login,omitempty"` // also test a real login, with a one-time key

	Others   []string `json:"others,omitzero"`     // other accounts allowed to become root; nil if `others` is absent
	OnlyFrom bool     `json:"only_from,omitempty"` // the firewall must block ssh from everywhere but From

	Pos       Pos            `json:"-"`
	Places    map[string]Pos `json:"-"` // source position of each admin and address
	IsUnknown bool           `json:"-"` // a value could not be evaluated yet, so the lists are incomplete
}

// ListAddresses returns the client addresses to test logins from.
func (a *Access) ListAddresses() []string {
	if len(a.From) == 0 {
		return []string{DefaultAccessFrom}
	}
	return a.From
}

// AccessResult is whether an admin can log in and become root.
type AccessResult string

// The results of a login test.
const (
	AccessRoot    AccessResult = "root"
	AccessNo      AccessResult = "no"
	AccessUnknown AccessResult = "unknown"
)

// AccessRow is the result of the login test for one admin from one address.
type AccessRow struct {
	Admin  string       `json:"admin"`
	From   string       `json:"from"`
	Result AccessResult `json:"result"`
	Reason string       `json:"reason"` // "" for AccessRoot
}

// AccessRows is a list of login test results.
type AccessRows []AccessRow

// Has reports whether any row has the given result.
func (rows AccessRows) Has(result AccessResult) bool {
	return slices.ContainsFunc(rows, func(r AccessRow) bool { return r.Result == result })
}

// Filter returns the rows for which isChosen is true.
func (rows AccessRows) Filter(isChosen func(AccessRow) bool) AccessRows {
	return slices.DeleteFunc(slices.Clone(rows), func(r AccessRow) bool { return !isChosen(r) })
}

// OfAdmin returns the rows of one admin.
func (rows AccessRows) OfAdmin(name string) AccessRows {
	return rows.Filter(func(r AccessRow) bool { return r.Admin == name })
}

// ShutsOut reports whether an admin is locked out: no address works, and at least one definitely fails.
func (rows AccessRows) ShutsOut(name string) bool {
	own := rows.OfAdmin(name)
	return own.Has(AccessNo) && !own.Has(AccessRoot)
}
