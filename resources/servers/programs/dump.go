package programs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
)

// propertyBackup is the property that can turn off the dump that a script offers with `@dump`.
const propertyBackup = "backup"

// partial is the suffix of an unfinished dump, so that a killed run leaves no dump that looks complete.
const partial = ".partial"

// isPrivate reports whether `sensitive` excludes a property from the ownership record. The identity and `backup` are
// always recorded, because pruning needs them.
func (r *resource) isPrivate(e value.Entry) bool {
	isSwitch := e.Key == propertyBackup && slices.Contains([]string{"true", "false"}, toText(e.Value))
	return r.sensitive && !isSwitch && !slices.Contains(r.Identity, e.Key)
}

// planDump decides whether to dump the object's data before the change, and adds a note in a plan.
func (r *resource) planDump(c *change, have state, ask model.Ask) error {
	if c.Action == model.NoAction || len(have[saysDump]) == 0 {
		return nil
	}
	loader := cmp.Or(have[saysDump]...)
	wanted, _ := r.Values.At(propertyBackup)
	note := "its data is lost without a backup, because of backup: false"
	switch {
	case loader == "", findProperty(r.Properties, propertyBackup).Name == "":
		return r.fault(verbGet, errors.New("@dump needs the command that loads the dump, and the boolean property backup in type.yaml"))
	case toText(wanted) == "false":
	case r.env.BackupDir == "":
		return errors.New("there is no state directory for the dump: set backup: false to drop it without a dump")
	default:
		c.loader, note = loader, "settle first dumps its data into the backup of the run"
	}
	if ask.Preview {
		c.Note(note)
	}
	return nil
}

// backUp saves the files and the data that a change destroys.
func (r *resource) backUp(ctx context.Context, stage model.Stage, effect *model.Effect, c *change) error {
	for _, name := range c.losses {
		if err := r.env.BackUp(name, effect); err != nil {
			return err
		}
	}
	if c.loader == "" {
		return nil
	}
	name, size, err := r.saveDump(ctx, stage, effect)
	if err != nil {
		effect.Again = true
		return fmt.Errorf("it stays, because its backup has failed: %w; set backup: false to drop it without a dump", err)
	}
	lead := ": "
	if !r.sensitive { // omit a redacted command: a shell would expand its asterisks
		lead = "; to load it, run: " + r.join([]string{c.loader}) + " <"
	}
	effect.Note("its data is in a dump of " + download.Size(size) + lead + posix.Join([]string{name}))
	return nil
}

var oddInFileName = model.Pattern(`[^A-Za-z0-9_]+`)

// saveDump writes a dump into the run's backup directory, syncs it, and returns its path and size.
func (r *resource) saveDump(ctx context.Context, stage model.Stage, effect *model.Effect) (name string, size int64, err error) {
	backupDir := r.env.BackupDir
	if wanted, _ := r.Values.At(propertyBackup); toText(wanted) == "true" {
		backupDir = r.env.LocateStateBackup()
	}
	if err := journal.PrepareBackup(backupDir); err != nil {
		return "", 0, err
	}
	dir := filepath.Join(backupDir, files.BackupDumps)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", 0, err
	}
	label := oddInFileName().ReplaceAllString(r.Type.Name+" "+r.env.Redact.Redact(r.Name), "-")
	file, err := os.CreateTemp(dir, fmt.Sprintf("%.100s-*%s", label, partial)) // labels need not be unique
	if err != nil {
		return "", 0, err
	}
	size, err = r.writeDump(ctx, stage, effect, file)
	if err = cmp.Or(err, file.Close()); err != nil {
		for _, made := range []string{file.Name(), dir, backupDir} {
			_ = os.Remove(made) // fails harmlessly for a non-empty directory
		}
		return "", 0, err
	}
	name = strings.TrimSuffix(file.Name(), partial) + ".dump"
	if err := os.Rename(file.Name(), name); err != nil {
		return "", 0, err
	}
	return name, size, syncDirectories(dir, backupDir, filepath.Dir(backupDir), filepath.Dir(filepath.Dir(backupDir)))
}

// writeDump runs the `dump` verb, and copies its standard output into file.
func (r *resource) writeDump(ctx context.Context, stage model.Stage, effect *model.Effect, file *os.File) (size int64, err error) {
	cmd, err := r.command(verbDump, nil)
	if err != nil {
		return 0, err
	}
	pipe, err := openDumpPipe(file)
	if err != nil {
		return 0, err
	}
	cmd.Timeout, cmd.StdoutFile = r.timeout, pipe.locate()
	exit, err := stage.Record(proc.Run)(ctx, cmd)
	if unwritten := pipe.finish(); unwritten != nil { // the script's own error is only the closed pipe
		return 0, fmt.Errorf("write the dump to %s: %w", filepath.Dir(file.Name()), model.WithoutPath(unwritten))
	}
	effect.Output += r.hide(exit.Output)
	if err := r.explainExit(verbDump, exit, err); err != nil {
		return 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return 0, err
	}
	if info.Size() == 0 { // a script may exit 0 for an unknown verb
		return 0, r.fault(verbDump, errors.New("it printed nothing"))
	}
	return info.Size(), file.Sync()
}

func syncDirectories(names ...string) error {
	for _, name := range names {
		dir, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
			return err
		}
	}
	return nil
}
