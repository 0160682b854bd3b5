package model

import "strings"

// Object is a thing on the machine that resources manage or depend on.
type Object struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

// The kinds of objects that the engine or several types know. A type may name kinds of its own.
const (
	ObjectPath    = "path"
	ObjectUser    = "user"
	ObjectGroup   = "group"
	ObjectUnit    = "unit"
	ObjectPackage = "package"

	// What settle gives to an account. No type can have such a name.
	ObjectMembership = "group membership"
	ObjectKeys       = "ssh keys"
)

// PathObject returns the object at an absolute, clean path.
func PathObject(path string) Object { return Object{ObjectPath, path} }

// UserObject returns the user of a name.
func UserObject(name string) Object { return Object{ObjectUser, name} }

// GroupObject returns the group of a name.
func GroupObject(name string) Object { return Object{ObjectGroup, name} }

// UnitObject returns the unit of a service manager, by its name with the suffix.
func UnitObject(name string) Object { return Object{ObjectUnit, name} }

// PackageObject returns the package of a name.
func PackageObject(name string) Object { return Object{ObjectPackage, name} }

// IsCollective reports whether the object has no name. It then stands for all objects of its kind:
// a resource that needs it waits for all that provide it, unless one of them depends on that resource.
func (o Object) IsCollective() bool { return o.Name == "" }

// String returns the object as messages name it: "/etc/hosts", "user deploy".
func (o Object) String() string {
	if o.Kind == ObjectPath {
		return o.Name
	}
	return o.Kind + " " + o.Name
}

// The parts of an object that several types know. A type may name parts of its own.
const (
	Whole          = ""
	PartAttributes = "attributes" // of a path: that it exists, its owner and its mode
	PartContent    = "content"    // of a path: all of its content
	PartEntries    = "entries"    // of a directory: the entries that no resource declares
)

// Piece returns the part of a file's content that has this key, such as one line.
func Piece(key string) string { return PartContent + "/" + key }

// IsPiece reports whether a part is the result of Piece.
func IsPiece(part string) bool { return strings.HasPrefix(part, PartContent+"/") }

// Overlap reports whether two parts of an object are the same, or one contains the other.
func Overlap(a, b string) bool {
	contains := func(outer, inner string) bool { return outer == Whole || outer == PartContent && IsPiece(inner) }
	return a == b || contains(a, b) || contains(b, a)
}

// Role is the relation of a resource to an object.
type Role uint8

// The roles. The methods of Body with the same names describe them.
const (
	RoleOwns Role = iota
	RoleRemoves
	RoleProvides
	RoleNeeds
	RoleFills // it makes entries below a path; the loader derives it from OccupiedPath.Fills
)

// Claim is the relation of a resource to an object, or to a part of it.
type Claim struct {
	Object
	Part     string
	Role     Role
	Property string // that declares it; "" for the name of the resource
	Pos      Pos
}

// IsExclusive reports whether no other resource may own the same part.
func (c *Claim) IsExclusive() bool { return c.Role == RoleOwns || c.Role == RoleRemoves }

// Owns declares that the resource decides a part of an object. The loader refuses a second
// owner of an overlapping part, and the engine never runs two owners of one object at once.
// The owner of a whole path, or of a Piece, waits for the resource that makes the file or its directory.
func (b *Body) Owns(property string, o Object, part string) {
	b.claim(property, o, part, RoleOwns)
	if o.Kind == ObjectPath && (part == Whole || IsPiece(part)) {
		b.Reads = append(b.Reads, ReadPath{Path: o.Name, By: ByObject})
	}
}

// Removes is Owns for a whole object that is declared absent. The resources that need or
// provide the object run before this one.
func (b *Body) Removes(property string, o Object) { b.claim(property, o, Whole, RoleRemoves) }

// Provides declares that the resource may create an object that others may own, as a user
// creates its home and its group. Resources that need the object wait for this one, and so do the
// owners of a provided path and of those below it. The owner of another kind of object goes first.
func (b *Body) Provides(o Object) { b.claim("", o, Whole, RoleProvides) }

// Needs makes the resource wait for those that own or provide an object. For a path, these
// include the resource that makes a directory above it.
func (b *Body) Needs(o Object) {
	if o.Kind == ObjectPath {
		b.Reads = append(b.Reads, ReadPath{Path: o.Name, By: ByObject})
		return
	}
	b.claim("", o, Whole, RoleNeeds)
}

// NeedsAccount is Needs for the user and the group that two properties name, where they are given.
func (b *Body) NeedsAccount(userProperty, groupProperty string) {
	if name := b.Text(userProperty); name != "" {
		b.Needs(UserObject(name))
	}
	if name := b.Text(groupProperty); name != "" {
		b.Needs(GroupObject(name))
	}
}

func (b *Body) claim(property string, o Object, part string, role Role) {
	b.Objects = append(b.Objects, Claim{Object: o, Part: part, Role: role, Property: property, Pos: b.posOf(property)})
}
