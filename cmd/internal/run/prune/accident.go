package prune

import (
	"bytes"
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// An object may lose its owner by an accident that settle can see: a file that has lost its content,
// or a value that the loader warns of. --prune confirms that neither is an accident.

// findEmptiedFile keeps an object that has left no later than a file lost its content.
func (p *Records) findEmptiedFile(l *Leftover) Stay {
	if p.Options.Confirmed {
		return Stay{}
	}
	for _, name := range slices.Sorted(maps.Keys(p.history.Emptied)) {
		if l.Left <= p.history.Emptied[name] {
			return Stay{Why: EmptiedFile, Text: name + " is now empty or missing; --prune confirms that"}
		}
	}
	return Stay{}
}

func (p *Records) findWarning(l *Leftover) Stay {
	if p.Options.Confirmed {
		return Stay{}
	}
	for _, w := range p.Options.Warnings {
		if !w.Note && p.mayDecide(&w, l.ID) {
			text := "the warning at " + w.Pos.String() + " may be why it has left; --prune confirms the removal"
			return Stay{Why: Warned, ID: w.ID, Text: text}
		}
	}
	return Stay{}
}

// mayDecide reports whether a warning is about something that decides whether the resource with an id has its object.
func (p *Records) mayDecide(w *model.Problem, id string) bool {
	switch w.Property {
	case "vars", "vars_from", "hierarchy", "overrides", "overrides_from", "include", "for_each":
		return true
	case "name", "path":
		return w.ID == id
	case "when":
		if w.ID == id || p.haveOneCause(w.ID, id) {
			return true
		}
		return !p.ids()[w.ID] // the condition is that of an include
	}
	return false
}

// haveOneCause reports whether the resource with an id is off by the condition of the resource that has got a warning.
// Of the resources with one condition, and of the items of a loop, only the first gets the warning.
func (p *Records) haveOneCause(warnedID, id string) bool {
	own := p.off()[id]
	warned := cmp.Or(p.off()[warnedID], p.declared()[warnedID])
	if own == nil || warned == nil {
		return false
	}
	if own.Pos == warned.Pos {
		return true
	}
	return warned.Off != "" && own.OffBy == warned.OffBy
}

// compareFiles notes which files have values or resources, and which of the last apply have lost them.
func (p *Records) compareFiles() {
	emptied := map[string]int64{}
	maps.Copy(emptied, p.history.Emptied)
	for _, name := range p.history.Files {
		emptied[name] = p.Options.Now
	}
	maps.DeleteFunc(emptied, func(name string, since int64) bool { return !p.raisesDoubt(name, since) })
	p.history.Emptied = emptied
	p.history.Files = p.listFilledFiles()
}

// listFilledFiles returns history.Files for this run.
func (p *Records) listFilledFiles() (files []string) {
	for name, text := range p.Options.Files {
		short, err := filepath.Rel(p.Options.Whole.Dir, name)
		if err == nil && isYAML(name) && hasContent(text) {
			files = append(files, p.Options.Redact(short))
		}
	}
	slices.Sort(files)
	return files
}

// raisesDoubt reports whether a file that once had content is emptied, and may be why an object left at or before a time.
func (p *Records) raisesDoubt(name string, since int64) bool {
	if p.Options.Confirmed && !p.Options.Veto.IsSet() { // this run removes those objects
		return false
	}
	if !p.isEmptied(filepath.Join(p.Options.Whole.Dir, name)) {
		return false
	}
	return slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool { return l.Left <= since })
}

// isEmptied reports whether the manifest has read a file and found nothing, or would read it as a
// level if it were there.
func (p *Records) isEmptied(name string) bool {
	if text, ok := p.Options.Files[name]; ok {
		return !hasContent(text)
	}
	if p.Options.Exists(name) {
		return false
	}
	return slices.ContainsFunc(p.Options.Levels, func(dir string) bool { return disk.IsWithin(name, dir) })
}

func isYAML(name string) bool {
	return strings.Contains(name, ".yaml") || strings.Contains(name, ".yml") || strings.HasSuffix(name, ".json")
}

// hasContent reports whether YAML has more than comments and the marks of a document.
func hasContent(text []byte) bool {
	for line := range bytes.Lines(bytes.TrimPrefix(text, []byte("\ufeff"))) {
		line = bytes.TrimSpace(line)
		if len(line) == 0 || line[0] == '#' {
			continue
		}
		if string(line) != "---" && string(line) != "..." {
			return true
		}
	}
	return false
}
