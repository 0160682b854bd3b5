package render

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// OwedRefresh is one refresh that is owed, as `settle owed` shows it.
type OwedRefresh struct {
	ID       string `json:"id"`
	By       string `json:"by"` // "" when the state was missing
	SinceRun string `json:"since_run"`
	Orphan   bool   `json:"orphan"`
	Cleanup  bool   `json:"cleanup,omitempty"` // ID closes By
	Now      string `json:"-"`                 // id of the resource that has this name as its alias
	Replaced string `json:"-"`                 // as in Unfinished, unless the resource is listed there
}

// Unfinished is a resource whose creates a failed run left incomplete, as
// `settle owed` shows it.
type Unfinished struct {
	ID, Run  string
	Orphan   bool   // the manifest does not declare it
	Replaced string // model.Replacement.Path
}

// Owed returns the owed refreshes and unfinished resources of a manifest, for people. It wraps
// the lines as History does.
func Owed(owed []OwedRefresh, unfinished []Unfinished, columns int) []byte {
	if len(owed)+len(unfinished) == 0 {
		return []byte("nothing is owed\n")
	}
	to := map[string][]model.OwedRefresh{} // one resource may be owed refreshes by many
	for _, d := range owed {
		to[d.ID] = append(to[d.ID], model.OwedRefresh{By: d.By, Since: d.SinceRun, IsCleanup: d.Cleanup})
	}
	var rows [][]string
	for _, d := range owed {
		if to[d.ID] == nil {
			continue
		}
		what, note := "refresh owed", model.DescribeOwed(to[d.ID])
		if at := slices.IndexFunc(to[d.ID], func(o model.OwedRefresh) bool { return o.IsCleanup }); at >= 0 {
			what, note = "cleanup outstanding", to[d.ID][at].DescribeCleanup()
		}
		to[d.ID] = nil
		switch {
		case d.Replaced != "":
			note += describeReplaced(d.Replaced, d.ID) + "; --refresh then runs the command, which may overwrite the file"
		case d.Now != "":
			note += ", is now " + d.Now
		case d.Orphan:
			note += "; it is gone from the manifest: give a renamed resource this name as alias, or run settle forget " + shelltext.Quote(d.ID)
		}
		rows = append(rows, []string{d.ID, what, note})
	}
	for _, u := range unfinished {
		next := ": it runs again, even if its creates paths exist"
		if u.Replaced != "" {
			next = describeReplaced(u.Replaced, u.ID)
		}
		if u.Orphan {
			next = "; it is gone from the manifest: settle forget " + shelltext.Quote(u.ID)
		}
		rows = append(rows, []string{u.ID, "unfinished", "by run " + u.Run + next})
	}
	return wrapLines(AlignColumns(rows), columns)
}

func describeReplaced(path, id string) string {
	return ": it will fail, because " + path + " has changed since its last attempt; remove the file, or supply every path " +
		"under creates and run settle forget " + shelltext.Quote(id)
}

// ListOwed lists owed refreshes in the order in which they were recorded, and
// unfinished `creates` by name. Only a whole manifest can tell which resources
// are gone.
func ListOwed(m *model.Memory, manifest *model.Manifest, whole bool) ([]OwedRefresh, []Unfinished) {
	names := map[string]string{} // any name of a resource -> its id
	for i := range manifest.Resources {
		r := &manifest.Resources[i]
		names[r.AliasID()] = r.ID()
	}
	replaced := map[string]string{} // by id
	for i := range manifest.Resources {
		r := &manifest.Resources[i]
		names[r.ID()], replaced[r.ID()] = r.ID(), m.FindReplacement(r).Path
	}
	debts := []OwedRefresh{}
	for _, d := range m.Owed {
		id, there := names[d.ID]
		debt := OwedRefresh{ID: d.ID, By: d.By, SinceRun: d.Since, Orphan: whole && !there, Cleanup: d.IsCleanup}
		if there && id != d.ID {
			debt.Now = id
		}
		if m.Unfinished[d.ID] == "" {
			debt.Replaced = replaced[id]
		}
		debts = append(debts, debt)
	}
	var marks []Unfinished
	tasks := manifest.IndexTasks()
	for _, fact := range m.Records() {
		if fact.Kind == model.RecordUnfinished {
			id := names[fact.ID]
			isGone := whole && id == "" && tasks.Find(fact.ID) == nil
			marks = append(marks, Unfinished{ID: fact.ID, Run: fact.Run, Orphan: isGone, Replaced: replaced[id]})
		}
	}
	return debts, marks
}
