package main

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/cmd/internal/cli/secretfiles"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model/value"
)

type secretSetCommand struct {
	File     string `arg:"" help:"The file; its name ends in .age."`
	Name     string `arg:"" help:"The name of the variable."`
	Generate bool   `help:"Make a value of 32 random letters and digits, and read none."`
	Force    bool   `help:"Replace the value, if the file has one of this name."`
	keyFlags
}

// Help is shown by settle secret set --help.
func (*secretSetCommand) Help() string {
	return `Reads the value from standard input, and never prints it. A single line loses its line end, several lines are stored unchanged, and empty input is an error. On a terminal, settle asks for the value twice. The file is created if it is missing, and is encrypted as by settle secret edit. A name such as secrets.age works if the file is new or has variables.

Examples:

    settle secret set secrets.yaml.age db_password --generate
    settle secret set secrets.yaml.age api_token <token.txt
    settle secret set secrets.yaml.age db_password --generate --force

Exits 1 and changes nothing when the name has a value, unless you give --force.`
}

// Validate rejects a file name without the .age extension, since settle would not decrypt that file. It is called by kong.
func (c *secretSetCommand) Validate() error { return checkEncryptedName(c.File) }

func (c *secretSetCommand) run(a *app) []exit.Ending {
	if !value.IsName(c.Name) { // do not quote the name in the error: it may be NAME=SECRET
		err := errors.New("the name of a variable has only letters, digits, _ and -; give its value on standard input")
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	setting := secretfiles.Setting{Path: c.File, Name: c.Name, Generate: c.Generate, Force: c.Force}
	return []exit.Ending{a.secretFiles(c.keyFlags).Set(ctx, setting)}
}
