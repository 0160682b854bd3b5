package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/stale"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/providers/journal"
)

type forgetCommand struct {
	What     string `arg:"" optional:"" name:"ref" help:"The resource, as type#name or type#alias. With --all or --undo: the manifest."`
	Manifest string `arg:"" optional:"" help:"The manifest. Default: settle.yaml."`
	All      bool   `help:"Drop the state of all resources of the manifest."`
	Undo     bool   `help:"Drop the records for undo of the manifest."`
	valueFlags
	lockFlags
	hostFlags
}

// Help is shown by settle forget --help.
func (*forgetCommand) Help() string {
	return `Drops the owed refreshes of a resource. Accepts its existing creates paths as complete, even after a failed or killed attempt. Forgets the recorded state of a file. What the resource has created is no longer reported as left behind, and is never pruned.

For an item that has left a loop over files(), it keeps the item's outputs: they are no longer pruned, and other resources may read them.

An instance stands for its resources, except those that another instance of the manifest shares.

With --undo, it drops the records of all runs and frees their space: no earlier run can be undone, and a killed undo is not continued. A change that was undone is still held.

Examples:

    settle forget exec#reload             in settle.yaml
    settle forget exec#reload site.yaml
    settle forget --all site.yaml
    settle forget --undo site.yaml`
}

// Validate requires a resource, --all or --undo. kong calls it.
func (c *forgetCommand) Validate() error {
	switch {
	case c.Undo && c.Manifest != "":
		return errors.New("--undo takes a manifest and no resource")
	case !c.All && !c.Undo && c.What == "":
		return errors.New("missing argument: name a resource, or give --all")
	case c.All && c.Manifest != "":
		return errors.New("--all takes a manifest and no resource")
	}
	return nil
}

func (c *forgetCommand) run(a *app) []exit.Ending {
	path, ref := c.Manifest, secret.HideInID(c.What)
	if c.All || c.Undo {
		path, ref = c.What, ""
	}
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Forget, manifest: path, values: c.valueFlags, words: slices.DeleteFunc([]string{ref}, func(word string) bool { return word == "" })}); endings != nil {
		return endings
	}
	o := a.openState(stateQuery{mode: mode.Forget, path: path, format: "text", dir: c.StateDir}, c.valueFlags)
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	if _, ok := model.ParseRef(ref); !ok && ref != "" {
		return a.refuseState(o, exit.Refuse(exit.Usage, "%s: %q is not a reference; write type#name", o.Report.Manifest, ref))
	}
	return a.change(o, c.LockTimeout, func(j *journal.Journal) error {
		memory := j.Memory()
		a.warnOfNameConflict(o, &memory)
		if c.Undo {
			if err := a.forgetRecords(undo.Locate(o.Store)); err != nil || !c.All {
				return err
			}
		}
		records, known := state.Forget(ref, o.Manifest, memory)
		var moved []model.Record
		if known { // ref may be the corrected name of a failed command
			moved = state.FollowRenames(o.Manifest, o.Manifest, &memory)
		}
		dropped := state.ListForgotten(memory, records)
		items, err := forgetLoopItems(j, o.Store, o.Manifest, ref)
		if err != nil {
			return err
		}
		dropped = append(dropped, items...)
		if c.All {
			if err := j.SaveObjects(nil); err != nil {
				return err
			}
		}
		switch {
		case len(dropped) > 0:
			if err := j.Append(append(moved, records...), true); err != nil {
				return err
			}
			a.say("dropped " + strings.Join(dropped, ", "))
		case !known:
			return exit.Refuse(exit.Usage, "%s: no resource %s, and no state of it; settle list shows the resources, and settle owed the owed refreshes", o.Report.Manifest, ref)
		default:
			a.say("nothing to forget")
		}
		return nil
	})
}

// forgetLoopItems drops the records of items of loops over files(), so that their outputs stay and may be read.
// Its result is like that of state.ListForgotten.
func forgetLoopItems(j *journal.Journal, store journal.Store, m *model.Manifest, ref string) ([]string, error) {
	memory := &inputs.Memory{Load: store.ReadInputs}
	count := stale.Forget(m, memory, ref)
	if count == 0 {
		return nil, nil
	}
	ids := map[string]bool{}
	for _, id := range memory.ListCommands() {
		ids[id] = true
	}
	return []string{model.CountNoun(count, "loop item")}, j.SaveInputs(memory.Encode(ids))
}

// forgetRecords drops the records for undo, and says how much space they took.
func (a *app) forgetRecords(records undo.Store) error {
	count, size, err := records.Drop()
	switch {
	case err != nil:
		return err
	case count == 0:
		a.say("no records for undo to forget")
	default:
		a.say("dropped " + model.CountNoun(count, "record") + " for undo, " + download.Size(size))
	}
	return nil
}
