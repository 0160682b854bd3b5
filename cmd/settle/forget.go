package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

type forgetCommand struct {
	What     string `arg:"" optional:"" name:"ref" help:"The resource, as type#name or type#alias. With --all: the manifest."`
	Manifest string `arg:"" optional:"" help:"The manifest. Default: settle.yaml."`
	All      bool   `help:"Drop the state of all resources of the manifest."`
	valueFlags
	lockFlags
}

// Help is shown by settle forget --help.
func (*forgetCommand) Help() string {
	return `Drops the owed refreshes of a resource. Accepts its existing creates paths as complete, even after a failed or killed attempt. Forgets the recorded state of a file. What the resource has created is no longer reported as left behind, and is never pruned.

Examples:

    settle forget exec#reload             in settle.yaml
    settle forget exec#reload site.yaml
    settle forget --all site.yaml`
}

// Validate requires a resource or --all. kong calls it.
func (c *forgetCommand) Validate() error {
	switch {
	case !c.All && c.What == "":
		return errors.New("missing argument: name a resource, or give --all")
	case c.All && c.Manifest != "":
		return errors.New("--all takes a manifest and no resource")
	}
	return nil
}

func (c *forgetCommand) run(a *app) []exit.Ending {
	path, ref := c.Manifest, c.What
	if c.All {
		path, ref = c.What, ""
	}
	o := a.open(a.loadAlone(path, loadOptions{mode: "forget"}, c.valueFlags), "text", c.StateDir)
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	record, known, err := makeForgetRecord(ref, o.manifest)
	if err != nil {
		return a.refuseState(o, exit.Refuse(exit.Usage, "%s: %w", o.report.Manifest, err))
	}
	return a.change(o, c.LockTimeout, func(j *journal.Journal) error {
		memory := j.Memory()
		a.warnOfNameConflict(o, &memory)
		dropped := listForgotten(memory, record)
		if c.All {
			if err := j.SaveObjects(nil); err != nil {
				return err
			}
		}
		switch {
		case len(dropped) > 0:
			if err := j.Append([]model.Record{record}, true); err != nil {
				return err
			}
			a.say("dropped " + strings.Join(dropped, ", "))
		case !known:
			return exit.Refuse(exit.Usage, "%s: no resource %s, and no state of it; settle list shows the resources, and settle owed the owed refreshes", o.report.Manifest, ref)
		default:
			a.say("nothing to forget")
		}
		return nil
	})
}

// makeForgetRecord returns the record that drops the state of a resource. ref is any
// of its names. known is false when the manifest does not have the resource, whose
// state may still exist.
func makeForgetRecord(ref string, m *model.Manifest) (record model.Record, known bool, err error) {
	record.Kind = model.RecordForget
	if ref == "" {
		return record, true, nil
	}
	if _, ok := model.ParseRef(ref); !ok {
		return record, false, fmt.Errorf("%q is not a reference; write type#name", ref)
	}
	record.ID = ref
	for i := range m.Resources {
		if r := &m.Resources[i]; ref == r.ID() || ref == r.AliasID() {
			record.ID, record.Alias = r.ID(), r.AliasID()
			return record, true, nil
		}
	}
	return record, false, nil
}

// listForgotten counts the entries that a record drops, with one text for each kind.
func listForgotten(m model.Memory, record model.Record) (kinds []string) {
	meant := func(id string) bool { return record.ID == "" || id == record.ID || id == record.Alias }
	add := func(n int, noun string) {
		if n > 0 {
			kinds = append(kinds, model.CountNoun(n, noun))
		}
	}
	refreshes := 0
	for _, owed := range m.Owed {
		if meant(owed.ID) {
			refreshes++
		}
	}
	add(refreshes, "owed refresh")
	add(countIDs(m.Unfinished, meant), "unfinished resource")
	add(countIDs(m.LastStates, meant), "file record")
	add(countIDs(m.Strays, func(id string) bool { return meant(id) && hasRemains(m.Strays[id]) }), "process record")
	creations := 0
	for _, c := range m.Creations {
		if meant(c.ID) && !c.IsBaseline() && m.LastStates[c.ID] == "" { // else it is a part of the file record
			creations++
		}
	}
	add(creations, "creation record")
	return kinds
}

// hasRemains reports whether a process of a killed run is alive that is not the recorded
// one. Only such a process can be forgotten: it may be a daemon.
func hasRemains(stray model.StrayProcess) bool {
	found, alive := proc.FindStray(stray)
	return alive && found != stray.Process
}

// countIDs counts the keys that a record concerns.
func countIDs[V any](byID map[string]V, meant func(id string) bool) (n int) {
	for id := range byID {
		if meant(id) {
			n++
		}
	}
	return n
}
