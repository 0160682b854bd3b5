package model

import "context"

// Footprint holds the facts that pruning and plans need about a resource beside its claims. It orders
// removals and keeps objects. Only Needs has an effect on the order of the declared resources.
type Footprint struct {
	Reads []ReadPath // Body.Reads; the loader sets it
	Uses  []string   // absolute paths that have to stay while the resource is declared
	After []string   // directories whose departing files go before the resource, such as those of package sources

	// These describe the entry at the path that the resource owns.
	Directory bool // it has to be a directory
	Leaf      bool // it must not be a directory
	Replaces  bool // the resource itself replaces an entry of the other kind
	Parents   bool // the resource creates missing directories above it

	// By these a plan finds the due resource that is likeliest to make what another one lacks.
	Installs []string // names of software with content that no claim tells
	// Definitions are the names of the files that may define a resource which makes nothing, and runs what others have made.
	Definitions []string

	// Needs are the users, groups, paths and programs that the resource works with. Unlike Body.Needs they
	// displace no other edge. With KeepsOrder they also move no resource.
	Needs      []Object
	KeepsOrder bool
	Sources    []string // the paths of Needs that no resource may make absent; with KeepsOrder that is only a note

	// Purge removes the undeclared entries that the resource has found in its directory. It runs
	// as a removal of its own, and the report shows both as one resource.
	Purge Spec

	// Refresh is the subject, with PartRefresh, by which an undo refreshes the resource. It is described before
	// the resource or one of its publishers acts. nil: the refresh stays owed.
	Refresh *Subject
	// Switches are the parts of a unit that a new package may turn on, beginning with whether it is started. nil for another type.
	Switches []Subject
	// Review returns why the resource has no effect on the machine as the whole run leaves it. In a plan, ahead has
	// the outcomes of all resources. Each finding is a note, and a warning from edition 3 on. May be nil.
	Review func(ahead *Foresight) []string
	// Advise is like Review, but may start programs, and its findings are notes in every edition. An apply asks
	// only if it has changed a resource with this function. May be nil.
	Advise func(ctx context.Context, ahead *Foresight) []string
}

// Prospects are the parts of a Decision that only pruning reads.
type Prospects struct {
	Stops       []Object // of a step of Type.Remove: the units that may end with the object
	LacksBackup bool     // of such a step: a whole file goes, and no backup gets it
	MayFail     bool     // acting fails unless it finds more than the check did, as in a newer index
	Closes      bool     // of a step that keeps an account: its logins have to end; of one for a membership or keys: they are a person's
	// KnowsSpellings is set by a step that keeps its object itself when another spelling declares it.
	KnowsSpellings bool
	// KeepsGate is set by a step that refuses to remove an object whose change can close a login.
	KeepsGate bool
}

// Departure is what the removal of an account has to know of the other removals of its run.
type Departure struct {
	Remains []string // the paths that have left the manifest, and stay
	Stops   []string // in a plan: the units that have ended by then
}

// TextObject returns a text in a file, for a claim that tells other manifests that the text is in
// use. The state has only a digest of its name.
func TextObject(path, text string) Object { return Object{ObjectText, path + "\x00" + text} }

// ObjectText is the kind of TextObject.
const ObjectText = "text"

// Usage holds the optional functions by which a type tells pruning what the machine uses.
type Usage struct {
	// Needs returns the objects that the declared resources of the type need according to the
	// machine, each with the id of such a resource. acted is Ask.Acted, which is 0 in a check out of turn.
	Needs func(ctx context.Context, acted int) (map[Object]string, error)
	// NeedsAfter takes the place of Needs for a type whose needs stand in files that the run may change.
	NeedsAfter func(ctx context.Context, files ComingFiles) (map[Object]string, error)
	// Holders returns the objects of the type, such as packages, that contain the paths.
	Holders func(ctx context.Context, paths []string) (map[string][]Object, error)
	// Suspend stops a unit for its successor. resume is nil when the unit did not run. Without
	// force, resume leaves the unit stopped when another process has taken over its ports.
	Suspend func(ctx context.Context, unit Object) (resume func(ctx context.Context, force bool) error, err error)
	// Halt and Resume are the halves of Suspend, which two runs may call. If the unit runs, Halt calls record before it
	// stops the unit, and again with the ports that the unit has given up.
	Halt   func(ctx context.Context, unit string, record func(ports []string) error) error
	Resume func(ctx context.Context, s Suspension, force bool) (started bool, err error)
}

// ComingFiles are the changes of files that a run has yet to make. The zero value has none.
type ComingFiles struct {
	Foreseen map[string]Outcome     // in a plan: what the earlier resources will leave, by path
	IsPruned func(path string) bool // may be nil
}

// Backup is the place where a run has kept the files that it removed or replaced.
type Backup struct {
	Dir   string `json:"dir"`
	Bytes int64  `json:"bytes"`
}
