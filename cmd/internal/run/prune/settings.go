package prune

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// A setting is an external value that decides whether an object is declared: a variable passed to the run, an environment
// variable or a declared fact. A record stores each setting as a "stamp", NAME=DIGEST.

func nameOf(stamp string) string {
	name, _, _ := strings.Cut(stamp, "=")
	return name
}

// AnyValue replaces the digest of a fact with `prune: true`. Changing or deleting such a fact never prevents pruning.
const AnyValue = "000000000000000000000000"

func isDeclaredFact(setting string) bool { return strings.HasPrefix(setting, model.FactSetting) }

func isEnv(setting string) bool { return strings.HasPrefix(setting, "env.") }

// listStamps returns this run's NAME=DIGEST pair for each external value, by name.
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
		all[originSetting] = stampOrigin(p.Options.Origin)
	}
	return all
}

// findChangedFact keeps an orphan that depends on a declared fact, unless the fact is known to be unchanged.
func (p *Records) findChangedFact(l *Leftover) Stay {
	settings := l.Settings
	if off := p.off()[l.ID]; off != nil {
		settings = slices.Concat(settings, off.Prune.Settings)
	}
	for _, setting := range settings {
		if p.isChangedFact(setting, l.Settings) {
			return Stay{Why: ChangedFact, Text: "it depends on a fact that the manifest reads from the machine"}
		}
	}
	return Stay{}
}

// isChangedFact reports whether setting (NAME or NAME=DIGEST) is a fact whose value may differ from the recorded one.
func (p *Records) isChangedFact(setting string, recorded []string) bool {
	name := nameOf(setting)
	if !isDeclaredFact(name) {
		return false
	}
	if sum := p.Options.Facts[name]; sum != "" {
		return sum != AnyValue && !slices.Contains(recorded, p.stamps()[name])
	}
	if _, isUsed := p.Options.Whole.Settings[name]; isUsed { // the fact was not read in this run
		return true
	}
	return !strings.HasSuffix(setting, "="+AnyValue) && !p.isReadElsewhere(setting)
}

// instanceInFact matches the instance name in the stamp of a type's fact: "shop" in host.pool#shop/php=DIGEST.
var instanceInFact = model.Pattern(`#.*/`)

// isReadElsewhere reports whether another instance of the same type read the fact value recorded for a deleted instance.
func (p *Records) isReadElsewhere(recorded string) bool {
	want := instanceInFact().ReplaceAllString(recorded, "#/")
	for name := range p.Options.Facts {
		if instanceInFact().ReplaceAllString(p.stamps()[name], "#/") == want {
			return true
		}
	}
	return false
}

func (p *Records) findEnvCondition(l *Leftover) Stay {
	off := p.off()[l.ID]
	if off == nil || !p.dependsOnEnv(off, l.Settings) {
		return Stay{}
	}
	return Stay{Why: ReadsEnv, Text: "its when reads the environment, which may differ in the next run"}
}

// dependsOnEnv reports whether an environment variable may be why resource off is disabled. Variables that still have their
// recorded value do not count.
func (p *Records) dependsOnEnv(off *model.Resource, recorded []string) bool {
	if off.OffCause().NamesEnv {
		return true
	}
	return slices.ContainsFunc(off.Prune.Settings, func(name string) bool {
		return isEnv(name) && !slices.Contains(recorded, p.stamps()[name])
	})
}

// findOtherSetting keeps an orphan if an external value that it was created with differs in this run. Values that the
// manifest no longer reads are ignored.
func (p *Records) findOtherSetting(l *Leftover) Stay {
	for _, recorded := range l.Settings {
		name := nameOf(recorded)
		if now, isRead := p.stamps()[name]; isRead && now != recorded && p.Options.Facts[name] != AnyValue {
			return p.explainOtherSetting(name)
		}
	}
	return Stay{}
}

func (p *Records) explainOtherSetting(name string) Stay {
	switch {
	case name == originSetting:
		return p.explainOtherOrigin()
	case isEnv(name):
		return Stay{Why: OtherSetting, Text: "it was applied with another value of " + name}
	}
	return Stay{Why: OtherSetting, Text: "it was applied with a value for " + name + ", and this run gives none"}
}
