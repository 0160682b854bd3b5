package prune

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Two projects with the same name share one state, so each sees the other's objects as orphans. Locally, they differ by
// manifest path; the other file is called the rival. Over ssh, they differ by origin: the project directory on the
// controller.

// originSetting is the name under which Options.Origin is stored in every record's Settings.
const originSetting = "origin"

const adoptAdvice = "--adopt takes it over"

func (p *Records) findRival(l *Leftover) Stay {
	if l.Rival == "" {
		return Stay{}
	}
	text := "the state was applied from " + l.Rival + ", which has the same name; " + adoptAdvice
	return Stay{Why: RivalManifest, Text: text}
}

// chooseRival returns the path of another manifest of the same name that owns the orphan c, or "".
func (p *Records) chooseRival(c *model.Creation) string {
	rival := cmp.Or(c.Rival, p.Options.SameName)
	if p.Options.Adopt || rival == p.Options.Path || p.Options.Jobs.Checkouts[rival] != "" {
		return ""
	}
	return rival
}

func (p *Records) explainOtherOrigin() Stay {
	text := "it was applied from another project of the same name; give each its own name, or "
	if p.Options.Whole.Name == "" {
		text = "it was applied from another directory of the same name, and the manifest has no name; "
	}
	return Stay{Why: OtherOrigin, Text: text + adoptAdvice}
}

// withoutOwnOrigin returns c.Settings, omitting a different origin if it counts as this same project.
func (p *Records) withoutOwnOrigin(c *model.Creation) []string {
	origin := findOrigin(c)
	if origin == "" || origin == p.stamps()[originSetting] {
		return c.Settings
	}
	if !p.Options.Adopt && !p.isOriginOfJob(origin) && !p.checkouts()[origin] {
		return c.Settings
	}
	return slices.DeleteFunc(slices.Clone(c.Settings), func(stamp string) bool { return stamp == origin })
}

// stampOrigin formats origin as an element of Creation.Settings.
func stampOrigin(origin string) string { return originSetting + "=" + shorten(origin) }

// findOrigin returns the "origin=DIGEST" element of c.Settings, or "".
func findOrigin(c *model.Creation) string {
	for _, stamp := range c.Settings {
		if strings.HasPrefix(stamp, originSetting+"=") {
			return stamp
		}
	}
	return ""
}

// listCheckouts returns the origins that are just other checkouts of this named project. An origin qualifies if the
// manifest still declares most of its objects, or declares some and adds no new resource.
func (p *Records) listCheckouts() map[string]bool {
	if p.Options.Whole.Name == "" {
		return nil
	}
	owned, all := map[string]int{}, map[string]int{}
	for _, c := range p.Options.Creations {
		if c.Part == model.PartParent || c.Keep {
			continue
		}
		origin := findOrigin(c)
		all[origin]++
		if _, isOwned := p.findOwner(c); isOwned {
			owned[origin]++
		}
	}
	hasNew := slices.ContainsFunc(p.Options.Whole.Resources, func(r model.Resource) bool {
		return r.Off == nil && !p.HasSucceeded(&r)
	})
	checkouts := map[string]bool{}
	for origin, n := range owned {
		checkouts[origin] = 2*n > all[origin] || !hasNew
	}
	return checkouts
}
