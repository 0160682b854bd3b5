package prune

import (
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// stamps returns the settings of a run by name, as a record has them: NAME=DIGEST.
type stamps func() map[string]string

// originSetting is the name of Options.Origin among the settings. Every record depends on it.
const originSetting = "origin"

func (p *Records) listStamps() map[string]string {
	all := make(map[string]string, len(p.Options.Whole.Settings))
	for name, value := range p.Options.Whole.Settings {
		stamp := name + "="
		all[name] = stamp + shorten(p.Options.Sum(stamp+value))
	}
	for name, sum := range p.Options.Facts {
		all[name] = name + "=" + shorten(sum)
	}
	if p.Options.Origin != "" {
		all[originSetting] = originSetting + "=" + shorten(p.Options.Origin)
	}
	return all
}

// hasMovedFact reports whether a declared fact may be why an object has left: its value is not known to be the recorded one.
func (p *Records) hasMovedFact(c *model.Creation, off *model.Resource) bool {
	hasMoved := func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		if _, isUsed := p.Options.Whole.Settings[name]; isOwnFact(name) && !isUsed && p.Options.Facts[name] == "" {
			return !p.isReadElsewhere(setting)
		}
		return isOwnFact(name) && (p.Options.Facts[name] == "" || !slices.Contains(c.Settings, p.stamps()[name]))
	}
	return slices.ContainsFunc(c.Settings, hasMoved) || off != nil && slices.ContainsFunc(off.Settings, hasMoved)
}

// instanceInFact matches the name of the instance in the stamp of its fact: host.pool#shop/php=DIGEST.
var instanceInFact = model.Pattern(`#.*/`)

// isReadElsewhere reports whether another instance of a type has the value of a fact that a departed one had.
func (p *Records) isReadElsewhere(recorded string) bool {
	want := instanceInFact().ReplaceAllString(recorded, "#/")
	for name := range p.Options.Facts {
		if instanceInFact().ReplaceAllString(p.stamps()[name], "#/") == want {
			return true
		}
	}
	return false
}

// readsEnv matches the name of the environment in a condition, also in that of CCM.
var readsEnv = model.Pattern(`(?i)(^|[^.\w])env(iron)?\b`)

// dependsOnEnv reports whether a resource may be off because of an environment variable. It passes
// over those that have the value that they have in recorded.
func (p *Records) dependsOnEnv(off *model.Resource, recorded []string) bool {
	return readsEnv().MatchString(off.Off) || slices.ContainsFunc(off.Settings, func(name string) bool {
		return strings.HasPrefix(name, "env.") && !slices.Contains(recorded, p.stamps()[name])
	})
}

// findDoubt returns why an object may lack its owner only in this run. off is its resource
// when the manifest still has that.
func (p *Records) findDoubt(c *model.Creation, off *model.Resource) Stay {
	switch {
	case p.hasMovedFact(c, off):
		return Stay{Why: MovedFact, Text: "it depends on a fact that the manifest reads from the machine"}
	case p.Options.Veto.IsSet():
		return p.Options.Veto
	case c.Rival != "":
		return Stay{Why: RivalManifest, Text: "the state was applied from " + c.Rival + ", which has the same name; --adopt takes it over"}
	case off != nil && p.dependsOnEnv(off, c.Settings):
		return Stay{Why: ReadsEnv, Text: "its when reads the environment, which may differ in the next run"}
	}
	for _, recorded := range c.Settings {
		name, _, _ := strings.Cut(recorded, "=")
		switch now, matters := p.stamps()[name]; {
		case !matters || now == recorded:
		case name == originSetting && p.Options.Whole.Name != "":
			return Stay{Why: OtherOrigin, Text: "it was applied from another project of the same name; give each its own name, or --adopt takes it over"}
		case name == originSetting:
			return Stay{Why: OtherOrigin, Text: "it was applied from another directory of the same name, and the manifest has no name; --adopt takes it over"}
		case strings.HasPrefix(name, "env."):
			return Stay{Why: OtherSetting, Text: "it was applied with another value of " + name}
		default:
			return Stay{Why: OtherSetting, Text: "it was applied with a value for " + name + ", and this run gives none"}
		}
	}
	return p.findAccident(c)
}

func isOwnFact(setting string) bool { return strings.HasPrefix(setting, model.FactSetting) }

// isOwnedCopy reports whether a record is of an entry of a tree whose source has it, or is empty.
func isOwnedCopy(c *model.Creation) bool { return c.Part == model.PartCopy && c.Left == 0 }

// listSpared returns the paths that a purge leaves although no resource owns them now, and the
// directories above them, each with the id of its resource.
func (p *Records) listSpared() map[string]string {
	spared := map[string]string{}
	spare := func(o model.Object, id string) {
		if o.Kind != model.ObjectPath {
			return
		}
		for name := p.Locate(o.Name); len(name) > 1 && spared[name] == ""; name = path.Dir(name) {
			spared[name] = id
		}
	}
	for _, l := range p.Leftovers {
		if l.IsInDoubt {
			spare(l.Object, l.ID)
		}
	}
	for _, c := range p.Creations {
		if c.Keep || isOwnedCopy(c) && !p.Options.Confirmed {
			spare(c.Object, c.ID)
		}
	}
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		for _, c := range r.OffObjects {
			if r.Keep || p.dependsOnEnv(r, nil) || slices.ContainsFunc(r.Settings, isOwnFact) {
				spare(c.Object, r.ID())
			}
		}
	}
	return spared
}

// listAboveKept returns the directories above the paths of the resources that have keep.
func (p *Records) listAboveKept() map[string]bool {
	dirs := map[string]bool{}
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		for _, c := range r.Objects {
			for dir := path.Dir(c.Name); r.Keep && c.Kind == model.ObjectPath && len(dir) > 1; dir = path.Dir(dir) {
				dirs[dir] = true
			}
		}
	}
	return dirs
}

// recordKept returns the missing records of the paths that resources with keep own. A purge
// leaves such a path also after the resource has left. A manifest without a purge needs none, but a
// directory of data gets one for a later purge.
func (p *Records) recordKept() (added []*model.Creation) {
	var known map[model.Object]bool
	purges := sync.OnceValue(func() bool {
		return slices.ContainsFunc(p.Options.Whole.Resources, func(r model.Resource) bool { return r.Footprint.Purge != nil })
	})
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		for j := 0; r.Keep && (r.Footprint.Directory || purges()) && j < len(r.Objects); j++ {
			if known == nil {
				known = map[model.Object]bool{}
				for _, c := range p.Creations {
					known[c.Object] = known[c.Object] || c.Keep
				}
			}
			if c := &r.Objects[j]; c.Kind == model.ObjectPath && c.IsExclusive() && !model.IsPiece(c.Part) && !known[c.Object] && p.Options.Redact(c.Name) == c.Name {
				known[c.Object], added = true, append(added, &model.Creation{ID: r.ID(), Object: c.Object, Found: true, Keep: true})
			}
		}
	}
	p.Creations = append(p.Creations, added...)
	return added
}

// reviewKept drops such a record when its resource has lost keep or has moved, or when the path
// is gone.
func (p *Records) reviewKept(c *model.Creation, h holder, owned bool) *model.Creation {
	if owned && h.resource.Keep && h.resource.ID() == c.ID || !owned && p.declared()[c.ID] == nil && p.Options.Exists(c.Name) {
		return c
	}
	return Dropped(c)
}
