package model

import "slices"

// CheckAccess is the id under which a report has the test of the key access.
const CheckAccess = CheckPrefix + "settle/access"

// DefaultAccessFrom stands for the internet when the key access names no address. It is reserved for documentation.
const DefaultAccessFrom = "198.51.100.1"

// Access is the key access: who must be able to log in and become root, and from where.
type Access struct {
	Admins []string `json:"admins"`
	From   []string `json:"from,omitempty"`  // addresses and networks, in their canonical form
	Login  bool     `json:"login,omitempty"` // the test also logs in, with a one-time key

	Others   []string `json:"others,omitzero"`     // the further accounts that may become root; nil without the key
	OnlyFrom bool     `json:"only_from,omitempty"` // the firewall has to close sshd to all but From

	Pos       Pos            `json:"-"`
	Places    map[string]Pos `json:"-"` // of each admin and each address
	IsUnknown bool           `json:"-"` // a value is not known in this load, so the lists are not complete
}

// ListAddresses returns the addresses to test.
func (a *Access) ListAddresses() []string {
	if len(a.From) == 0 {
		return []string{DefaultAccessFrom}
	}
	return a.From
}

// AccessResult says whether an admin gets in.
type AccessResult string

// The results of a row.
const (
	AccessRoot    AccessResult = "root"
	AccessNo      AccessResult = "no"
	AccessUnknown AccessResult = "unknown"
)

// AccessRow is the test of one admin from one address.
type AccessRow struct {
	Admin  string       `json:"admin"`
	From   string       `json:"from"`
	Result AccessResult `json:"result"`
	Reason string       `json:"reason"` // "" for AccessRoot
}

// AccessRows are the rows of one test, or some of them.
type AccessRows []AccessRow

// Has reports whether a row has a result.
func (rows AccessRows) Has(result AccessResult) bool {
	return slices.ContainsFunc(rows, func(r AccessRow) bool { return r.Result == result })
}

// Filter returns the chosen rows.
func (rows AccessRows) Filter(isChosen func(AccessRow) bool) AccessRows {
	return slices.DeleteFunc(slices.Clone(rows), func(r AccessRow) bool { return !isChosen(r) })
}

// OfAdmin returns the rows of one admin.
func (rows AccessRows) OfAdmin(name string) AccessRows {
	return rows.Filter(func(r AccessRow) bool { return r.Admin == name })
}

// ShutsOut reports whether an admin gets in from no address, and is refused from at least one.
func (rows AccessRows) ShutsOut(name string) bool {
	own := rows.OfAdmin(name)
	return own.Has(AccessNo) && !own.Has(AccessRoot)
}
