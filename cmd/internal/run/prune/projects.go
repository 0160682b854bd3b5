package prune

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Two projects with one name share a state, and each finds the objects of the other without an owner. On one machine
// the other manifest file is called a rival. Over ssh, a record has a stamp of its origin: the operator's directory.

// originSetting is the name of Options.Origin among the settings. Every record depends on it.
const originSetting = "origin"

const adoptAdvice = "--adopt takes it over"

func (p *Records) findRival(l *Leftover) Stay {
	if l.Rival == "" {
		return Stay{}
	}
	text := "the state was applied from " + l.Rival + ", which has the same name; " + adoptAdvice
	return Stay{Why: RivalManifest, Text: text}
}

// chooseRival returns the other manifest file that owns the object of a record without an owner, or "".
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

// withoutOwnOrigin returns the settings of a record. It leaves out another origin that counts as this project.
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

// stampOrigin returns the stamp of a value of Options.Origin.
func stampOrigin(origin string) string { return originSetting + "=" + shorten(origin) }

// findOrigin returns the stamp of the origin of a record, or "".
func findOrigin(c *model.Creation) string {
	for _, stamp := range c.Settings {
		if strings.HasPrefix(stamp, originSetting+"=") {
			return stamp
		}
	}
	return ""
}

// listCheckouts returns the origins that are other checkouts of this named project. The manifest still has
// most objects of such an origin, or has some of them and no new resource.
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
		return r.Off == "" && !p.HasSucceeded(&r)
	})
	checkouts := map[string]bool{}
	for origin, n := range owned {
		checkouts[origin] = 2*n > all[origin] || !hasNew
	}
	return checkouts
}
