package eval

import (
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
)

// mapEntries tracks the strings inside the maps of variables. A map is evaluated whole, so a host would need the files
// that any of its entries looks up. The controller therefore lists these entries, and withholds some of them.
type mapEntries struct {
	withheld map[string]bool       // Inputs.WithheldEntries
	all      map[string]*entryRead // by outside.JoinPath; nil unless Inputs.ListsEncrypted is set
	open     []*entryRead          // the entries that are being evaluated, outermost first
}

type entryRead struct {
	path  []string
	names map[string]bool // the names that noteRead got during the evaluation
}

// evaluateEntry calls evaluate for the string at path, which is as in outside.Entry. If the entry is withheld, it
// returns false instead.
func (e *Env) evaluateEntry(path []string, evaluate func()) bool {
	m := &e.entries
	if len(path) < 2 || !e.reads.isOn && len(m.withheld) == 0 {
		evaluate()
		return true
	}
	id := outside.JoinPath(path)
	if m.withheld[id] {
		return false
	}
	if e.reads.isOn {
		if m.all[id] == nil {
			m.all = entry.Put(m.all, id, &entryRead{path: slices.Clone(path)})
		}
		m.open = append(m.open, m.all[id])
		defer func() { m.open = m.open[:len(m.open)-1] }() // Jinja panics on an error
	}
	evaluate()
	return true
}

func (p projectFiles) RenderEntry(path []string, render func()) bool {
	return p.env.evaluateEntry(path, render)
}

// evaluateTextAt is like evaluateText, but returns outside.Withheld if the entry at path is withheld.
func (e *Env) evaluateTextAt(f Frame, n *yaml.Node, path []string, found *Found) (v any, ok bool) {
	if !e.evaluateEntry(path, func() { v, ok = e.evaluateText(f, n, found) }) {
		return outside.Withheld, true
	}
	return v, ok
}

func (m *mapEntries) noteRead(name string) {
	for _, open := range m.open {
		open.names = entry.Put(open.names, name, true)
	}
}

// ListEntries returns the evaluated map entries that look up files. It returns nil unless Inputs.ListsEncrypted is set.
func (e *Env) ListEntries() (list []outside.Entry) {
	if !e.lookedUp.hasRead {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(e.entries.all)) {
		read := e.entries.all[id]
		if files := e.listFilesBehind(read.names); files != nil {
			list = append(list, outside.Entry{Path: read.path, Files: files})
		}
	}
	return list
}

// listFilesBehind returns the files among names, and the files that the variables among names look up.
func (e *Env) listFilesBehind(names map[string]bool) (files []string) {
	isSeen := map[string]bool{}
	for queue := slices.Sorted(maps.Keys(names)); len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if isSeen[name] {
			continue
		}
		isSeen[name] = true
		queue = append(queue, e.reads.by[name]...)
		if path, isFile := strings.CutPrefix(name, outside.WholeFile); isFile {
			files = append(files, path)
		}
	}
	return files
}
