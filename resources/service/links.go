package service

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// links compares the links that the [Install] section of a unit asks for with those that exist.
// systemctl reenable would also remove links that people made, as with systemctl add-wants, so
// settle remembers which ones the section asked for, and follows only its changes.
type links struct {
	state    string   // the last state that remembers the section; "" when it was not read
	made     []string // asked for, and there
	missing  []string // newly asked for
	obsolete []string // no longer asked for, and still there
	kept     []string // units of its Also= that are enabled, and declared so
	own      []string // the links that are there and start the unit itself
}

// linksMark begins a last state that lists links.
const linksMark = "links:"

// readLinks reads the links of a unit whose enable is declared. last is its last state.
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
		l.made = nil // to disable an indirect unit would disable only the other one, in every run
	}
	return l
}

// isEnabledByOther reports whether a link is that of a unit which is declared with enable: true.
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
		replaced := startsIt(link) && slices.ContainsFunc(asked, startsIt) // else the unit would leave the boot
		if (isAlias || replaced) && !slices.Contains(asked, link) && exists(link) {
			l.obsolete = append(l.obsolete, link)
		}
	}
	return l
}

// follow adds the steps that bring the links of an enabled unit in line with its [Install] section.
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

// keepOthers adds the steps that follow a disable: systemctl has disabled the units of Also= too.
// Their own Also= may enable this unit again.
func (l *links) keepOthers(w *work) {
	for _, unit := range l.kept {
		w.steps = append(w.steps, step{verb: "enable", unit: unit, maybe: true})
	}
	for i := 0; len(l.kept) > 0 && i < len(l.own); i++ {
		w.steps = append(w.steps, step{verb: "unlink", unit: l.own[i]})
	}
}
