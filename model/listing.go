package model

import (
	"encoding/json"
	"time"
)

// ListAsk is what a type is told when it lists its objects.
type ListAsk struct {
	Since time.Time // what is older came with the image
	Dirs  []string  // that may be objects: checkouts and virtual environments
}

// Listing is what a type finds on the machine.
type Listing struct {
	Objects []Listed
	// Paths are those that the type speaks for, whatever its objects are. One that ends
	// with a slash stands for the directory and all below it.
	Paths []string
	Notes []string // what the type has seen, and cannot declare
}

// Listed is an object that no package has made, as its type would declare it.
type Listed struct {
	Object     Object // that a resource with this name and these properties claims
	Name       string
	Properties json.RawMessage // an object of those that differ from their defaults, in the order of the type
	Secrets    []string        // the names of the properties that are secret
	Paths      []string        // that it speaks for, as in Listing
	Files      []string        // below Paths, but files of their own, which have to be there first
	Packages   []string        // that it needs
	Notes      []string        // what the declaration lacks
	HasData    bool            // it holds data that the declaration does not bring back
	IsOwnable  bool            // its type prunes, and has no property own of its own
	IsDeclared bool            // a resource of the manifest has the same object under another name
}
