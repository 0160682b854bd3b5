package model

import "path"

// AccessRule describes an object that lets somebody in. Such access ends when the object is orphaned, even without
// pruning. The zero value describes any other object.
type AccessRule struct {
	Ends AccessEnding
	// IncludesFound is set if the access also ends when the object existed before settle managed it.
	IncludesFound bool
	// While lists the types of one firewall. The access ends only if the manifest still has a resource of such a type.
	// Otherwise the user has probably stopped managing a firewall that stays on.
	While []string
}

// AccessEnding is how the access through an orphaned object ends.
type AccessEnding uint8

// The ways in which access ends.
const (
	EndsByRemoval AccessEnding = iota + 1 // Type.Remove
	EndsByClosing                         // Type.Close, which keeps the account and its data
)

// IsSet reports whether the object lets somebody in.
func (r AccessRule) IsSet() bool { return r.Ends != 0 }

// IsOwnedByDefault reports whether a declared object is recorded as with `own: true`.
func (r AccessRule) IsOwnedByDefault() bool { return r.Ends == EndsByRemoval && r.IncludesFound }

// FindPathAccess implements Usage.Access for the types that write files: sudo rules and ssh keys are access.
func FindPathAccess(left Leftover) AccessRule {
	dir, name := path.Split(left.Name)
	isKeyFile := (name == "authorized_keys" || name == "authorized_keys2") && path.Base(dir) == ".ssh"
	if isKeyFile || FindGrantor(left.Name) == "sudo" {
		return AccessRule{Ends: EndsByRemoval}
	}
	return AccessRule{}
}

// LoginState is what the Check of a Type.Close step has found, whether or not the step acts.
type LoginState struct {
	IsClosed bool
	LetsIn   bool   // the account has a key or a password that works, and that no resource declares
	Exempt   string // why the step never closes this account, or ""
}

// AccessState is the value of LeftBehind.Access.
type AccessState string

// The states of an orphaned object that lets somebody in.
const (
	AccessClosed AccessState = "closed" // the account exists, and its login has ended
	AccessUnmet  AccessState = "unmet"  // it is still open, which the run reports as unmet
	AccessKept   AccessState = "kept"   // it may be open, but another failure or a partial run explains that
)
