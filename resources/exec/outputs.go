package exec

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// A command with `generates` appends a digest of its outputs to the three digests in its LastState. That state outlasts a
// kill (About.KeepsState) and a failure, so that a retry still recognises a damaged output. Ask.Last.Unfinished then
// shows that the state is not from the latest attempt.

var generatesProperty = model.Property{
	Name: "generates", Kind: model.Lines,
	Meaning: "files that the command writes, as paths and patterns: it also runs when they differ from its last success. It needs inputs",
	More: `Patterns are written as under inputs, but they match hidden files too, and a directory stands for all files in it. settle compares names and contents, and ignores modes and empty directories.

Resources that read these files wait for the command, and --only selects it with them. A plain path may become a directory, so a reader of **/*.js waits for it too, unless it excludes that path. If patterns make two commands wait for each other, the command that generates a file name or extension that the other reads runs first; otherwise the manifest's order decides.

Add require if generates uses a declared fact, or if an item of a loop reads a directory that another item generates. The items of a loop do not wait for each other because of a pattern such as **/*.h.

The command fails if an item matches no file afterwards. It also fails if it runs only because outputs differ, and leaves one of these untouched or missing. An untouched new file, such as .DS_Store, fails nothing. A build by hand causes that failure if it writes a time or a commit into an output that is not compiled code. After a changed input, a new name or a refresh, settle accepts whatever the command leaves.

Compiled code and empty files that were written since its last success get the date 1980-01-03 first, so that make builds them again. So does a file that was missing before a cancelled attempt. An untouched file gets its time back. Any other differing file goes to the backup if the command replaces it: up to 1 MiB for a file and 16 MiB for a command, and nothing if settle is killed meanwhile. A file that people edit belongs under creates.

If the outputs are the same before the command, after it and at its last success, it counts as unchanged, and refreshes no subscriber. It counts as a change if it leaves other execute bits or symlinks than at its last success, or if its previous attempt failed. If all outputs are empty, as a stamp file is, each run counts as a change, also for the commands that have these files under inputs. A touch by hand does not.`,
	Example: `[dist, "!dist/cache"]`,
}

var relocatableProperty = model.Property{
	Name: "relocatable", Kind: model.Bool, Default: "true with generates, else false",
	Meaning: "a command with inputs does not run again merely because the project is in another directory",
	More: `Set it on a single command that leaves nothing in the checkout, such as a linter or an upload. Do not set it under defaults: a step that installs into the checkout has to run again in a new one.

The manifest needs a name, so that both directories have the same state. An absolute path in cwd, inputs or the command still counts, unless it comes from ${self.dir}. Changing this property runs the command once more.`,
	Example: "true",
}

// decodeOutputs reads `generates` and `relocatable`.
func (i *inputs) decodeOutputs(b *model.Body) {
	if !declares(b, "inputs") {
		if b.Has("generates") {
			b.Refuse("generates", "generates needs inputs", "add the files that the command reads as inputs, or write creates")
		}
		if v := b.Values["relocatable"]; v.Bool && !v.Default {
			b.Refuse("relocatable", "relocatable needs inputs", "add inputs, or leave relocatable out")
		}
	}
	i.isRelocatable, i.selfDirs = isRelocatable(b), b.Origin.SelfDirs
	i.outputs = i.decodeList(b, "generates")
	if !i.hasOutputs() {
		return
	}
	set := i.outputs.resolve(i.cwd)
	b.Exec.Generates = &set
	i.refuseGeneratedInputs(b, &set)
	for n, p := range set.Include {
		item := fileset.Set{Include: set.Include[n : n+1], Exclude: set.Exclude} // usually enough, and the list may be long
		if item.Contains(p.Base, true) || set.Contains(p.Base, true) {
			b.Makes = append(b.Makes, p.Base)
		}
	}
}

// refuseGeneratedInputs refuses a pattern under `inputs` that can match only the command's own outputs. An edited source
// would count as a damaged output.
func (i *inputs) refuseGeneratedInputs(b *model.Body, outputs *fileset.Set) {
	for _, text := range i.patterns {
		p := fileset.Parse(i.cwd, text)
		isCovered := slices.Contains(outputs.Include, p) && outputs.Exclude == nil || outputs.Contains(p.Base, true)
		if p.Rest != "" && isCovered {
			b.Refuse("generates", fmt.Sprintf("it includes every file of the input %q", text),
				"name only the files that the command creates; a command that edits its inputs needs no generates")
		}
	}
}

// listOutputTexts returns the items of `generates` for the digest of the command. After an edit of the list, the outputs
// cannot be compared with the last success.
func (i *inputs) listOutputTexts() []string {
	if !i.hasOutputs() {
		return nil
	}
	return slices.Concat([]string{"generates"}, i.outputs.patterns, []string{"!"}, i.outputs.excluded)
}

// isRelocatable reports whether the command's directory counts relative to the manifest.
func isRelocatable(b *model.Body) bool {
	followsManifest := !b.CCM && b.Text("user") == ""
	if b.Has("cwd") {
		followsManifest = !filepath.IsAbs(b.Text("cwd")) || b.Origin.SelfDirs.Contains(b.Text("cwd"))
	}
	if b.Has("relocatable") {
		return followsManifest && b.Bool("relocatable")
	}
	return followsManifest && b.Has("generates")
}

// identifyDir returns the working directory as the digest of the command includes it.
func (c *command) identifyDir(dir string) string {
	if c.inputs.isRelocatable {
		if relative, err := filepath.Rel(c.base.Dir, dir); err == nil {
			return relative
		}
	}
	return c.settled(dir)
}

func (i *inputs) hasOutputs() bool { return len(i.outputs.patterns) > 0 }

func (i *inputs) readOutputs(ctx context.Context, dir string) (inputfiles.Found, error) {
	return i.Find(ctx, inputfiles.Query{
		ID: i.ref.String(), Dir: dir, Key: i.Key(false),
		Patterns: i.outputs.patterns, Exclude: parsePatterns(dir, i.outputs.excluded), AreOutputs: true,
	})
}

// failedMark is appended to LastState after a failed attempt. The next success then counts as a change, because a failure
// under ignore_failure leaves no pending refresh for the subscribers.
const failedMark = "?"

// splitState splits a LastState into the result of inputState.text and the digest of the outputs, which may be "".
func splitState(state string) (inputs, outputs string) {
	if strings.Count(state, " ") != 3 {
		return state, ""
	}
	at := strings.LastIndexByte(state, ' ')
	return state[:at], strings.TrimSuffix(state[at+1:], failedMark)
}

// compareOutputs returns why a command with unchanged inputs has to run, or "".
func (c *command) compareOutputs(ctx context.Context, dir string, ask *model.Ask) (string, error) {
	now, err := c.inputs.readOutputs(ctx, dir)
	_, last := splitState(ask.Last.State)
	hasNames := now.Compared == last && len(now.Changes) > 0
	switch {
	case err != nil:
		return "", err
	case last == "":
		return "its outputs are not recorded yet", nil
	case len(now.Unmatched) > 0 && !hasNames:
		return "output " + now.Unmatched[0] + " is missing", nil
	case now.Sum != last:
		return strings.Join(describeFiles(&now, "output", last), ", "), nil
	case ask.Last.Unfinished != "":
		return "the command did not succeed in run " + ask.Last.Unfinished, nil
	}
	updateStamps(&now, ask)
	repairRun(&now, ask.Last.State)
	if ask.RemembersState && !ask.Purpose.IsOutOfOrder() {
		recordCheckout(&now, c.sumCheckout(dir))
	}
	return "", nil
}
