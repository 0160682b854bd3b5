package exec

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

var concurrentProperty = model.Property{
	Name: "concurrent", Kind: model.Bool, Default: "not set",
	Meaning: "settle task may run the command beside any other call, without the lock. It implies unchanged: true",
	More: `For a server, a watcher, or a linter that a git hook calls; never for a deployment or a migration. ` +
		`The concurrent commands of a group or a pattern start together, unless they run under the lock or you give --parallel. ` +
		`Each gets a prefix and no terminal.

Without this key, a task takes the lock only if it has something to record. With concurrent: false, it always takes the lock. ` +
		`Any command keeps the lock if it precedes the last name of the call, is refreshed, or is between an opener and its closer.

A last name with interactive: true and unchanged: true also runs without the lock, if it gets the terminal and has no inputs, ` +
		`creates or undo command. If an interactive last name fails without the lock, settle exits with that command's exit code.

The state does not record the command. So it excludes inputs, creates, undo, closes, refreshonly and subscribers, and cannot be a default.`,
	Example: "true",
}

// decodeConcurrent reads `concurrent`, and refuses the properties that need the state. It needs the decoded undo.
func (c *command) decodeConcurrent(b *model.Body) {
	b.Exec.IsLockFree = b.IsTask && !c.needsRecord(b) // manifests.limitLockFree may clear it again
	if !b.Bool("concurrent") {
		return
	}
	c.unchanged, b.Exec.IsConcurrent = c.returns, true
	if unchanged, isSet := b.Values["unchanged"]; isSet && !unchanged.Default && !unchanged.Bool {
		b.Refuse("concurrent", "it implies unchanged: true", "drop unchanged")
	}
	for _, p := range []struct {
		name  string
		isSet bool
	}{
		{"inputs", declares(b, "inputs")},
		{"creates", declares(b, "creates")},
		{"undo", c.undo != nil && c.undo.word != "skip"},
		{"closes", b.Has("closes")},
		{"reboots", c.reboots},
		{"refreshonly", c.guards.RefreshOnly},
	} {
		if p.isSet {
			b.Refuse("concurrent", "the state does not record a concurrent command, so it cannot have "+p.name, "drop one of them")
		}
	}
}

// lockProperties are the properties that keep a task from being lock-free by default. With `concurrent`, its value decides.
var lockProperties = []string{"concurrent", "inputs", "creates", "generates", "pins", "reboots", "unchanged", "closes"}

// needsRecord reports whether a task has a property that needs the state.
func (c *command) needsRecord(b *model.Body) bool {
	isDeclared := func(property string) bool { return declares(b, property) }
	return slices.ContainsFunc(lockProperties, isDeclared) || isDeclared("undo") && !b.Exec.SkipsUndo
}

// withoutTerminal returns a copy of c that runs as if it were not interactive.
func (c *command) withoutTerminal() *command {
	plain := *c
	plain.surroundings.IsInteractive, plain.declinesTerminal = false, c.declinesTerminal || c.surroundings.IsInteractive
	return &plain
}
