package model

import (
	"encoding/json"
	"time"
)

// ListAsk is the input to a resource type that lists its existing objects for `settle capture`.
type ListAsk struct {
	Since time.Time // older objects came with the OS image
	Dirs  []string  // candidate directories: git checkouts and virtual environments
}

// Listing is the objects that a resource type found on the machine.
type Listing struct {
	Objects []Listed
	// Paths are the files that the type accounts for, regardless of Objects. A trailing slash includes everything below a
	// directory.
	Paths []string
	Notes []string // what the type found, but cannot express as a resource
}

// Listed is an existing object that no package created, in the form of a resource declaration.
type Listed struct {
	Object     Object // the object that this declaration would manage
	Name       string
	Properties json.RawMessage // JSON object of the non-default properties, in the type's order
	Secrets    []string        // names of the secret properties
	Paths      []string        // the files that this object accounts for, as in Listing.Paths
	Files      []string        // files below Paths that need their own resources, applied first
	Packages   []string        // required packages
	Notes      []string        // what the declaration lacks
	HasData    bool            // the object contains data that the declaration does not restore
	IsOwnable  bool            // the type supports pruning, and does not define its own `own` property
	IsDeclared bool            // the manifest already manages the object under another name
}
