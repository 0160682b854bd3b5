package model

import "strings"

// Object is a thing on the machine that resources manage or depend on.
type Object struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

// The object kinds that the engine or several types use. A type may define further kinds.
const (
	ObjectPath    = "path"
	ObjectUser    = "user"
	ObjectGroup   = "group"
	ObjectUnit    = "unit"
	ObjectPackage = "package"

	// Access that settle grants to an account. The space keeps these names from colliding with a type name.
	ObjectMembership = "group membership"
	ObjectKeys       = "ssh keys"
	ObjectPassword   = "password of"
	ObjectGrants     = "grants on" // the name is another object, such as a database
)

// PathObject returns the object at an absolute, clean path.
func PathObject(path string) Object { return Object{ObjectPath, path} }

// UserObject returns the Object for the named user.
func UserObject(name string) Object { return Object{ObjectUser, name} }

// GroupObject returns the Object for the named group.
func GroupObject(name string) Object { return Object{ObjectGroup, name} }

// UnitObject returns the Object for a service manager's unit. The name includes the suffix, as in nginx.service.
func UnitObject(name string) Object { return Object{ObjectUnit, name} }

// PackageObject returns the Object for the named package.
func PackageObject(name string) Object { return Object{ObjectPackage, name} }

// IsCollective reports whether the object has no name, and so represents all objects of its kind. A resource that needs it
// runs after every resource that provides it, unless one of those depends on that resource.
func (o Object) IsCollective() bool { return o.Name == "" }

// String formats the object for messages, such as "/etc/hosts" or "user deploy".
func (o Object) String() string {
	if o.Kind == ObjectPath {
		return o.Name
	}
	return o.Kind + " " + o.Name
}

// The parts of an object that several types use. Different resources may manage different parts. A type may define further
// parts.
const (
	Whole          = ""
	PartAttributes = "attributes" // a path's existence, owner and mode
	PartContent    = "content"    // a path's entire content
	PartEntries    = "entries"    // a directory's undeclared entries
)

// Piece returns the part name for a fragment of a file's content, such as one line, identified by key.
func Piece(key string) string { return PartContent + "/" + key }

// IsPiece reports whether part names a fragment of a file's content; see Piece.
func IsPiece(part string) bool { return strings.HasPrefix(part, PartContent+"/") }

// Overlap reports whether two parts of an object are the same, or one contains the other.
func Overlap(a, b string) bool {
	contains := func(outer, inner string) bool { return outer == Whole || outer == PartContent && IsPiece(inner) }
	return a == b || contains(a, b) || contains(b, a)
}

// ClaimKind is how a resource relates to the object of a Claim.
type ClaimKind uint8

// The kinds of claims. See Body.Owns, Body.Removes, Body.Provides and Body.Needs.
const (
	ClaimOwns ClaimKind = iota
	ClaimRemoves
	ClaimProvides
	ClaimNeeds
	ClaimFills // creates files below a path; the loader derives this from OccupiedPath.Fills
)

// Claim states that a resource manages, removes, provides or needs an object, or a part of one. Conflicts, implicit
// dependencies and pruning are derived from claims.
type Claim struct {
	Object
	Part     string
	Relation ClaimKind
	Property string // the property that names the object; "" for the resource's name
	Pos      Pos
}

// IsExclusive reports whether no other resource may own the same part.
func (c *Claim) IsExclusive() bool { return c.Relation == ClaimOwns || c.Relation == ClaimRemoves }

// Owns declares that the resource manages a part of an object. The loader rejects a second owner of an overlapping part,
// and the engine never runs two owners of one object concurrently. The owner of a whole path, or of a Piece, runs after the
// resource that creates the file or its directory.
func (b *Body) Owns(property string, o Object, part string) {
	b.claim(property, o, part, ClaimOwns)
	if o.Kind == ObjectPath && (part == Whole || IsPiece(part)) {
		b.Objects.Reads = append(b.Objects.Reads, ReadPath{Path: o.Name, By: ByObject})
	}
}

// Removes is like Owns, for a whole object that is declared absent. Resources that need or provide the object run before
// this one.
func (b *Body) Removes(property string, o Object) { b.claim(property, o, Whole, ClaimRemoves) }

// Provides declares that the resource may create an object that another resource may own, as a user resource creates a home
// directory and a group. Resources that need the object run after this one. If the object is a path, so do the owners of
// that path and of the paths below it. For other kinds, the owner runs first.
func (b *Body) Provides(o Object) { b.claim("", o, Whole, ClaimProvides) }

// Needs makes the resource depend on the resources that own or provide o. For a path, that includes a resource that creates
// a parent directory.
func (b *Body) Needs(o Object) {
	if o.Kind == ObjectPath {
		b.Objects.Reads = append(b.Objects.Reads, ReadPath{Path: o.Name, By: ByObject})
		return
	}
	b.claim("", o, Whole, ClaimNeeds)
}

// NeedsAccount calls Needs for the user and the group that the two properties name, if they are set.
func (b *Body) NeedsAccount(userProperty, groupProperty string) {
	if name := b.Text(userProperty); name != "" {
		b.Needs(UserObject(name))
	}
	if name := b.Text(groupProperty); name != "" {
		b.Needs(GroupObject(name))
	}
}

func (b *Body) claim(property string, o Object, part string, kind ClaimKind) {
	b.Objects.Claims = append(b.Objects.Claims, Claim{
		Object: o, Part: part, Relation: kind, Property: property, Pos: b.posOf(property),
	})
}
