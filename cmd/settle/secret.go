package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/secretfiles"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
)

// secretCommands are the subcommands of `settle secret`, which edit encrypted files.
type secretCommands struct {
	Edit  secretEditCommand  `cmd:"" help:"Create or change a file of encrypted values in your editor."`
	Set   secretSetCommand   `cmd:"" help:"Store one value from standard input, or a random one."`
	Rekey secretRekeyCommand `cmd:"" help:"Encrypt files again, after their recipients have changed."`
}

type secretEditCommand struct {
	File string `arg:"" help:"The file; its name ends in .age."`
	Raw  bool   `help:"Save any text, for a file that is copied with decrypt: true. Default for a name such as tls.key.age."`
	keyFlags
}

// Help is shown by settle secret edit --help.
func (*secretEditCommand) Help() string {
	return `Opens the values in $EDITOR, and encrypts them for the public age and ssh keys in FILE.recipients, or else in .recipients beside the file or higher in the project.

Examples:

    cat ~/.ssh/id_ed25519.pub >>.recipients
    settle secret edit secrets.yaml.age
    settle secret edit tls.key.age`
}

// Validate rejects a file name without the .age extension, since settle would not decrypt that file. It is called by kong.
func (c *secretEditCommand) Validate() error { return checkEncryptedName(c.File) }

func checkEncryptedName(file string) error {
	switch {
	case file == "" || strings.HasSuffix(file, encrypted.Extension):
		return nil
	case vault.IsFile(file):
		if _, err := os.Stat(file + encrypted.Extension); err == nil {
			return fmt.Errorf("settle reads %[1]s in place of this vault: write %[1]s", file+encrypted.Extension)
		}
		return fmt.Errorf("settle only reads a vault: run ansible-vault edit %s", file)
	}
	return fmt.Errorf("the name of an encrypted file ends in %s: write %s", encrypted.Extension, file+encrypted.Extension)
}

func (c *secretEditCommand) run(a *app) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	editor := a.secretFiles(c.keyFlags)
	editor.IsRaw = c.Raw
	return []exit.Ending{editor.Edit(ctx, c.File)}
}

type secretRekeyCommand struct {
	Paths []string `arg:"" optional:"" name:"file" sep:"none" help:"Encrypted files, or directories with them. Default: this directory."`
	keyFlags
}

// Help is shown by settle secret rekey --help.
func (*secretRekeyCommand) Help() string {
	return `Encrypts each file for the keys that its list of recipients has now. Below a directory it takes every *.age file that has such a list. A key that was removed still opens older copies of a file, so change the values too.

The search for .recipients ends at the top of the git checkout, or without git at the working directory or a settle.yaml. A parent directory's list applies only to a new file, to a file that settle has encrypted with that list in the same directory before, and to a file that is encrypted for exactly its keys. If the age command has encrypted that file, all keys must be ssh keys.

Examples:

    ssh-keyscan -t ed25519 web1 >>.recipients
    settle secret rekey`
}

func (c *secretRekeyCommand) run(a *app) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	if len(c.Paths) == 0 {
		c.Paths = []string{"."}
	}
	return a.secretFiles(c.keyFlags).Rekey(ctx, c.Paths)
}

func (a *app) secretFiles(f keyFlags) *secretfiles.Editor {
	return &secretfiles.Editor{Keys: f.keys(), In: a.in, Err: a.err, CanAsk: a.canAsk, Say: a.say}
}
