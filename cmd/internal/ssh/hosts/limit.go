package hosts

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// Limit returns the hosts that some patterns select. A pattern names hosts and groups, and may
// have * and ranges. One with ! in front leaves hosts out, and one with & keeps only its own.
func (inv *Inventory) Limit(patterns []string) ([]Host, error) {
	var wanted, required, excluded [][]string
	for _, pattern := range inv.splitAtColons(patterns) {
		list := &wanted
		pattern = strings.TrimSpace(pattern)
		if rest, ok := strings.CutPrefix(pattern, "!"); ok {
			pattern, list = rest, &excluded
		} else if rest, ok := strings.CutPrefix(pattern, "&"); ok {
			pattern, list = rest, &required
		}
		globs, err := inv.expandKnown(pattern)
		if err != nil {
			return nil, err
		}
		*list = append(*list, globs)
	}
	selected := slices.DeleteFunc(slices.Clone(inv.Hosts), func(h Host) bool {
		misses := func(globs []string) bool { return !h.matches(globs) }
		return len(wanted) > 0 && !slices.ContainsFunc(wanted, h.matches) || slices.ContainsFunc(required, misses) || slices.ContainsFunc(excluded, h.matches)
	})
	if len(selected) == 0 {
		return nil, errors.New("it selects no host")
	}
	return selected, nil
}

// limitPart matches the text between two colons that are not those of a range.
var limitPart = model.Pattern(`(\[[^\]]*\]|[^:])+`)

// splitAtColons reads web:!db as Ansible does, unless that names a host, as db:2222 may.
func (inv *Inventory) splitAtColons(patterns []string) []string {
	var split []string
	for _, pattern := range patterns {
		parts := limitPart().FindAllString(pattern, -1)
		if _, err := inv.expandKnown(strings.TrimLeft(pattern, " !&")); err == nil || len(parts) < 2 {
			parts = []string{pattern}
		}
		split = append(split, parts...)
	}
	return split
}

// expandKnown expands the ranges of a pattern. It refuses one that names nothing: a mistyped
// exclusion would let the run reach the host that it was to spare.
func (inv *Inventory) expandKnown(pattern string) ([]string, error) {
	globs, err := expand(model.Pos{}, pattern)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(inv.Hosts, func(h Host) bool { return h.matches(globs) }) || slices.Contains(inv.Groups, pattern) {
		return globs, nil
	}
	known := slices.Clone(inv.Groups)
	for _, h := range inv.Hosts {
		known = append(known, h.Name)
	}
	suggestion := cmp.Or(entry.DidYouMean(spelling.Suggest(pattern, known)), "separate names by commas")
	return nil, fmt.Errorf("no host or group is called %q; %s", pattern, suggestion)
}

// matches reports whether a glob names the host, with or without its user and port, or one of its groups.
func (h *Host) matches(globs []string) bool {
	named, _ := parseName(model.Pos{}, h.Name) // it was checked
	for _, name := range append([]string{h.Name, named.Address}, h.Groups...) {
		for _, glob := range globs {
			if ok, _ := path.Match(glob, name); ok || glob == name { // a malformed pattern matches nothing
				return true
			}
		}
	}
	return false
}
