// Package effects tests that each property of a type that starts a process declares its effects. It edits the property, runs
// the real process before and after the edit, and compares what settle would store and show. The tests of `exec` and
// `provision` call it with their tables. Start with [Type.Test].
package effects

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// The effects that an edit can have.
const (
	process = "process" // the process gets other arguments, variables, input or attributes
	rerun   = "rerun"   // a command with `inputs` runs again
	plan    = "plan"    // a saved plan is refused
	undo    = "undo"    // the undo record differs
	row     = "row"     // the command or the line with `cwd` differs in a plan
)

var all = []string{process, rerun, plan, undo, row}

// The requirements that are tested in one state, and not by a comparison.
const (
	redaction = "redaction"
	restore   = "restore"
	waiting   = "waiting"
)

// faults say what a user would see without an effect, and how to add the effect.
var faults = map[string]string{
	process: "the process gets the same as before. Decode the value into the Spec, and pass it on where the model.Command is built " +
		"(for exec: command.process in run.go)",
	rerun: "a command with `inputs` does not run again. Decode the value into a field that relevantTexts in resources/exec/run.go reads, " +
		"such as command.argv or command.env. Add a new text there only if the property is set, or an upgrade reruns every command",
	plan: "a saved plan stays valid. List the absolute path of the file in About.Files.Sources and About.Files.Inputs",
	undo: "the undo record stays the same, so an undo runs without the value. Decode it into a field that subject in resources/exec/undo.go " +
		"stores, such as command.argv or command.env. A new field of stored needs omitempty, and a line in restore",
	row: "a plan does not show it. If the property adds an argument, append the argument to command.text.filled and command.text.line " +
		"while decoding: command.show uses text.line if the command contains a secret. " +
		"If it sets a variable, add only the name to Surroundings.Variables. " +
		"For any other property, add a string to model.Surroundings, set it while decoding, " +
		"and list it in listSurroundings in cmd/internal/report/render/brief.go. " +
		"The value may be a secret, so also list it in model/redact.go and, for `sensitive`, in redactAll",
	redaction: "a token is not redacted. Pass each variable in CommandStart.Environ (for exec: decode it into command.env) or in " +
		"About.Shown.Environ, and put only names into model.Surroundings",
	restore: "the undo runs differently from the command. Copy the value in both subject and restore in resources/exec/undo.go",
	waiting: "if the value needs an unread fact, a plan does not say so. List the property in describeCommand in manifests/decode/waiting.go",
}

// File is the name of the file that a property may read. See Edit.Content.
const File = "named"

// ArgsPrefix begins the line in which a process prints its arguments, so that the line is not taken for a variable.
const ArgsPrefix = "args "

// Edit is one change of a property, and the effects that it must have.
type Edit struct {
	From, To string            // values in YAML; "" omits the property. DIR stands for the manifest's directory
	With     map[string]string // other properties that it needs; "" omits a property of Type.Base
	Effects  string            // separated by spaces
	// Content is the content of File before and after a second edit, which is made if To names File. The default is a line
	// NAME=VALUE with a token.
	Content [2]string
	// Gaps gives the reason for each effect that is missing although the process changes.
	Gaps      map[string]string
	NeedsRoot bool
}

// Type describes how to test a resource type.
type Type struct {
	Name       string
	Properties []model.Property  // its own; Test adds model.Common
	Base       map[string]string // the properties of each tested resource
	Edits      map[string]Edit   // by the name of one of Properties
	EditsIn    string            // where Edits is declared, for messages
	Lacks      []string          // the effects that no property of this type can have
	// NewDir returns a temporary directory for the manifest. The process must print what it gets, to its standard output or
	// to the file "seen" in that directory.
	NewDir func(t *testing.T) string
}

