package main

import (
	"errors"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/restore"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/providers/journal"
)

type restoreCommand struct {
	Run   string   `arg:"" optional:"" name:"run" help:"The run whose backup is restored, or last. Without it, the backups are listed."`
	Paths []string `arg:"" optional:"" name:"path" help:"Restore only these paths, with all that is below them."`
	List  bool     `help:"List the files of the backup, and restore nothing."`
	Force bool     `help:"Replace a file, a link or an empty directory that exists. A file or link goes to a backup of its own."`
	stateFlags
	hostFlags
	vaultFlags
}

// Help is shown by settle restore --help.
func (*restoreCommand) Help() string {
	return `Puts back the files, links and directories that a run has pruned or purged, or has replaced and kept in its backup. Each gets its previous owner, group and mode. The next purge removes a file again unless the manifest declares it.

Owners and groups are looked up by name. If the account is gone, the file gets your user or group, and loses its setuid or setgid bit. An id that had no account is restored only if it still has none.

Examples:

    settle restore                                    list the backups
    settle restore last --list                        list the files of the newest one
    settle restore 20260102T030405Z-k3pd7q
    settle restore last /etc/sudoers.d/alice --force

Exits 1 when an entry is not restored.`
}

// Validate rejects mutually exclusive flags. It is called by kong.
func (c *restoreCommand) Validate() error {
	if c.List && c.Force {
		return errors.New("--list and --force exclude each other: give one of them")
	}
	return nil
}

func (c *restoreCommand) run(a *app) []exit.Ending {
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Restore, noManifest: true, values: valueFlags{vaultFlags: c.vaultFlags}, words: append([]string{c.Run}, c.Paths...)}); endings != nil {
		return endings
	}
	dir, err := journal.Dir(c.StateDir, os.Getenv, os.Geteuid())
	if err == nil {
		err = journal.Store{Dir: dir}.FindUntrusted()
	}
	var text string
	refused := &exit.Refusal{Code: exit.Unwritten, Err: err}
	if err == nil {
		text, refused = restore.Do(restore.Request{
			StateDir: dir, Travels: scope.Travels(dir, "."), Run: c.Run, Paths: c.Paths, List: c.List, Force: c.Force, Own: scope.NewID(time.Now().UTC()),
		})
	}
	if !a.Quiet || refused != nil {
		a.print([]byte(text))
	}
	if refused != nil {
		return a.printRefusal(refused)
	}
	return []exit.Ending{{}}
}
