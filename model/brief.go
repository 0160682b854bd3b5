package model

// RoleInstance is an instance of a role that the manifest declares itself.
type RoleInstance struct {
	ID    string  `json:"id"`
	Given []Given `json:"given,omitempty"` // in the order of the manifest
}

// Given is a property that the manifest gives to an instance.
type Given struct {
	Name  string `json:"name"`
	Value string `json:"value"` // as people read it; *** for a secret
}

// Brief holds what lets a report for people leave details out. It is no part of the JSON document.
type Brief struct {
	// These are as in Resource.
	Role     RoleInstance `json:"role,omitzero"`
	Defaults []string     `json:"defaults,omitempty"`
	IsKnown  bool         `json:"known,omitempty"`

	Diff   string `json:"diff,omitempty"`   // a shorter form of the diff; "" for none
	Alters bool   `json:"alters,omitempty"` // acting also changes or removes other objects that exist

	// A resource that a plan cannot check until earlier ones have run has these in place of its reason.
	Reason string `json:"reason,omitempty"` // it names only the first of them
	Error  string `json:"error,omitempty"`  // of the check; "" when it only lacks a program, or an object that they create
}
