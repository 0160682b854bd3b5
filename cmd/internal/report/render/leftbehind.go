package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/shelltext"
)

// leftReason is the key that groups orphaned objects into one note.
type leftReason struct {
	model.LeftBehind // ID and Object are unset
	isOfAccess       bool
}

// leftBehindNotes returns the notes about orphaned objects (no longer declared, but still on the host), one for each reason
// they were not removed. A final note names the run's backup, if any.
func leftBehindNotes(r *model.Report) (notes []model.Problem) {
	var reasons []leftReason
	byReason := map[leftReason][]model.LeftBehind{}
	givesAccess := map[string]bool{} // per resource, since `settle forget` covers all its objects
	for _, l := range r.LeftBehind {
		givesAccess[l.ID] = givesAccess[l.ID] || isAccess(l.Object)
	}
	for _, l := range r.LeftBehind {
		key := leftReason{LeftBehind: model.LeftBehind{Kept: l.Kept, Moved: l.Moved, WaitsFor: l.WaitsFor, InvalidType: l.InvalidType}}
		key.isOfAccess = givesAccess[l.ID] && l.WaitsFor == "" // postponed removals all get the same advice
		if byReason[key] == nil {
			reasons = append(reasons, key)
		}
		byReason[key] = append(byReason[key], l)
	}
	if r.IsTask { // a task never prunes, so the next apply reports the orphans
		reasons = nil
	}
	for _, key := range reasons {
		notes = append(notes, model.Problem{Advice: adviseOnLeftBehind(key, byReason[key]), Note: true})
	}
	if r.Backup != nil && !isBackupNamed(r) {
		notes = append(notes, noteBackup(r.Run, r.Backup))
	}
	return notes
}

// adviseOnLeftBehind returns the note for the objects that were left behind for one reason.
func adviseOnLeftBehind(key leftReason, list []model.LeftBehind) model.Advice {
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
	if key.isOfAccess {
		advice.Suggestion = adviseOnAccess(list, reason == "")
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

const objectAuthorizedKey = "authorized_key"

// isAccess reports whether an object may let an offboarded user log in or become root.
func isAccess(o model.Object) bool {
	if o.Kind == model.ObjectPath {
		return model.FindGrantor(o.Name) != "" || strings.Contains(o.Name, "/authorized_keys")
	}
	return mayBeLeaver(o) || slices.Contains([]string{model.ObjectMembership, model.ObjectKeys, objectAuthorizedKey}, o.Kind)
}

func mayBeLeaver(o model.Object) bool { return o.Kind == model.ObjectUser && o.Name != "root" }

// adviseOnAccess returns advice for orphaned objects that grant access. It never suggests `settle forget`, which would
// leave the access in place permanently.
func adviseOnAccess(list []model.LeftBehind, canPrune bool) string {
	hasLeaver := slices.ContainsFunc(list, func(l model.LeftBehind) bool { return mayBeLeaver(l.Object) })
	hasRoot := slices.ContainsFunc(list, func(l model.LeftBehind) bool { return l.Object.Name == "root" })
	hasKey := slices.ContainsFunc(list, func(l model.LeftBehind) bool { return l.Object.Kind == objectAuthorizedKey })
	var phrases []string
	if canPrune {
		phrases = append(phrases, "remove with --prune")
	}
	if !canPrune && hasLeaver {
		phrases = append(phrases, "a leaver whose account has not expired can log in until you declare it with locked: true or ensure: absent")
	}
	if !canPrune && hasRoot {
		phrases = append(phrases, "declare root again, with only the keys that should stay")
	}
	if hasKey {
		phrases = append(phrases, "a key still logs in until it is pruned or declared with ensure: absent")
	}
	return cmp.Or(strings.Join(phrases, "; "), "if it lets a leaver in, remove it by hand; otherwise declare it again")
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
