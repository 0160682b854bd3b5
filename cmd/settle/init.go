package main

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/starter"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests"
)

type initCommand struct{}

// Help is shown by settle init --help.
func (*initCommand) Help() string {
	return `Creates a commented settle.yaml in this directory, and .settle.schema.json, with which editors complete and check it. Exits 73 when one of them exists already.

Example:

    settle init && settle plan`
}

func (c *initCommand) run(a *app) []exit.Ending {
	made, err := starter.Make(manifests.Schema(typetable.ShippedTypes()), a.hasState)
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Unwritten, Err: err})
	}
	if !a.Quiet {
		a.print([]byte("made " + strings.Join(made, " and ") + "\nnext: settle plan, settle apply\n"))
	}
	return nil
}

// hasState reports whether a manifest with this name was applied on this machine. A state
// that cannot be read counts too: a new manifest with this name would share it.
func (a *app) hasState(name string) bool {
	store, err := state.Locate("", name)
	if err != nil {
		return false
	}
	snap, err := store.Read()
	return err != nil || snap.Found
}
