package repository

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/facts"
)

func pinPath(id string) string { return "/etc/apt/preferences.d/settle-" + id + ".pref" }

// formatPin formats the pin for apt_preferences(5). apt cannot pin by URL, so the pin selects the hostname, or the suites
// if only they distinguish the repository from other sources. alsoFor lists the other source files that the pin unavoidably
// affects.
func formatPin(e entry, others []aptSource, codename string) (text string, alsoFor []string) {
	others = slices.DeleteFunc(slices.Clone(others), func(other aptSource) bool {
		return other.overlaps(e) && isDirectory(e.suites[0]) // the same flat repository, so the same packages
	})
	for _, other := range others {
		if other.sharesHost(e) && !slices.Contains(alsoFor, other.file) {
			alsoFor = append(alsoFor, other.file)
		}
	}
	pins := []string{fmt.Sprintf("origin %q", hostOf(e.url))}
	isTaken := slices.Contains(e.suites, codename) || slices.ContainsFunc(others, func(other aptSource) bool { return other.hasSuite(e.suites) })
	if len(alsoFor) > 0 && !isDirectory(e.suites[0]) && !isTaken {
		pins, alsoFor = pinSuites(e.suites), nil
	}
	for i, pin := range pins {
		pins[i] = fmt.Sprintf("Package: *\nPin: %s\nPin-Priority: %d\n", pin, *e.priority)
	}
	return header + strings.Join(pins, "\n"), alsoFor
}

// pinSuites returns pins that match each suite by codename (n=) and by archive (a=). Names such as "stable" get no archive
// pin, because it could also match Debian's own repository.
func pinSuites(suites []string) (pins []string) {
	for _, suite := range suites {
		pins = append(pins, "release n="+suite)
		if !slices.Contains([]string{"oldoldstable", "oldstable", "stable", "testing", "unstable"}, suite) {
			pins = append(pins, "release a="+suite)
		}
	}
	return pins
}

// comparePin reads the pin file and computes its desired content. Without `priority`, the file is removed only if settle
// wrote it.
func (r *repository) comparePin(ahead *model.PlannedState, s *state, others []aptSource) (err error) {
	s.pin.mode = 0o644
	s.pin.File, err = r.ReadFile(ahead, pinPath(r.id))
	if r.priority == nil || r.absent {
		s.pin.Exists = strings.HasPrefix(s.pin.Text, header)
		return nil
	}
	for _, other := range r.declared { // include sources not written yet, so that one run converges
		file := placesOf(apt, other.id).source
		others = slices.DeleteFunc(others, func(s aptSource) bool { return s.file == file })
		if e, err := other.resolve(); err == nil && other != r && !other.absent && other.provider != dnf {
			others = append(others, aptSource{file: file, urls: []string{e.url}, suites: e.suites})
		}
	}
	s.pin.wanted, s.alsoPinned = formatPin(s.entry, others, facts.Codename())
	return err
}

// decodePriority returns `priority`, or nil if it is not set.
func decodePriority(b *model.Body) *int {
	v, ok := b.Values["priority"]
	if !ok {
		return nil
	}
	const limit = 1<<15 - 1
	if v.Int == 0 || v.Int < -limit || v.Int > limit {
		b.Refuse("priority", fmt.Sprintf("%d is not a priority", v.Int), "apt prefers a higher number than its default 500, and dnf a lower one than 99")
	}
	return &v.Int
}
