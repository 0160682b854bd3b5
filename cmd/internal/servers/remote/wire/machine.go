package wire

import "encoding/json"

// Machine contains a host's facts and environment.
type Machine struct {
	Facts   json.RawMessage        `json:"facts"`
	Ansible map[string]AnsibleFact `json:"ansible"` // the facts requested in Order.Ansible
	Environ []string               `json:"environ"`
	Boot    string                 `json:"boot"`            // boot id
	Mark    string                 `json:"mark"`            // fingerprint; equal for concurrent logins that reach the same state
	Names   []string               `json:"names,omitempty"` // inventory names of past applies, from Order.State

	NewName string `json:"-"` // set by the controller, to predict the facts after a hostname change
}

// AnsibleFact is a result of facts.ForAnsible, in a form that keeps its Go type across JSON. At most one field is set.
type AnsibleFact struct {
	Text   string              `json:"text,omitzero"`
	Number int                 `json:"number,omitzero"`
	Parts  map[string]string   `json:"parts,omitzero"`
	List   []map[string]string `json:"list,omitzero"`
	Files  map[string]any      `json:"files,omitzero"` // an error is encoded as an empty map, which also counts as unknown
}

// NewAnsibleFact wraps a result of facts.ForAnsible.
func NewAnsibleFact(answer any) (f AnsibleFact) {
	f.Text, _ = answer.(string)
	f.Number, _ = answer.(int)
	f.Parts, _ = answer.(map[string]string)
	f.List, _ = answer.([]map[string]string)
	f.Files, _ = answer.(map[string]any)
	return f
}

// Answer returns the value that was passed to NewAnsibleFact.
func (f AnsibleFact) Answer() any {
	switch {
	case f.Text != "":
		return f.Text
	case f.Number != 0:
		return f.Number
	case f.Parts != nil:
		return f.Parts
	case f.List != nil:
		return f.List
	case f.Files != nil:
		return f.Files
	}
	return nil
}
