package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/render"
)

// version is the version of settle. A release sets it with -ldflags "-X main.version=…".
var version = "0.13.0"

type versionCommand struct {
	JSON bool `name:"json" help:"Print a JSON document with version, commit, date and Go version."`
}

// Help is shown by settle version --help.
func (*versionCommand) Help() string {
	return `Example:

    settle version --json`
}

func (c *versionCommand) run(a *app) []exit.Ending {
	b := readBuildInfo(version)
	if c.JSON {
		a.print(render.Document(b))
		return nil
	}
	a.print([]byte(b.String() + "\n"))
	return nil
}
