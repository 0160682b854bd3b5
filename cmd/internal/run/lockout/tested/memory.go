package tested

import (
	"encoding/json"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Memory is what the state keeps of the tests. Only new keys may be added.
type Memory struct {
	List   *model.Access `json:"list,omitempty"`    // the last one that a run has accepted
	GetsIn bool          `json:"gets_in,omitempty"` // an admin got in at the last test

	// These two let the next run finish the work of one that is killed.
	Before  model.AccessRows `json:"before,omitempty"`  // the test before changes that have had no verdict
	Undoing string           `json:"undoing,omitempty"` // the run that is being undone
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
	if m.List == nil || m.List.Login != list.Login {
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
	return !slices.ContainsFunc(list.From, func(address string) bool { return slices.Contains(m.List.From, address) })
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
