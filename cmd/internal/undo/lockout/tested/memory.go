package tested

import (
	"encoding/json"
	"net/netip"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Memory is the access test state that persists between runs. Existing JSON keys must not change.
type Memory struct {
	List   *model.Access `json:"list,omitempty"`    // the last `access` section that a run accepted
	GetsIn bool          `json:"gets_in,omitempty"` // an admin passed the last test

	Revoked    []RevokedKey `json:"revoked,omitempty"`  // ssh keys that runs removed from admins
	Left       []string     `json:"left,omitempty"`     // addresses recently removed from `from`
	IsViolated bool         `json:"violated,omitempty"` // the last test found a violation

	Returned []RestoredKey `json:"returned,omitempty"` // ssh keys restored by `settle undo`

	// These fields let the next run finish the work of a killed run.
	Exposure *OutsidersBaseline `json:"exposure,omitempty"` // who had access before the unverified changes
	Before   model.AccessRows   `json:"before,omitempty"`   // admin results before the unverified changes
	Undoing  string             `json:"undoing,omitempty"`  // id of the run being rolled back
}

// DecodeMemory parses the output of Encode.
func DecodeMemory(text []byte) (m Memory) {
	if json.Unmarshal(text, &m) != nil {
		return Memory{} // the `access` section then counts as new
	}
	return m
}

// Encode returns m as JSON for the state directory.
func (m *Memory) Encode() []byte {
	text, _ := json.Marshal(m) // cannot fail: only strings and booleans
	return text
}

// IsEdited reports whether list differs from the stored `access` section, ignoring order. It also ignores `login`,
// because its default has changed, and the first run after that upgrade would count as an edit. A new `login` takes
// effect in the next run that changes something.
func (m *Memory) IsEdited(list *model.Access) bool {
	if m.List == nil || m.List.OnlyFrom != list.OnlyFrom {
		return true
	}
	if (m.List.Others == nil) != (list.Others == nil) || !isSameSet(m.List.Others, list.Others) {
		return true
	}
	return !isSameSet(m.List.Admins, list.Admins) || !isSameSet(m.List.From, list.From)
}

func isSameSet(a, b []string) bool { return len(a) == len(b) && len(join(a, b)) == len(a) }

// IsNew reports whether admin is missing from the stored `access` section. With --no-state nothing is stored, so every
// admin is new in every run.
func (m *Memory) IsNew(admin string) bool {
	return m.List == nil || !slices.Contains(m.List.Admins, admin)
}

// ReplacesAllAddresses reports whether list replaces all previously stored `from` addresses.
func (m *Memory) ReplacesAllAddresses(list *model.Access) bool {
	if m.List == nil || len(m.List.From) == 0 || len(list.From) == 0 {
		return false
	}
	return !slices.ContainsFunc(m.List.From, func(former string) bool { return covers(list.From, former) })
}

// covers reports whether an address or network in from fully contains other.
func covers(from []string, other string) bool {
	inner := parseNetwork(other)
	return slices.ContainsFunc(from, func(text string) bool {
		outer := parseNetwork(text)
		return text == other || outer.Contains(inner.Addr()) && outer.Bits() <= inner.Bits()
	})
}

func parseNetwork(text string) netip.Prefix {
	if address, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(address, address.BitLen())
	}
	network, _ := netip.ParsePrefix(text) // an invalid prefix contains no address
	return network
}

// Join returns what a run must test: the admins and addresses in list, plus the stored ones.
func (m *Memory) Join(list *model.Access) *model.Access {
	if m.List == nil {
		return list
	}
	return &model.Access{Admins: join(list.Admins, m.List.Admins), From: join(list.ListAddresses(), m.List.ListAddresses()), Login: list.Login}
}

func join(first, second []string) []string {
	others := slices.DeleteFunc(slices.Clone(second), func(text string) bool { return slices.Contains(first, text) })
	return slices.Concat(first, others)
}