// Test fails if a property has no Edit, or if the Edit has other effects than it declares. An edit that changes the
// process must have all other effects too, or a reason in Edit.Gaps.
func (typ Type) Test(t *testing.T) {
	edits, names := maps.Clone(common), map[string]string{} // names has the table for each property
	for _, p := range model.Common {
		names[p.Name] = "common in resources/internal/testdata/effects/common.go"
	}
	for _, p := range typ.Properties {
		names[p.Name] = typ.EditsIn
		delete(edits, p.Name)
	}
	maps.Copy(edits, typ.Edits)
	for name := range edits {
		if names[name] == "" {
			t.Errorf("%s has a row, but is no property", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		t.Run(name, func(t *testing.T) {
			e, isDeclared := edits[name]
			if !isDeclared {
				t.Fatalf("%[1]s declares no effects. Add a row to %[2]s, such as\n\t%[1]q: {To: \"VALUE\", Effects: %[3]q},\n"+
					"If the property names a file, write To: %[4]q, because the test writes and edits that file.",
					name, names[name], strings.Join(slices.DeleteFunc(slices.Clone(all), typ.lacks), " "), File)
			}
			if e.NeedsRoot && os.Geteuid() != 0 {
				t.Skip("needs root")
			}
			newTrial(t, typ, name, e).run()
		})
	}
}

func (typ Type) lacks(effect string) bool { return slices.Contains(typ.Lacks, effect) }

func (x *trial) run() {
	first := cmp.Or(x.Content[0], "FILE_TOKEN=first-secret\n")
	before, after := x.observe(x.From, first), x.observe(x.To, first)
	changesProcess := before.texts[process] != after.texts[process]
	for _, effect := range slices.DeleteFunc(slices.Clone(all), x.typ.lacks) {
		has, isDeclared := before.texts[effect] != after.texts[effect], slices.Contains(strings.Fields(x.Effects), effect)
		switch {
		case has && !isDeclared:
			x.t.Errorf("an edit of %s has the effect %q. If that is intended, add it to Effects", x.property, effect)
		case !has && isDeclared:
			x.fail(effect, "after an edit of the property")
		case !has && changesProcess:
			x.require(effect, "after an edit of the property")
		}
	}
	x.checkRedaction(after)
	if changesProcess {
		x.checkRestore(after)
		x.checkWaiting(before, after)
	}
	if strings.Contains(x.To, File) {
		x.checkContent(after, x.observe(x.To, cmp.Or(x.Content[1], "FILE_TOKEN=second-secret\n")))
	}
}

// checkContent compares the states before and after an edit of File. A plan does not show the content of a file.
func (x *trial) checkContent(before, after observation) {
	if before.texts[process] == after.texts[process] {
		return
	}
	for _, effect := range []string{rerun, plan, undo} {
		if before.texts[effect] == after.texts[effect] {
			x.require(effect, "after an edit of the file")
		}
	}
}

// require reports a missing effect, unless the type lacks it or Gaps has a reason.
func (x *trial) require(effect, when string) {
	x.t.Helper()
	if x.Gaps[effect] == "" && !x.typ.lacks(effect) {
		x.fail(effect, when)
	}
}

func (x *trial) fail(effect, when string) {
	x.t.Helper()
	x.t.Errorf("%s lacks the effect %q %s:\n%s.\nIf that is intended, give the reason in Gaps, and do not list it in Effects.",
		x.property, effect, when, faults[effect])
}

// checkRedaction requires that each variable of the process whose name ends in _TOKEN is offered for redaction, and that a
// plan does not show its value.
func (x *trial) checkRedaction(o observation) {
	for line := range strings.Lines(o.texts[process]) {
		if strings.HasPrefix(line, ArgsPrefix) {
			continue
		}
		variable := strings.TrimSpace(line)
		_, value, isToken := strings.Cut(variable, "_TOKEN=")
		if isToken && (!slices.Contains(o.environ, variable) || strings.Contains(o.texts[row], value)) {
			x.require(redaction, "for "+variable)
		}
	}
}

// checkRestore requires that the record of `undo: again` starts the same process as the resource did.
func (x *trial) checkRestore(o observation) {
	if o.reversal == nil || len(o.reversal.Targets) == 0 {
		return
	}
	subject := o.reversal.Targets[0]
	rollback := x.table.Reversers[subject.Reverser].Return(model.Return{UndoTarget: subject})
	if seen, _, _ := x.start(rollback); seen != o.texts[process] {
		x.require(restore, "in a stored undo")
	}
}

// checkWaiting requires that a property on the line with `cwd` is also there while its value needs an unread fact.
func (x *trial) checkWaiting(before, after observation) {
	if before.surroundings == after.surroundings {
		return
	}
	value := `"${host.late}"`
	if strings.HasPrefix(x.To, "{") {
		value = "{NAME: " + value + "}"
	}
	late := x.load(value, "facts: {late: {file: late}}\n")
	if !strings.Contains(encode(late.Spec.About().Shown.Surroundings), "depends on a fact") {
		x.require(waiting, "in a plan")
	}
}
