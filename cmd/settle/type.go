package main

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/cli/starter"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/resources"
)

// offerShipped completes --from.
func offerShipped(*complete.CommandLine, string) complete.Answer {
	return complete.OfferWords(starter.ListShipped(resources.NewTable(resources.World{}).Library)...)
}

// typeCommands help to write a type that is a folder.
type typeCommands struct {
	New typeNewCommand `cmd:"" help:"Create the folder of a new type in types/."`
}

type typeNewCommand struct {
	Name string `arg:"" help:"The name of the type."`
	From string `placeholder:"TYPE" help:"Copy this type of settle's library."`
}

// Help is shown by settle type new --help.
func (*typeNewCommand) Help() string {
	return `Creates types/NAME in this directory, with a type.yaml and a program that work as they are. A copy with the name of a shipped type replaces that type for the manifests beside it. Exits 73 when the folder exists already.

Examples:

    settle type new queue
    settle type new cron --from cron`
}

func (c *typeNewCommand) run(a *app) []exit.Ending {
	table := resources.NewTable(resources.World{})
	files, err := starter.ChooseType(c.Name, c.From, table.Library, table.Types)
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	made, err := starter.MakeType(c.Name, files)
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Unwritten, Err: err})
	}
	if !a.Quiet {
		a.print([]byte("made " + strings.Join(made, " and ") + "\nnext: settle explain " + c.Name + "\n"))
	}
	return nil
}
