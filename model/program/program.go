// Package program describes the resource types that have a program. The loader reads such a
// description from a type's folder, and package resources runs the program. It does no IO.
package program

import (
	"io/fs"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Type is the part of a type's folder that all of its instances share.
type Type struct {
	Name       string
	Files      fs.FS      // the folder
	Dir        string     // the absolute path of the folder; "" for a type that settle ships
	Shared     []string   // the absolute paths of the files that it has from outside of Dir
	File       string     // the program, as a path in Files
	Properties []Property // in the order of the folder, without name and ensure
	// Identity lists the properties that name the object, usually just "name". Without any the
	// type has one object, and its name is compared like a property.
	Identity []string
	Prune    bool // pruning removes the objects that settle has created
	Refresh  bool // a refresh calls the program
	MapLines bool // maps: lines
	Edition  int  // of the manifest that uses the type; 0 counts as 1
	// Packages are those that the type comes after. One of them may create the user of the program.
	Packages []string
}

// Property is one property of a Type.
type Property struct {
	Name       string
	Type       value.Type
	Secret     bool
	Uncompared bool // compare: false
	IsLines    bool // a map that is compared as KEY=VALUE lines
}

// Instance is one resource of a Type, with all expressions evaluated.
type Instance struct {
	Name   string
	Absent bool
	Values value.Map      // the properties that have a value or a default, without name and ensure
	RunAs  string         // "" for the user of settle
	Owns   []string       // absolute paths
	Needs  []model.Object // users, groups, absolute paths and programs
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
