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
	Travels  bool   // as in journal.Store
	Run      string // run id or "last"; "" lists the backups
	Paths    []string
	List     bool
	Force    bool
	Own      string // new run id, under which Force backs up the files it replaces
}

// Do carries out a request, and returns its output.
func Do(r Request) (string, *exit.Refusal) {
	found, err := findPlaces(r.StateDir, r.Run)
	runs, inState := found.listRuns(), journal.BackupDir(r.StateDir, "")
	var title string
	switch {
	case err != nil:
		return "", refuseUnread(err)
	case len(runs) == 0 && r.Run == "":
		return "no backups in " + escape.Text(inState) + "\n", nil
	case r.Run == "":
		return describeRuns(r.StateDir, found, runs), nil
	case len(runs) == 0:
		return "", exit.Refuse(exit.Usage, "no backups in %s: run settle as the user who has applied, or give --state-dir", inState)
	case r.Run == "last":
		r.Run = runs[0]
		if own := nameManifests(r.StateDir, runs)[r.Run]; own != "" {
			title = "note: the last backup is " + r.Run + own + "; settle restore lists those of the other manifests\n"
		}
	case !slices.Contains(runs, r.Run):
		return "", exit.Refuse(exit.Usage, "run %q has no backup; these have one: %s", r.Run, model.ListPaths(runs))
	}
	parts, refused := r.selectParts(found[r.Run])
	if refused != nil {
		return "", refused
	}
	text, refused := r.restore(parts)
	return text + title, refused
}

// part is the selection from one of the backup directories of a run.
type part struct {
	opts  backup.Options
	items []backup.Item
}

// selectParts selects the requested paths from dirs. Each path has to be in one of them.
func (r Request) selectParts(dirs []string) (parts []part, refused *exit.Refusal) {
	paths := make([]string, len(r.Paths))
	for i, path := range r.Paths {
		var err error
		if paths[i], err = filepath.Abs(path); err != nil {
			return nil, refuseUnread(err)
		}
	}
	missing := slices.Clone(paths)
	for _, dir := range dirs {
		isPrivate := r.Travels || dir != journal.BackupDir(r.StateDir, r.Run) // a replaced file may have a secret
		opts := backup.Options{Dir: dir, Paths: paths, Force: r.Force}
		opts.OverwriteBackupDir = journal.ChooseBackupDir(r.StateDir, r.Own, isPrivate)
		items, lacking, err := backup.SelectPresent(opts)
		if err != nil {
			return nil, refuseUnread(err)
		}
		missing = slices.DeleteFunc(missing, func(path string) bool { return !slices.Contains(lacking, path) })
		parts = append(parts, part{opts, items})
	}
	if len(missing) > 0 {
		return nil, exit.Refuse(exit.Usage, "%w; settle restore %s --list names its files", &backup.NotSavedError{Path: missing[0]}, r.Run)
	}
	return parts, nil
}

func (r Request) restore(parts []part) (string, *exit.Refusal) {
	var all []backup.Item
	var notes strings.Builder
	hasReplaced := false
	for _, p := range parts {
		if !r.List {
			backup.PutAll(p.items, p.opts)
		}
		all = append(all, p.items...)
		if _, err := os.Stat(p.opts.OverwriteBackupDir); err == nil && journal.MarkOrphan(p.opts.OverwriteBackupDir, "") == nil {
			hasReplaced = true
		}
		if err := r.restoreRecords(p.opts.Dir, p.items); err != nil {
			notes.WriteString("note: the state does not record that settle has created these files: " + escape.Text(err.Error()) + "; restore them once more later\n")
		}
	}
	text := describeItems(all) + noteDumps(parts[0].opts.Dir, r.Run)
	if lacksAttributes(all) {
		text += "note: a backup of settle 0.2 lacks owners, groups, modes and times: its files come back as yours, with mode 0600\n"
	}
	if hasReplaced {
		text += "note: the replaced files are in the backup " + r.Own + "\n"
	}
	if n := countLeft(all); n > 0 {
		return text + notes.String(), exit.Refuse(exit.Failed, "%s not restored", model.CountNoun(n, "entry"))
	}
	return text + notes.String(), nil
}

func refuseUnread(err error) *exit.Refusal {
	if errors.Is(err, fs.ErrPermission) {
		return exit.Refuse(exit.Denied, "read the backup: %w; run settle as the user who has applied", err)
	}
	return exit.Refuse(exit.Unreadable, "read the backup: %w", err)
}
