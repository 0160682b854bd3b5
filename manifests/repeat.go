package manifests

import (
	"maps"
	"reflect"
	"slices"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// An include with when or for_each needs values, and the values need the files that declare them.
// So the files are gathered with the choices that are known, at first none, and the choices are
// made again with the values of those files, until they stay the same.

// choose evaluates when and for_each of all includes. It reports their mistakes.
func (l *loaded) choose() choices {
	chosen := choices{}
	for _, c := range l.sources.conditionals {
		chosen[c.key] = l.chooseCopies(c)
	}
	return chosen
}

func (l *loaded) chooseCopies(c conditional) choice {
	frame := eval.Frame{File: c.by.File, Scope: c.by.scope, Item: c.by.scope.ItemIn(c.by.File)}
	decide := func(item *eval.Item) (off string, ok bool) {
		if c.when == nil || c.by.off != "" {
			return c.by.off, true
		}
		f := frame.In("when")
		f.Item = item
		return l.env.Decide(f, c.when)
	}
	if c.forEach == nil {
		if off, ok := decide(frame.Item); ok {
			return choice{copies: []includeCopy{{off: off}}}
		}
		return choice{isFailed: true}
	}
	items, ok := decode.ListItems(l.env, frame.In("for_each"), c.forEach, func() bool {
		if c.by.off == "" && eval.UsesItem(c.when) {
			return false
		}
		off, _ := decide(nil)
		return off != ""
	}, l.sink)
	made := choice{isFailed: !ok}
	for i := range items {
		off, ok := decide(&items[i])
		if !ok {
			return choice{isFailed: true}
		}
		made.copies = append(made.copies, includeCopy{&items[i], off})
	}
	return made
}

// open gathers the files of a manifest, gives its variables their values, and makes a manifest
// without content.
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

// refuseUnsteady refuses the includes whose choice changes the values that it depends on.
func (l *loaded) refuseUnsteady(before, chosen choices) {
	l.isIncomplete = true
	at := model.Pos{File: l.src.Path, Line: 1, Column: 1}
	if i := slices.IndexFunc(l.sources.conditionals, func(c conditional) bool { return !reflect.DeepEqual(before[c.key], chosen[c.key]) }); i >= 0 {
		at = l.sources.conditionals[i].path.Pos
	}
	l.sink.Refuse(entry.Subject{Property: "include"}.Problem(at, "including this file changes the values that decide whether it is included", "set these values in the file that includes it"))
}
