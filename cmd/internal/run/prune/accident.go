package prune

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// An object may become orphaned by accident: an input file was emptied, or the loader warned about a value. Such an object
// is kept unless --prune confirms the removal.

// findEmptiedFile keeps an object that was orphaned before, or in the same run as, an input file became empty.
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
		if !w.Note && p.mayExplainOrphan(&w, l.ID) {
			text := "the warning at " + w.Pos.String() + " may be why it has left; --prune confirms the removal"
			return Stay{Why: Warned, ID: w.ID, Text: text}
		}
	}
	return Stay{}
}

// mayExplainOrphan reports whether warning w concerns something that may have caused resource id to drop its object.
func (p *Records) mayExplainOrphan(w *model.Problem, id string) bool {
	switch w.Property {
	case "vars", "vars_from", "hierarchy", "overrides", "overrides_from", "include", "for_each":
		return true
	case "name", "path":
		return w.ID == id
	case "when":
		if w.ID == id || p.shareCondition(w.ID, id) {
			return true
		}
		return !p.ids()[w.ID] // the `when` belongs to an include
	}
	return false
}

// shareCondition reports whether resource id is disabled by the same `when` as resource warnedID. Among resources that share
// a condition or a loop, only the first gets the warning.
func (p *Records) shareCondition(warnedID, id string) bool {
	own := p.off()[id]
	warned := cmp.Or(p.off()[warnedID], p.declared()[warnedID])
	if own == nil || warned == nil {
		return false
	}
	if own.Pos == warned.Pos {
		return true
	}
	return warned.Off != nil && own.OffCause() == warned.OffCause()
}

// compareFiles updates the history with the input files that have content now, and those that became empty since the last
// apply.
func (p *Records) compareFiles() {
	emptied := map[string]int64{}
	maps.Copy(emptied, p.history.Emptied)
	for _, name := range p.history.Files {
		emptied[name] = p.Options.Now
	}
	maps.DeleteFunc(emptied, func(name string, since int64) bool { return !p.emptiedFileMayExplainOrphan(name, since) })
	p.history.Emptied = emptied
	p.history.Files = p.listFilledFiles()
}

// listFilledFiles returns the non-empty YAML and JSON files that the manifest read.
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

// emptiedFileMayExplainOrphan reports whether the named file is now empty, and may explain an object orphaned at or before since.
func (p *Records) emptiedFileMayExplainOrphan(name string, since int64) bool {
	if p.Options.Confirmed && !p.Options.Veto.IsSet() { // this run removes those objects
		return false
	}
	if !p.isEmptied(filepath.Join(p.Options.Whole.Dir, name)) {
		return false
	}
	return slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool { return l.Left <= since })
}

// isEmptied reports whether an input file is empty, or is missing from a directory of overrides.
func (p *Records) isEmptied(name string) bool {
	if text, ok := p.Options.Files[name]; ok {
		return !hasContent(text)
	}
	if p.Options.Exists(name) {
		return false
	}
	return slices.ContainsFunc(p.Options.OverrideDirs, func(dir string) bool { return disk.IsWithin(name, dir) })
}

func isYAML(name string) bool {
	return strings.Contains(name, ".yaml") || strings.Contains(name, ".yml") || strings.HasSuffix(name, ".json")
}

// hasContent reports whether YAML text has more than comments and document markers.
func hasContent(text []byte) bool {
	for line := range strings.Lines(model.DecodeText(string(text))) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		if line != "---" && line != "..." {
			return true
		}
	}
	return false
}
