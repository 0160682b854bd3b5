package model

import "context"

// Type is a resource type: its name, its properties and the function that decodes
// an entry into a Spec.
type Type struct {
	Name       string
	Meaning    string     // one sentence, for explain, the schema and the reference
	More       string     // more paragraphs, for explain
	Example    string     // resources as a list in YAML, for explain
	Properties []Property // its own; those of every type are in Common
	Decode     func(*Body) Spec
	// Remove returns the step that removes an object that the type has created. Its Check
	// does not act when the object is gone already, and sets Decision.Keep when it has to stay.
	// nil: the type removes nothing.
	Remove func(Leftover) Spec
	// Close returns the step that ends the logins of an account whose removal waits. May be nil.
	Close func(Leftover) Spec
	// DeclareAbsent returns the name and the properties, each as NAME: VALUE in YAML, of a resource that
	// removes an object. The name is "" when the record does not tell them. May be nil.
	DeclareAbsent func(Leftover) (name string, properties []string)

	// Identity lists the properties that name its object. Declarations of one object in several files
	// or instances become one resource. A type without any, such as a command, is never merged.
	Identity  []string
	Overlaps  bool // resources with different names may declare the same object
	Refreshed bool // the refresh of an instance reaches its resources of this type
	Verbs     Verbs
	Usage     Usage
	// ReadSigns reads the signs of the declared resources of the type anew. May be nil.
	ReadSigns func(context.Context) []Sign
	LocksOut  bool // its signs tell of a lock-out, so also a run that undoes nothing reads them
	// ListQuestions returns what settle check has to ask about the declared resources of the type. May be nil.
	ListQuestions func() []Question
	// ReadAdmins judges each user of the machine, or returns nil when the admins cannot be known. May be nil.
	ReadAdmins func(context.Context) []Admin
	// ReadLockOut reads whether an object of the type closes ssh, as a firewall can. reached is LockOut.Reached
	// from before the run. May be nil.
	ReadLockOut func(ctx context.Context, reached []string) LockOut
	// List returns the objects on the machine that no package has made. It changes nothing. May be nil.
	List func(context.Context, ListAsk) (Listing, error)
}
