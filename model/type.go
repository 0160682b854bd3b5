package model

import "context"

// Type is a resource type: its name, its properties and the function that decodes
// an entry into a Spec.
type Type struct {
	Name       string
	Meaning    string     // one sentence for `settle explain`, the schema and the reference
	More       string     // further paragraphs for `settle explain`
	Example    string     // a YAML list of resources for `settle explain`
	Properties []Property // the type's own properties; Common has the properties that all types share
	Decode     func(*Body) Spec
	// Remove returns the step that removes an object that the type has created. The step's Check decides not to act if
	// the object is already gone, and sets Decision.Keep if the object must stay. Remove is nil if the type removes
	// nothing.
	Remove func(Leftover) Spec
	// Close returns the step that disables the logins of an account whose removal is postponed. It may be nil.
	Close func(Leftover) Spec
	// DeclareAbsent returns the name and the properties of a resource that would remove an object. Each property is
	// YAML of the form NAME: VALUE. The name is "" if the Leftover lacks the data. DeclareAbsent may be nil.
	DeclareAbsent func(Leftover) (name string, properties []string)

	// Identity lists the properties that identify a resource's object. If several files or instances declare the same
	// object, the declarations are merged into one resource. If Identity is empty, as for `exec`, nothing is merged.
	Identity  []string
	Overlaps  bool // resources with different names may declare the same object
	Refreshed bool // refreshing an instance refreshes the instance's resources of this type
	Verbs     Verbs
	Usage     Usage
	// ReadSigns runs the built-in health checks of the type's declared resources. It may be nil.
	ReadSigns func(context.Context) []Sign
	LocksOut  bool // ReadSigns can detect a lockout, which matters even in a run without rollback
	// ListQuestions returns the health checks that `settle check` runs for the type's declared resources.
	// It may be nil.
	ListQuestions func() []Question
	// ReadAdmins returns whether each user of the machine can log in and become root, or nil if that cannot be
	// determined. It may be nil.
	ReadAdmins func(context.Context) []Admin
	// ReadLockOut reads whether an object of the type, such as a firewall, blocks ssh. reached is LockOut.Reached
	// from before the run. ReadLockOut may be nil.
	ReadLockOut func(ctx context.Context, reached []string) LockOut
	// List returns the type's objects on the machine that no package has created. It changes nothing, and may be nil.
	List func(context.Context, ListAsk) (Listing, error)
}
