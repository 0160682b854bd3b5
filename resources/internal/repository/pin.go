package repository

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// pinPath returns the file with apt's pin for a repository.
func pinPath(id string) string { return "/etc/apt/preferences.d/settle-" + id + ".pref" }

// formatPin returns the pin as apt_preferences(5) describes it. apt cannot pin a URL. The pin names
// the host, or else the suites if only these tell the repository from the other sources. alsoFor
// lists the files of the sources that the pin cannot leave out.
func formatPin(e entry, others []aptSource, codename string) (text string, alsoFor []string) {
	others = slices.DeleteFunc(slices.Clone(others), func(other aptSource) bool {
		return other.overlaps(e) && isDirectory(e.suites[0]) // the same packages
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

// pinSuites returns the pins for suites, which may be codenames or archives. Debian's own
// repository has one of the general names as its archive, whatever its source says.
func pinSuites(suites []string) (pins []string) {
	for _, suite := range suites {
		pins = append(pins, "release n="+suite)
		if !slices.Contains([]string{"oldoldstable", "oldstable", "stable", "testing", "unstable"}, suite) {
			pins = append(pins, "release a="+suite)
		}
	}
	return pins
}

// comparePin reads the pin. Only a file that settle has written goes when priority is dropped.
func (r *repository) comparePin(ahead *model.Foresight, s *state, others []aptSource) (err error) {
	s.pin.mode = 0o644
	s.pin.File, err = r.ReadFile(ahead, pinPath(r.id))
	if r.priority == nil || r.absent {
		s.pin.Exists = strings.HasPrefix(s.pin.Text, header)
		return nil
	}
	for _, other := range r.declared { // they count before they are written, so that one run converges
		file := placesOf(apt, other.id).source
		others = slices.DeleteFunc(others, func(s aptSource) bool { return s.file == file })
		if e, err := other.resolve(); err == nil && other != r && !other.absent && other.provider != dnf {
			others = append(others, aptSource{file: file, urls: []string{e.url}, suites: e.suites})
		}
	}
	s.pin.wanted, s.alsoPinned = formatPin(s.entry, others, r.Codename())
	return err
}

// decodePriority returns nil without the property.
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
