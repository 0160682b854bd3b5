package render

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// leftBehindNotes returns one note for the objects that a run has left behind, and one more for
// each reason to keep some of them.
func leftBehindNotes(r *model.Report) (notes []model.Problem) {
	var reasons []model.LeftBehind // without id and object
	byReason := map[model.LeftBehind][]model.LeftBehind{}
	for _, l := range r.LeftBehind {
		key := model.LeftBehind{Kept: l.Kept, Moved: l.Moved}
		if byReason[key] == nil {
			reasons = append(reasons, key)
		}
		byReason[key] = append(byReason[key], l)
	}
	for _, key := range reasons {
		list, reason := byReason[key], key.Kept
		names := nameLeftBehind(list)
		ref := "REF"
		if !slices.ContainsFunc(list, func(l model.LeftBehind) bool { return l.ID != list[0].ID }) && !strings.ContainsAny(list[0].ID, " '\"$") {
			ref = list[0].ID
		}
		advice := model.Advice{Message: "left behind: " + model.ListPaths(names), Suggestion: "remove with --prune, or keep with settle forget " + ref}
		if reason != "" {
			advice = model.Advice{Message: "left behind and kept: " + model.ListPaths(names) + ": " + reason, Suggestion: "settle forget " + ref + " ends this note"}
		}
		if key.Moved { // a resource that is in use and forgotten would act again
			advice.Suggestion = "remove it when nothing uses it any more, or give its resource keep: true"
		}
		notes = append(notes, model.Problem{Advice: advice, Note: true})
	}
	return notes
}

// nameLeftBehind names each resource once, with those of its objects that its name does not tell.
func nameLeftBehind(list []model.LeftBehind) (names []string) {
	objects := map[string][]string{}
	for _, l := range list {
		if objects[l.ID] == nil {
			names = append(names, l.ID)
		}
		objects[l.ID] = append(objects[l.ID], l.Object.String())
	}
	for i, id := range names {
		_, name, _ := strings.Cut(id, "#")
		if own := objects[id]; len(own) > 1 || own[0] != name && !strings.HasSuffix(own[0], " "+name) {
			names[i] += " (" + model.ListPaths(own) + ")"
		}
	}
	return names
}
