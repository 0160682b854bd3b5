// Package restore implements `settle restore`, which restores files from the backup that a run made. cmd/settle calls [Do].
package restore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// Request holds the arguments of `settle restore`.
type Request struct {
	StateDir string
	Backups  string // directory with one backup per run
	Run      string // run id or "last"; "" lists the backups
	Paths    []string
	List     bool
	Force    bool
	Own      string // new run id, under which Force backs up the files it replaces
}

// Do carries out a request, and returns its output.
func Do(r Request) (string, *exit.Refusal) {
	runs, err := listRuns(r.Backups)
	var title string
	switch {
	case err != nil:
		return "", refuseUnread(err)
	case len(runs) == 0 && r.Run == "":
		return "no backups in " + escape.Text(r.Backups) + "\n", nil
	case r.Run == "":
		return describeRuns(r.StateDir, r.Backups, runs), nil
	case len(runs) == 0:
		return "", exit.Refuse(exit.Usage, "no backups in %s: run settle as the user who has applied, or give --state-dir", r.Backups)
	case r.Run == "last":
		r.Run = runs[0]
		if own := nameManifests(r.StateDir, runs)[r.Run]; own != "" {
			title = "note: the last backup is " + r.Run + own + "; settle restore lists those of the other manifests\n"
		}
	case !slices.Contains(runs, r.Run):
		return "", exit.Refuse(exit.Usage, "run %q has no backup; these have one: %s", r.Run, model.ListPaths(runs))
	}
	opts := backup.Options{Dir: filepath.Join(r.Backups, r.Run), Force: r.Force, OverwriteBackupDir: filepath.Join(r.Backups, r.Own)}
	for _, path := range r.Paths {
		if path, err = filepath.Abs(path); err != nil {
			return "", refuseUnread(err)
		}
		opts.Paths = append(opts.Paths, path)
	}
	text, refused := r.restore(opts)
	return text + title, refused
}

func (r Request) restore(opts backup.Options) (string, *exit.Refusal) {
	items, err := backup.Select(opts)
	if errors.As(err, new(*backup.NotSavedError)) {
		return "", exit.Refuse(exit.Usage, "%w; settle restore %s --list names its files", err, r.Run)
	} else if err != nil {
		return "", refuseUnread(err)
	}
	if !r.List {
		backup.PutAll(items, opts)
	}
	var text strings.Builder
	text.WriteString(describeItems(items))
	text.WriteString(noteDumps(opts.Dir, r.Run))
	if lacksAttributes(items) {
		text.WriteString("note: a backup of settle 0.2 lacks owners, groups, modes and times: its files come back as yours, with mode 0600\n")
	}
	if _, err := os.Stat(opts.OverwriteBackupDir); err == nil && journal.MarkOrphan(opts.OverwriteBackupDir, "") == nil {
		text.WriteString("note: the replaced files are in the backup " + r.Own + "\n")
	}
	if err := r.restoreRecords(opts.Dir, items); err != nil {
		text.WriteString("note: the state does not record that settle has created these files: " + escape.Text(err.Error()) + "; restore them once more later\n")
	}
	if n := countLeft(items); n > 0 {
		return text.String(), exit.Refuse(exit.Failed, "%s not restored", model.CountNoun(n, "entry"))
	}
	return text.String(), nil
}

func refuseUnread(err error) *exit.Refusal {
	if errors.Is(err, fs.ErrPermission) {
		return exit.Refuse(exit.Denied, "read the backup: %w; run settle as the user who has applied", err)
	}
	return exit.Refuse(exit.Unreadable, "read the backup: %w", err)
}
