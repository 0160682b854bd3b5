package render

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/shelltext"
)

// leftBehindNotes returns the notes about orphaned objects (no longer declared, but still on the host). The objects that an
// earlier apply has reported are only counted. A final note names the run's backup, if any.
func leftBehindNotes(r *model.Report) []model.Problem {
	fresh, noted := splitLeftBehind(r)
	notes := noteByReason(fresh)
	if len(noted) > 0 {
		advice := model.Advice{Message: "still left behind: " + model.CountNoun(len(noted), "object"), Suggestion: "-v shows the notes"}
		notes = append(notes, model.Problem{Advice: advice, Note: true})
	}
	if r.Backup != nil && !isBackupNamed(r) {
		notes = append(notes, noteBackup(r.Run, r.Backup))
	}
	return notes
}

// splitLeftBehind returns the orphaned objects that need a note, and those whose note an earlier apply has printed.
func splitLeftBehind(r *model.Report) (fresh, noted []model.LeftBehind) {
	for _, l := range r.LeftBehind {
		switch {
		case r.IsTask: // a task never prunes, so the next apply reports the orphans
		case l.Access == model.AccessUnmet: // it has a row
		case l.Access == model.AccessClosed && l.Kept == "":
		case l.IsNoted:
			noted = append(noted, l)
		default:
			fresh = append(fresh, l)
		}
	}
	return fresh, noted
}

// noteByReason returns one note for each reason why objects of list were not removed.
func noteByReason(list []model.LeftBehind) (notes []model.Problem) {
	var reasons []model.LeftBehind // ID and Object are unset
	byReason := map[model.LeftBehind][]model.LeftBehind{}
	for _, l := range list {
		key := model.LeftBehind{Kept: l.Kept, Moved: l.Moved, WaitsFor: l.WaitsFor, InvalidType: l.InvalidType}
		if l.Access == model.AccessKept && l.WaitsFor == "" { // postponed removals all get the same advice
			key.Access = l.Access
		}
		if byReason[key] == nil {
			reasons = append(reasons, key)
		}
		byReason[key] = append(byReason[key], l)
	}
	for _, key := range reasons {
		notes = append(notes, model.Problem{Advice: adviseOnLeftBehind(key, byReason[key]), Note: true})
	}
	return notes
}

// adviseOnLeftBehind returns the note for the objects that were left behind for one reason.
func adviseOnLeftBehind(key model.LeftBehind, list []model.LeftBehind) model.Advice {
	reason := key.Kept
	names := nameLeftBehind(list)
	ref := "REF"
	if !slices.ContainsFunc(list, func(l model.LeftBehind) bool { return l.ID != list[0].ID }) {
		ref = shelltext.Quote(list[0].ID)
	}
	advice := model.Advice{Message: "left behind: " + model.ListPaths(names), Suggestion: "remove with --prune, or keep with settle forget " + ref}
	if reason != "" {
		advice = model.Advice{Message: "left behind: " + model.ListPaths(names) + ": " + reason, Suggestion: "settle forget " + ref + " keeps it for good, and ends this note"}
	}
	if key.Access != "" { // no `settle forget`, which would leave the access in place permanently
		advice.Suggestion = "it may still give access"
	}
	if key.Moved { // no `settle forget`: a still declared resource would apply again
		advice.Suggestion = "remove it when nothing uses it any more, or give its resource keep: true"
	}
	if key.InvalidType {
		advice.Suggestion = "pruning goes on when the type is repaired"
	}
	if key.WaitsFor != "" {
		advice = model.Advice{
			Message:    "the removal waits until " + key.WaitsFor + " succeeds: " + model.ListPaths(names),
			Suggestion: "if no skipped resource needs them, --prune-now removes without waiting",
		}
	}
	return advice
}

// isBackupNamed reports whether the notes of the resources already give a `settle restore` for the run's backup. A command or
// `provision` names all that it backs up. Other types name nothing, so any change of theirs keeps the final note.
func isBackupNamed(r *model.Report) (isNamed bool) {
	namesRestore := func(w model.Problem) bool { return strings.Contains(w.Message, "settle restore "+r.Run) }
	for i := range r.Resources {
		switch o := &r.Resources[i]; {
		case slices.ContainsFunc(o.Warnings, namesRestore):
			isNamed = true
		case o.Type != "exec" && o.Status != model.Stable:
			return false
		}
	}
	return isNamed
}

// noteBackup returns the note that names the backup of a run, and the command that restores it.
func noteBackup(run string, b *model.Backup) model.Problem {
	restore := strings.TrimSpace("settle restore " + run + " " + b.RestoreFlags)
	advice := model.Advice{Message: "backup in " + b.Dir + " (" + download.Size(b.Bytes) + ")", Suggestion: restore + " puts it back"}
	return model.Problem{Advice: advice, Note: true}
}

// nameLeftBehind lists each resource id once, followed by its objects unless the id already names them.
func nameLeftBehind(list []model.LeftBehind) (names []string) {
	objects := map[string][]string{}
	for _, l := range list {
		if objects[l.ID] == nil {
			names = append(names, l.ID)
		}
		objects[l.ID] = append(objects[l.ID], strings.Replace(l.Object.String(), model.PartEntries+" /", "the undeclared entries of /", 1))
	}
	for i, id := range names {
		_, name, _ := strings.Cut(id, "#")
		if own := objects[id]; len(own) > 1 || own[0] != name && !strings.HasSuffix(own[0], " "+name) {
			names[i] += " (" + model.ListPaths(own) + ")"
		}
	}
	return names
}
