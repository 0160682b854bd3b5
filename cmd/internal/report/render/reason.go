package render

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// This file formats a resource's reason, the text that explains its status. The reason may come from a stored report, which
// has structured causes for only a few phrases. The phrases matched here must therefore stay exactly as earlier releases
// stored them.

// phraseEnd separates the phrases of a reason.
const phraseEnd = "; "

// wordRemoves starts the phrase that describes a directory to be removed, with its number of entries.
const wordRemoves = "removes "

// missingProgram matches the error for an `onlyif` or `unless` command that is not installed yet.
var missingProgram = model.Pattern(`now: (onlyif|unless): (\S+) not found in /[^;\s]*`)

func nameMissingProgram(text string) string {
	return missingProgram().ReplaceAllString(text, "$1 needs $2, which is not there yet")
}

// reasonText returns the escaped explanation that follows the verb in a resource's row. It omits what the verb and diff
// already show, and starts with the properties of a new object.
func reasonText(o *model.ResourceReport) string {
	reason := o.Retell()
	if o.Status == model.MayRun { // "not found in PATH" would look like an error
		reason = nameMissingProgram(reason)
	}
	if hasDroppedRefresh(o) {
		reason = "refresh dropped: " + reason
	}
	phrases := strings.Split(reason, phraseEnd)
	acts := o.IsCertain() || o.Status == model.Changed
	switch action := shownAction(o); {
	case acts && action == model.ActionCreate:
		phrases = describeNew(o, phrases)
	case o.Status == model.Changed && action == model.ActionRemove: // after a removal, "is not installed" is redundant
		phrases, _ = cutPackages(o, phrases, model.CauseUnwanted)
	case o.Status.IsDue() && action == model.NoAction: // only the declared properties are known
		phrases = append([]string{describeInitial(o)}, phrases...)
	case o.Status.IsDue():
		phrases = append(phrases, describeInitial(o))
	}
	if at := slices.IndexFunc(phrases, func(p string) bool { return strings.HasPrefix(p, wordRemoves) }); at >= 0 && o.Action == model.ActionRemove {
		phrases[at] = strings.TrimPrefix(phrases[at], wordRemoves)
		phrases = slices.DeleteFunc(phrases, func(p string) bool { return p == "a directory is there" || p == "a directory was there" })
	}
	phrases = append(phrases, describeOwed(o), DescribeInstances(o.ID, o.Instances))
	return escape.Text(strings.Join(slices.DeleteFunc(phrases, func(p string) bool { return p == "" }), phraseEnd))
}

// hasDroppedRefresh reports whether a guard has dropped the refresh of o. If a plan shows "may run", the guard may still pass.
func hasDroppedRefresh(o *model.ResourceReport) bool {
	return o.Status == model.Stable && o.Brief.DropsRefresh
}

func describeOwed(o *model.ResourceReport) string {
	if slices.Contains(o.Causes, model.Cause{Kind: model.CauseOwed, Property: "closes"}) {
		return "cleanup outstanding"
	}
	return textIf(o.Status != model.Stable && o.Has(model.CauseOwed), "refresh owed")
}

// describeNew replaces a bare "missing" phrase with the new object's path and properties.
func describeNew(o *model.ResourceReport, phrases []string) []string {
	subject, initial := "", describeInitial(o)
	switch phrases[0] {
	case "missing":
		subject, phrases = pathOf(o), phrases[1:]
	case "was missing":
		phrases = phrases[1:]
	}
	if o.Status != model.Changed && o.Diff != "" { // the diff already shows the package versions
		if rest, names := cutPackages(o, phrases, model.CauseMissing); len(names) > 0 {
			subject, phrases = strings.Join(names, ", "), rest
		}
	}
	switch {
	case subject == "" || subject == o.Name:
		subject = initial
	case initial != "":
		subject += " (" + initial + ")"
	}
	return append([]string{subject}, phrases...)
}

// cutPackages removes the "NAME is not installed" phrases of packages that have a cause of the given kind, and returns
// those package names.
func cutPackages(o *model.ResourceReport, phrases []string, kind model.CauseKind) (rest, names []string) {
	for _, phrase := range phrases {
		name, _, _ := strings.Cut(phrase, " ")
		if strings.HasSuffix(phrase, " is not installed") && slices.Contains(o.Causes, model.Cause{Kind: kind, Object: model.PackageObject(name)}) {
			names = append(names, name)
		} else {
			rest = append(rest, phrase)
		}
	}
	return rest, names
}

// pathOf returns the file path in a resource's causes, or "" unless there is exactly one.
func pathOf(o *model.ResourceReport) (path string) {
	for _, c := range o.Causes {
		switch {
		case c.Object.Kind != model.ObjectPath:
		case path == "":
			path = c.Object.Name
		case path != c.Object.Name:
			return ""
		}
	}
	return path
}

// DescribeInstances returns "in INSTANCE" for the outermost role instances that contain the resource with id of. It omits
// instances that the id already names.
func DescribeInstances(of string, instances []string) string {
	outer := slices.DeleteFunc(slices.Clone(instances), func(id string) bool {
		isInner := strings.Contains(id, "/") && slices.ContainsFunc(instances, func(other string) bool { return strings.Contains(id, other+"/") })
		return of == id || strings.Contains(of, id+"/") || isInner
	})
	if len(outer) == 0 {
		return ""
	}
	return "in " + model.ListSome(outer, 1)
}

// possibleAction returns the verb for a resource that a plan shows as "may run", or "".
func possibleAction(o *model.ResourceReport) string {
	if o.Status != model.MayRun || o.IsCertain() || o.Action == model.ActionCheck {
		return ""
	}
	return verbOf(o).Future
}
