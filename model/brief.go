package model

// RoleInstance is an instance of a role that the manifest declares itself.
type RoleInstance struct {
	ID         string `json:"id"`
	Properties string `json:"properties,omitempty"` // those that the manifest gives, as people read them
}

// Brief holds what lets a report for people leave details out. It is no part of the JSON document.
type Brief struct {
	Role     RoleInstance `json:"role,omitzero"`      // as in Resource
	Defaults []string     `json:"defaults,omitempty"` // as in Resource

	Diff   string `json:"diff,omitempty"`   // a shorter form of the diff; "" for none
	Alters bool   `json:"alters,omitempty"` // acting also changes or removes other objects that exist

	// A resource that a plan cannot check until earlier ones have run has these in place of its reason.
	Reason string `json:"reason,omitempty"` // it names only the first of them
	Error  string `json:"error,omitempty"`  // of the check; "" when it lacks a program, which is installed or gets a note
}
