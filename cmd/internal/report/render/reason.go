package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// This file only words a reason, and may get it from a stored report. Such a report has causes for few
// of its phrases, so the phrases that are named here have to stay as releases have stored them.

// phraseEnd separates the phrases of a reason.
const phraseEnd = "; "

// wordRemoves begins the phrase that names a directory with the number of its entries.
const wordRemoves = "removes "

// missingProgram matches the error of a guard whose program an earlier resource may bring.
var missingProgram = model.Pattern(`now: (onlyif|unless): (\S+) not found in /[^;\s]*`)

func nameMissingProgram(text string) string {
	return missingProgram().ReplaceAllString(text, "$1 needs $2, which is not there yet")
}

// reasonText returns the escaped reason of a resource for a place beside its verb. It leaves out
// what the verb and the diff say already, and begins with the properties of a new object.
func reasonText(o *model.ResourceReport) string {
	reason := o.Retell()
	if o.Status == model.MayRun { // the search path would read as an error
		reason = nameMissingProgram(reason)
	}
	phrases := strings.Split(reason, phraseEnd)
	acts := o.IsCertain() || o.Status == model.Changed
	switch action := shownAction(o); {
	case acts && action == model.ActionCreate:
		phrases = describeNew(o, phrases)
	case o.Status == model.Changed && action == model.ActionRemove: // the reason is the state after the change
		phrases, _ = cutPackages(o, phrases, model.CauseUnwanted)
	case isDue(o) && action == model.NoAction: // the properties are all that is known
		phrases = append([]string{model.DescribeInitial(o.Causes)}, phrases...)
	case isDue(o):
		phrases = append(phrases, model.DescribeInitial(o.Causes))
	}
	if at := slices.IndexFunc(phrases, func(p string) bool { return strings.HasPrefix(p, wordRemoves) }); at >= 0 && o.Action == model.ActionRemove {
		phrases[at] = strings.TrimPrefix(phrases[at], wordRemoves)
		phrases = slices.DeleteFunc(phrases, func(p string) bool { return p == "a directory is there" || p == "a directory was there" })
	}
	if o.Status != model.Stable && o.Has(model.CauseOwed) {
		phrases = append(phrases, "refresh owed")
	}
	phrases = append(phrases, DescribeInstances(o.ID, o.Instances))
	return escape.Text(strings.Join(slices.DeleteFunc(phrases, func(p string) bool { return p == "" }), phraseEnd))
}

// describeNew replaces the phrases that only call an object missing by its path and properties.
func describeNew(o *model.ResourceReport, phrases []string) []string {
	subject, initial := "", model.DescribeInitial(o.Causes)
	switch phrases[0] {
	case "missing":
		subject, phrases = pathOf(o), phrases[1:]
	case "was missing":
		phrases = phrases[1:]
	}
	if o.Status != model.Changed && o.Diff != "" { // it has the versions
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

// cutPackages removes the phrases that call a package with this kind of cause not installed,
// and returns the names of these packages.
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

// pathOf returns the path that all causes of a resource are about, "" without exactly one.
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

// DescribeInstances names the outermost instances that the resource with an id belongs to, unless the id does.
func DescribeInstances(of string, instances []string) string {
	outer := slices.DeleteFunc(slices.Clone(instances), func(id string) bool {
		isInner := strings.Contains(id, "/") && slices.ContainsFunc(instances, func(other string) bool { return strings.Contains(id, other+"/") })
		return of == id || strings.Contains(of, id+"/") || isInner
	})
	switch len(outer) {
	case 0:
		return ""
	case 1:
		return "in " + outer[0]
	}
	return fmt.Sprintf("in %s and %d more", outer[0], len(outer)-1)
}

// possibleAction returns the verb of a resource whose status only says that it may run, "" for none.
func possibleAction(o *model.ResourceReport) string {
	if o.Status != model.MayRun || o.IsCertain() || o.Action == model.ActionCheck {
		return ""
	}
	return verbOf(o).Future
}
