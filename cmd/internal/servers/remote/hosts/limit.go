package hosts

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/providers/bounded"
)

// Limit returns the hosts that the --limit patterns select. A pattern names hosts or groups, and may contain * and ranges.
// The prefix ! excludes hosts, and & intersects.
func (inv *Inventory) Limit(patterns []string) ([]Host, error) {
	patterns, err := readPatternFiles(patterns)
	if err != nil {
		return nil, err
	}
	wanted, refused := map[string]bool{}, map[string]bool{}
	wantsAll := true
	for _, pattern := range inv.splitAtColons(patterns) {
		pattern = strings.TrimSpace(pattern)
		ids, err := inv.match(pattern)
		if err != nil {
			return nil, err
		}
		matches := map[string]bool{}
		for _, id := range ids {
			matches[id] = true
		}
		for id := range inv.byID {
			switch pattern[0] {
			case '!':
				refused[id] = refused[id] || matches[id]
			case '&':
				refused[id] = refused[id] || !matches[id]
			default:
				wanted[id], wantsAll = wanted[id] || matches[id], false
			}
		}
	}
	selected := slices.DeleteFunc(slices.Clone(inv.Hosts), func(h Host) bool { return refused[h.ID] || !wantsAll && !wanted[h.ID] })
	if len(selected) == 0 {
		return nil, errNoHost
	}
	return selected, nil
}

// FindIDs is like Limit but returns a set of host ids.
func (inv *Inventory) FindIDs(patterns []string) (map[string]bool, error) {
	selected, err := inv.Limit(patterns)
	ids := map[string]bool{}
	for i := range selected {
		ids[selected[i].ID] = true
	}
	return ids, err
}

// FindStages maps host ids to rollout stages, given the --order patterns. A host's stage follows from the first pattern
// that selects it. Stages are negative, so unmatched hosts (0) come last. A pattern may name an empty group.
func (inv *Inventory) FindStages(patterns []string) (map[string]int, error) {
	stages := map[string]int{}
	for i, pattern := range slices.Backward(patterns) {
		ids, err := inv.FindIDs([]string{pattern})
		if err != nil && !errors.Is(err, errNoHost) {
			return nil, err
		}
		for id := range ids {
			stages[id] = i - len(patterns)
		}
	}
	return stages, nil
}

var errNoHost = errors.New("it selects no host")

// readPatternFiles replaces each @FILE by the lines of that file.
func readPatternFiles(patterns []string) (all []string, err error) {
	for _, pattern := range patterns {
		file, isFile := strings.CutPrefix(pattern, "@")
		if !isFile {
			all = append(all, pattern)
			continue
		}
		text, err := bounded.ReadFile(file, bounded.Text)
		if err != nil {
			return nil, err
		}
		lines := strings.Fields(model.DecodeText(string(text)))
		if all = append(all, lines...); len(lines) == 0 {
			return nil, fmt.Errorf("%s names no host", file)
		}
	}
	return all, nil
}

// limitPart matches one part of a pattern such as web:!db. Colons inside brackets do not separate parts.
var limitPart = model.Pattern(`(\[[^\]]*\]|[^:\s])+`)

// splitAtColons splits patterns such as web:!db as Ansible does, unless the whole pattern names a host, such as db:2222.
func (inv *Inventory) splitAtColons(patterns []string) []string {
	var split []string
	for _, pattern := range patterns {
		parts := limitPart().FindAllString(pattern, -1)
		if len(parts) < 2 {
			parts = []string{pattern}
		} else if _, err := inv.match(strings.TrimSpace(pattern)); err == nil && !strings.Contains(pattern, "~") {
			parts = []string{pattern}
		}
		split = append(split, parts...)
	}
	return split
}

var subscript = model.Pattern(`^([^~].*)\[(?:(-?\d{1,9})|(\d{1,9})[:-](\d{0,9}))\]$`)

// match returns the ids of the hosts that pattern selects. An unknown name is an error, because a mistyped exclusion would
// otherwise exclude nothing.
func (inv *Inventory) match(pattern string) ([]string, error) {
	if inv.IsAnsible && inv.byID[pattern] != nil { // a host wins over a group of the same name
		return []string{pattern}, nil
	}
	if pattern != "" && strings.Contains("!&", pattern[:1]) {
		pattern = pattern[1:]
	}
	if m := subscript().FindStringSubmatch(pattern); m != nil && inv.IsAnsible {
		if ids, isKnown, err := inv.enumerate(m[1]); isKnown || err != nil {
			err = cmp.Or(err, cutAtPositions(&ids, m))
			return ids, err
		}
	}
	ids, isKnown, err := inv.enumerate(pattern)
	if isKnown || err != nil {
		return ids, err
	}
	var known []string
	for _, g := range inv.Groups {
		known = append(known, g.Name)
	}
	for _, h := range inv.Hosts {
		known = append(known, h.Name)
	}
	suggestion := cmp.Or(entry.DidYouMean(spelling.Suggest(pattern, known)), "separate names by commas")
	return nil, fmt.Errorf("no host or group is called %q; %s", pattern, suggestion)
}

// cutAtPositions slices ids by the subscript in m. Positions start at 0, and the end is inclusive.
func cutAtPositions(ids *[]string, m []string) error {
	count := len(*ids)
	first, _ := strconv.Atoi(m[2] + m[3]) // validated by the regexp
	last, _ := strconv.Atoi(m[4])
	switch {
	case m[3] != "" && m[4] == "":
		last = count
	case last == 0: // single index; Ansible also reads [2:0] this way
		if first < 0 {
			first += count
		}
		if last = first; first < 0 || first >= count {
			return fmt.Errorf("%s: %s has %s, and positions count from 0", m[0], m[1], model.CountNoun(count, "host"))
		}
	}
	*ids = (*ids)[min(first, count):max(min(last+1, count), min(first, count))]
	return nil
}

// enumerate returns the hosts in the groups that match pattern, followed by the hosts whose names match.
func (inv *Inventory) enumerate(pattern string) (ids []string, isKnown bool, err error) {
	matches, err := compile(pattern)
	if err != nil {
		return nil, false, err
	}
	for _, g := range inv.Groups {
		if matches(g.Name) {
			ids, isKnown = append(ids, g.Hosts...), true
		}
	}
	if isKnown && inv.IsAnsible && !strings.ContainsAny(pattern, "~.?*[") {
		return ids, true, nil
	}
	for _, h := range inv.Hosts {
		if matches(h.Name) || h.bare != h.Name && matches(h.bare) {
			ids, isKnown = append(ids, h.ID), true
		}
	}
	return ids, isKnown, nil
}

// compile returns a matcher for pattern: a regular expression if it starts with ~, otherwise a glob with ranges.
func compile(pattern string) (func(name string) bool, error) {
	if text, ok := strings.CutPrefix(pattern, "~"); ok {
		expression, err := regexp.Compile(`^(?:` + text + `)`)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", pattern, err)
		}
		return expression.MatchString, nil
	}
	globs, err := expand(model.Pos{}, strings.ReplaceAll(pattern, "[!", "[^"))
	return func(name string) bool {
		return slices.ContainsFunc(globs, func(glob string) bool {
			ok, _ := path.Match(glob, name) // a malformed pattern matches nothing
			return ok || glob == name
		})
	}, err
}
