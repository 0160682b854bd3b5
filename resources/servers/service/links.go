package service

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// links compares the symlinks that a unit's [Install] section requests with the symlinks on disk. systemctl reenable would
// also remove symlinks added by hand, as with systemctl add-wants. So settle stores the requested symlinks, and applies
// only changes to that list.
type links struct {
	state    string   // the requested symlinks, encoded as the last state; "" if not read
	made     []string // requested and present
	missing  []string // newly requested, but absent
	obsolete []string // no longer requested, but still present
	kept     []string // Also= units that are enabled and declared with `enable: true`
	own      []string // present symlinks that start the unit itself
}

// linksMark is the prefix of a stored last state that lists symlinks.
const linksMark = "links:"

// readLinks reads the symlinks of a unit whose resource sets `enable`. last is the state stored by the previous run.
func (s *service) readLinks(m Manager, u units.Unit, last string) links {
	if s.enable == nil || m.AskedLinks == nil || u.File != "enabled" && u.File != "indirect" {
		return links{}
	}
	l := compareLinks(u, m.AskedLinks(u.ID), last, m.HasLink)
	for _, link := range l.made {
		if !isTrue(s.enable) && s.machine.isEnabledByOther(link) {
			l.kept = append(l.kept, path.Base(link))
		} else if path.Base(link) == u.ID {
			l.own = append(l.own, link)
		}
	}
	if len(l.kept) > 0 {
		l.made = nil // disabling an indirect unit would only disable its Also= unit, on every run
	}
	return l
}

// isEnabledByOther reports whether a symlink belongs to a unit that is declared with `enable: true`.
func (m *machine) isEnabledByOther(link string) bool {
	other, found := m.declared.Load(path.Base(link))
	return found && isTrue(other.(*service).enable)
}

func compareLinks(u units.Unit, asked []string, last string, exists func(string) bool) links {
	l := links{state: strings.Join(append([]string{linksMark}, asked...), " ")}
	text, known := strings.CutPrefix(last, linksMark)
	before := strings.Fields(text)
	for _, link := range asked {
		switch {
		case exists(link):
			l.made = append(l.made, link)
		case known && !slices.Contains(before, link), !known && u.Stale:
			l.missing = append(l.missing, link)
		}
	}
	startsIt := func(link string) bool { return strings.HasSuffix(link, "/"+u.ID) }
	for _, link := range before {
		isAlias := !strings.Contains(link, "/")
		replaced := startsIt(link) && slices.ContainsFunc(asked, startsIt) // otherwise the unit would no longer start at boot
		if (isAlias || replaced) && !slices.Contains(asked, link) && exists(link) {
			l.obsolete = append(l.obsolete, link)
		}
	}
	return l
}

// follow adds the steps that make an enabled unit's symlinks match its [Install] section.
func (l *links) follow(u units.Unit, w *work) {
	if len(l.missing) > 0 {
		w.steps = append(w.steps, step{verb: "enable", unit: u.ID})
	}
	for _, link := range l.obsolete {
		w.steps = append(w.steps, step{verb: "unlink", unit: link})
	}
	if len(l.missing)+len(l.obsolete) > 0 {
		w.reasons = append(w.reasons, "linked by an older [Install] section")
		w.diff = append(w.diff, "- enabled by the old unit file", "+ enabled by the new unit file")
	}
}

// keepOthers adds steps to re-enable the declared Also= units, which systemctl disable turns off too. Their own Also= may
// re-enable this unit, so it then removes this unit's symlinks.
func (l *links) keepOthers(w *work) {
	for _, unit := range l.kept {
		w.steps = append(w.steps, step{verb: "enable", unit: unit, maybe: true})
	}
	for i := 0; len(l.kept) > 0 && i < len(l.own); i++ {
		w.steps = append(w.steps, step{verb: "unlink", unit: l.own[i]})
	}
}
