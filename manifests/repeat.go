package manifests

import (
	"maps"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// An include with `when` or `for_each` depends on variables, which included files may in turn declare. So the loader
// iterates to a fixed point: it loads the files chosen so far, evaluates the includes with their variables, and repeats
// until the choices stop changing.

// choose evaluates `when` and `for_each` for all includes, and reports any errors.
func (l *loaded) choose() choices {
	chosen := choices{}
	for _, c := range l.sources.conditionals {
		chosen[c.key] = l.chooseCopies(c)
		if file := c.path; chosen[c.key].isFailed {
			if !filepath.IsAbs(file.Text) {
				file.Text = filepath.Join(c.by.dir, file.Text)
			}
			l.undecided = append(l.undecided, file)
		}
	}
	return chosen
}

func (l *loaded) chooseCopies(c conditional) choice {
	frame := eval.Frame{File: c.by.File, Dir: c.by.dir, Scope: c.by.scope, Item: c.by.scope.ItemIn(c.by.File)}
	decide := func(item *eval.Item) (one includeCopy, ok bool) {
		one, ok = includeCopy{item: item, off: c.by.off}, true
		if one.off == "" {
			one.waits = item.ListUnreadFacts()
		}
		if c.when != nil && one.off == "" && one.waits == nil {
			f := frame.In("when")
			f.Item = item
			one.off, one.waits, ok = l.env.DecideOrWait(f, c.when)
		}
		if one.waits != nil {
			one.off = "it waits for a fact"
			l.env.WantFacts(one.waits)
		}
		return one, ok
	}
	if c.forEach == nil {
		one, ok := decide(frame.Item)
		if one.item = nil; ok {
			return choice{copies: []includeCopy{one}}
		}
		return choice{isFailed: true}
	}
	var forAll includeCopy
	unread, dependsOnItem := l.env.MarkReads(), c.by.off == "" && eval.UsesItem(c.when)
	items, ok := decode.ListItems(l.env, frame.In("for_each"), c.forEach, func() bool {
		if dependsOnItem {
			return false
		}
		forAll, _ = decide(nil)
		return forAll.off != ""
	}, l.sink)
	if forAll.waits != nil {
		items = []eval.Item{eval.NewWaitingItem(forAll.waits)}
	}
	made, read := choice{isFailed: !ok}, l.env.MarkReads()
	for i := range items {
		one, ok := decide(&items[i])
		if !ok {
			return choice{isFailed: true}
		}
		made.copies = append(made.copies, one)
	}
	if !dependsOnItem && slices.ContainsFunc(made.copies, func(one includeCopy) bool { return one.off != "" }) {
		l.env.TurnReadsOff(unread, read)
	}
	return made
}

// open loads a manifest's files and evaluates its variables. The resulting manifest has no resources yet.
func open(src Source) loaded {
	before := choices{}
	for round := 0; ; round++ {
		l := openWith(src, before)
		chosen := l.choose()
		l.isIncomplete = slices.ContainsFunc(slices.Collect(maps.Values(chosen)), func(c choice) bool { return c.isFailed })
		switch {
		case reflect.DeepEqual(chosen, before):
			return l
		case l.sources.partial || l.sink.Budget.IsExhausted():
			l.sink.Spend(model.Pos{File: src.Path, Line: 1, Column: 1}, budget.Includes, 0)
			return l
		case round > entry.MaxIncludes:
			l.refuseUnsteady(before, chosen)
			return l
		}
		before = chosen
	}
}

// refuseUnsteady reports an include that never stabilizes, because it changes the variables that decide whether it is
// included.
func (l *loaded) refuseUnsteady(before, chosen choices) {
	l.isIncomplete = true
	at := model.Pos{File: l.src.Path, Line: 1, Column: 1}
	if i := slices.IndexFunc(l.sources.conditionals, func(c conditional) bool { return !reflect.DeepEqual(before[c.key], chosen[c.key]) }); i >= 0 {
		at = l.sources.conditionals[i].path.Pos
	}
	l.sink.Refuse(entry.Subject{Property: "include"}.Problem(at, "including this file changes the values that decide whether it is included", "set these values in the file that includes it"))
}
