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

// An object may lose its owner by an accident that settle can see: a value that it warns of, a file
// that has lost its content, or another project that has the same name.

// findAccident returns why an object may have left by accident.
func (p *Records) findAccident(c *model.Creation) Stay {
	if p.Options.Confirmed {
		return Stay{}
	}
	for _, name := range slices.Sorted(maps.Keys(p.history.Emptied)) {
		if c.Left <= p.history.Emptied[name] {
			return Stay{Why: EmptiedFile, Text: name + " is now empty or missing; --prune confirms that"}
		}
	}
	for _, w := range p.Options.Warnings {
		if !w.Note && p.mayDecide(&w, c) {
			return Stay{Why: Warned, ID: w.ID, Text: "the warning at " + w.Pos.String() + " may be why it has left; --prune confirms the removal"}
		}
	}
	return Stay{}
}

// mayDecide reports whether a warning is about something that decides whether the manifest has an object.
func (p *Records) mayDecide(w *model.Problem, c *model.Creation) bool {
	switch w.Property {
	case "vars", "vars_from", "hierarchy", "overrides", "overrides_from", "include", "for_each":
		return true
	case "when", "name", "path":
		return w.ID == c.ID || p.haveOneCause(w, c.ID) || w.Property == "when" && !p.ids()[w.ID] // that of an include
	}
	return false
}

// haveOneCause reports whether a resource is off by the condition of a warning. Of the items of a loop, only the first gets that.
func (p *Records) haveOneCause(w *model.Problem, id string) bool {
	warned, own := cmp.Or(p.off()[w.ID], p.declared()[w.ID]), p.off()[id]
	return w.Property == "when" && warned != nil && own != nil && (own.Off == warned.Off || own.Pos == warned.Pos)
}

// compareFiles notes which files have values or resources, and which of the last apply have lost them.
func (p *Records) compareFiles() {
	var files []string
	for name, text := range p.Options.Files {
		if short, err := filepath.Rel(p.Options.Whole.Dir, name); err == nil && isYAML(name) && hasContent(text) {
			files = append(files, p.Options.Redact(short))
		}
	}
	slices.Sort(files)
	emptied := maps.Clone(p.history.Emptied)
	if emptied == nil {
		emptied = map[string]int64{}
	}
	for _, name := range p.history.Files {
		emptied[name] = p.Options.Now
	}
	maps.DeleteFunc(emptied, func(name string, since int64) bool {
		return p.Options.Confirmed && !p.Options.Veto.IsSet() || !p.isEmptied(filepath.Join(p.Options.Whole.Dir, name)) ||
			!slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool { return l.Left <= since })
	})
	p.history.Files, p.history.Emptied = files, emptied
}

// isEmptied reports whether the manifest has read a file and found nothing, or would read it as a
// level if it were there.
func (p *Records) isEmptied(name string) bool {
	if text, ok := p.Options.Files[name]; ok {
		return !hasContent(text)
	}
	return !p.Options.Exists(name) && slices.ContainsFunc(p.Options.Levels, func(dir string) bool { return disk.IsWithin(name, dir) })
}

func isYAML(name string) bool {
	return strings.Contains(name, ".yaml") || strings.Contains(name, ".yml") || strings.HasSuffix(name, ".json")
}

// hasContent reports whether YAML has more than comments and the marks of a document.
func hasContent(text []byte) bool {
	for line := range bytes.Lines(bytes.TrimPrefix(text, []byte("\ufeff"))) {
		line = bytes.TrimSpace(line)
		if len(line) > 0 && line[0] != '#' && string(line) != "---" && string(line) != "..." {
			return true
		}
	}
	return false
}

// findOrigin returns the setting of a record that names its origin, or "".
func findOrigin(c *model.Creation) string {
	for _, setting := range c.Settings {
		if strings.HasPrefix(setting, originSetting+"=") {
			return setting
		}
	}
	return ""
}

// listCheckouts returns the origins that are other checkouts of this named project. The manifest still has
// most objects of such an origin, or has some of them and no new resource.
func (p *Records) listCheckouts(creations []*model.Creation) map[string]bool {
	owned, all := map[string]int{}, map[string]int{}
	for _, c := range creations {
		if c.Part != model.PartParent && !c.Keep && p.Options.Whole.Name != "" {
			all[findOrigin(c)]++
			if _, isOwned := p.findOwner(c); isOwned {
				owned[findOrigin(c)]++
			}
		}
	}
	hasNew := slices.ContainsFunc(p.Options.Whole.Resources, func(r model.Resource) bool { return r.Off == "" && !p.HasSucceeded(&r) })
	checkouts := map[string]bool{}
	for origin, n := range owned {
		checkouts[origin] = 2*n > all[origin] || !hasNew
	}
	return checkouts
}
