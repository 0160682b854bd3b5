package wire

import "encoding/json"

// Machine holds the facts and the environment of a host.
type Machine struct {
	Facts   json.RawMessage        `json:"facts"`
	Ansible map[string]AnsibleFact `json:"ansible"` // those that the order has named
	Environ []string               `json:"environ"`
	Boot    string                 `json:"boot"`            // the id of its boot
	Mark    string                 `json:"mark"`            // equal for two logins that reach the same state at the same time
	Names   []string               `json:"names,omitempty"` // under which it has been applied, in the state of the order

	NewName string `json:"-"` // set by the operator, to foresee the facts after a change of the hostname
}

// AnsibleFact is an answer of facts.ForAnsible, in a form that keeps its type. At most one field is set.
type AnsibleFact struct {
	Text   string              `json:"text,omitzero"`
	Number int                 `json:"number,omitzero"`
	Parts  map[string]string   `json:"parts,omitzero"`
	List   []map[string]string `json:"list,omitzero"`
	Files  map[string]any      `json:"files,omitzero"` // an error arrives as an empty map, which is unknown too
}

// NewAnsibleFact returns the form of an answer.
func NewAnsibleFact(answer any) (f AnsibleFact) {
	f.Text, _ = answer.(string)
	f.Number, _ = answer.(int)
	f.Parts, _ = answer.(map[string]string)
	f.List, _ = answer.([]map[string]string)
	f.Files, _ = answer.(map[string]any)
	return f
}

// Answer reverses NewAnsibleFact.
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
