package tested

import (
	"encoding/json"
	"net/netip"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Memory is what the state keeps of the tests. Only new keys may be added.
type Memory struct {
	List   *model.Access `json:"list,omitempty"`    // the last one that a run has accepted
	GetsIn bool          `json:"gets_in,omitempty"` // an admin got in at the last test

	Revoked    []RevokedKey `json:"revoked,omitempty"`  // the keys that runs have taken from admins
	Left       []string     `json:"left,omitempty"`     // the last addresses that have left from
	IsViolated bool         `json:"violated,omitempty"` // a violation stood at the last test

	Returned []ReturnedKey `json:"returned,omitempty"` // see returned.go

	// These three let the next run finish the work of one that is killed.
	Exposure *Exposure        `json:"exposure,omitempty"` // before changes that have not been judged
	Before   model.AccessRows `json:"before,omitempty"`   // the test before changes that have had no verdict
	Undoing  string           `json:"undoing,omitempty"`  // the run that is being undone
}

// DecodeMemory reverses Encode.
func DecodeMemory(text []byte) (m Memory) {
	if json.Unmarshal(text, &m) != nil {
		return Memory{} // the list then counts as new
	}
	return m
}

// Encode returns the text for the state.
func (m *Memory) Encode() []byte {
	text, _ := json.Marshal(m) // it has only texts and booleans
	return text
}

// IsEdited reports whether a list asks for something else than the former one.
func (m *Memory) IsEdited(list *model.Access) bool {
	if m.List == nil || m.List.Login != list.Login || m.List.OnlyFrom != list.OnlyFrom {
		return true
	}
	if (m.List.Others == nil) != (list.Others == nil) || !isSameSet(m.List.Others, list.Others) {
		return true
	}
	return !isSameSet(m.List.Admins, list.Admins) || !isSameSet(m.List.From, list.From)
}

func isSameSet(a, b []string) bool { return len(a) == len(b) && len(join(a, b)) == len(a) }

// IsNew reports whether the former list lacks an admin.
// With --no-state there is no former list, so each admin is new in each run.
func (m *Memory) IsNew(admin string) bool {
	return m.List == nil || !slices.Contains(m.List.Admins, admin)
}

// Moves reports whether a list replaces all addresses of the former one.
func (m *Memory) Moves(list *model.Access) bool {
	if m.List == nil || len(m.List.From) == 0 || len(list.From) == 0 {
		return false
	}
	return !slices.ContainsFunc(m.List.From, func(former string) bool { return covers(list.From, former) })
}

// covers reports whether one of some addresses and networks has all of another.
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
	network, _ := netip.ParsePrefix(text) // an invalid one contains nothing
	return network
}

// Join returns what a run has to test: a list together with the former one.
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
