package model

import (
	"context"
	"time"
)

// Spec is the type-specific part of a resource: Type.Decode returns it, and the engine calls it. Keeper is an optional
// addition.
type Spec interface {
	// About returns what is known without reading the machine.
	About() About
	// Check decides whether the resource has to act, and why. It changes nothing. An error means that it could not
	// decide. Resource.Check runs the guards first.
	Check(ctx context.Context, ask Ask) (Decision, error)
	// Run makes the change. The error is the cause of a failure, without the resource's name. The Effect is valid
	// with and without an error.
	Run(ctx context.Context, stage Stage) (Effect, error)
}

// About has the data of a Spec that is available without reading the machine. It is not part of Resource, because
// removals, rollback steps and facts have a Spec too, but no declared resource.
type About struct {
	Shown   Display
	Files   SpecFiles
	Process ProcessTraits

	Creates   bool // the resource has `creates`
	Check     bool // every success leaves the machine unchanged, so the resource never counts as a pending change
	MayChange bool // a success may change nothing, which only Run can find out
	// Unconditional is set for a command without `onlyif`, `unless`, `creates` and `inputs`: nothing can show that its
	// work is done.
	Unconditional bool
	// Independent is set if Check consults Ask.Planned.State for everything that it reads, and Decision.Leaves lists
	// everything that Run changes. A plan is then certain about the resource if all earlier changes are independent
	// too.
	Independent bool
	Joins       bool // Check uses Ask.Peers

	Journaled  bool // the journal must record that the resource acts, even if it has no edges
	KeepsState bool // Ask.Last.State stays true while the resource acts, so a killed run does not lose it

	IsLoginKey bool     // the object is one or more ssh keys of an account
	Stays      bool     // for a Type.Remove step: it keeps the object, whatever runs before it
	Paths      []string // for a Type.Remove step: where the object is stored, unless the object is a path
}

// Display is what reports show of a resource's command.
type Display struct {
	Command      string // quoted for a shell
	Cwd          string
	Expects      string // the successful exit codes, such as "expected 0, 2"; "" if only 0 is a success
	Quiet        bool   // no report contains the command's output
	Surroundings Surroundings
	// Environ is the property `environment` as KEY=VALUE. Values with a name such as NPM_TOKEN are redacted in reports.
	Environ []string
	// Compared is Command with only the declared secrets hidden, or "" if that is the same. It is never shown. Holds store its
	// digest, which therefore does not depend on the names that count as tokens.
	Compared string
}

// SpecFiles are the files that determine what a resource does.
type SpecFiles struct {
	// Inputs are the absolute paths of files and programs, such as a `source`. A user who can write to one of them
	// controls what root does. A path that ends with a slash means everything in that directory, and a word without a
	// slash means a program in PATH.
	Inputs []string
	// Sources are the Inputs whose content the resource copies. A saved plan is bound to them.
	Sources []string
	// ProjectFiles maps each of the Sources that comes from a property with `type: file` to the path as written. Such
	// a file may be missing, and belongs to the project even if it is outside the manifest's directory.
	ProjectFiles map[string]string
	// Decrypted has the digest of each encrypted source's plaintext, by path. A saved plan is bound to these digests.
	Decrypted map[string]string
}

// ProcessTraits describe the processes that a Spec starts, and how long they take.
type ProcessTraits struct {
	User     string        // the user that they run as, if switching to it needs root; "" for settle's own user
	MinGrace time.Duration // the time that they get to end after a signal, even if --grace is shorter
	Reboots  bool          // Run reboots the machine, which may end settle before Run returns
	Watches  bool          // after its last change, Run only watches the result for a while; see Stage.Watching
	Waits    bool          // Run itself waits for a process that a killed run has left
	Spawns   bool          // for a fact or a health check: reading it may start a process
}
