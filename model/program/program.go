// Package program describes the resource types that have a program. The loader reads such a
// description from a type's folder, and package resources runs the program. It does no IO.
package program

import (
	"io/fs"
	"regexp"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Type is the part of a type's folder that all of its instances share. The records of undo store it as JSON,
// so its keys stay as they are.
type Type struct {
	Name       string     `json:"name"`
	Files      fs.FS      `json:"-"`          // the folder
	Dir        string     `json:"dir"`        // the absolute path of the folder; "" for a type that settle ships
	Shared     []string   `json:"shared"`     // the absolute paths of the files that it has from outside of Dir
	File       string     `json:"file"`       // the program, as a path in Files
	Properties []Property `json:"properties"` // in the order of the folder, without name and ensure
	// Identity lists the properties that name the object, usually just "name". Without any the
	// type has one object, and its name is compared like a property.
	Identity     []string `json:"identity"`
	Prune        bool     `json:"prune"`     // pruning removes the objects that settle has created
	Refresh      bool     `json:"refresh"`   // a refresh calls the program
	Undo         bool     `json:"undo"`      // what get prints can bring an object back
	TellsLockOut bool     `json:"-"`         // get may print @lockout
	TellsHealth  bool     `json:"-"`         // the program knows the verb health
	GetsMany     bool     `json:"-"`         // the program knows the verb get_many
	MapLines     bool     `json:"map_lines"` // maps: lines
	Edition      int      `json:"edition"`   // of the manifest that uses the type; 0 counts as 1
	// Keys is LoginKeys or HostKeys for a type that edits a file of ssh keys, and else "".
	Keys string `json:"keys,omitempty"`
	// Packages are those that the type comes after. One of them may create the user of the program.
	Packages []string `json:"packages"`
	// Defaults evaluates the manifest's defaults for the type. It is nil without any, and not for concurrent use.
	Defaults func() value.Map `json:"-"`
	// Lister is nil unless the program knows the verb list.
	Lister *Lister `json:"-"`
}

// The values of Type.Keys.
const (
	LoginKeys = "login" // in authorized_keys
	HostKeys  = "host"  // in known_hosts
)

// Lister is what the verb list needs of a folder. There is no instance, so it has nothing that takes an expression.
type Lister struct {
	RunAs    string          // "" for the user of settle
	Programs []string        // without one of them, the machine has no objects
	Rules    map[string]Rule // by property, the name included
}

// Rule says which values a property takes, and which one it has by default.
type Rule struct {
	Default    any  // nil for none, and for an expression
	IsName     bool // its default is the name
	IsComputed bool // its default is another expression
	IsRequired bool
	Choices    []string
	Pattern    *regexp.Regexp // nil for none
}

// Property is one property of a Type.
type Property struct {
	Name       string     `json:"name"`
	Type       value.Type `json:"type"`
	Secret     bool       `json:"secret"`
	Uncompared bool       `json:"uncompared"` // compare: false
	IsRequired bool       `json:"-"`
	IsLines    bool       `json:"is_lines"` // a map that is compared as KEY=VALUE lines
}

// Instance is one resource of a Type, with all expressions evaluated.
type Instance struct {
	Name   string
	Absent bool
	Values value.Map      // the properties that have a value or a default, without name and ensure
	RunAs  string         // "" for the user of settle
	Owns   []string       // absolute paths
	Needs  []model.Object // users, groups, absolute paths and programs

	Inherited []string // the properties whose values come from the defaults of the manifest
}

// CauseDrift is the cause of a change that is no property's. To has the words of the program.
const CauseDrift model.CauseKind = "drift"

// CauseLoses has in To a path that the change destroys.
const CauseLoses model.CauseKind = "loses"

// KindOf returns the kind of the objects of a type: its name, unless settle has such a kind itself.
func KindOf(typeName string) string {
	switch typeName {
	case model.ObjectPath, model.ObjectUnit, model.ObjectResource, model.ObjectProgram, "uid", "gid":
		return typeName + " object"
	}
	return typeName
}

// Builder returns the resource type that runs the program of t. Its Decode calls instance, and
// then claims the object, the paths and the user. Its Properties are only onlyif and unless, and
// its Remove needs nothing but t.
type Builder func(t *Type, instance func(*model.Body) Instance) model.Type
