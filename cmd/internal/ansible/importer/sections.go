package importer

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
)

// section is a group of steps that inherit the same conditions and tags from an Ansible block or include, so these are
// written only once.
type section struct{ when, tags []string }

// findSection returns the section that starts at steps[0], and its number of steps. count is 0 if grouping would save no
// lines.
func findSection(steps []*step) (s section, count int) {
	if s = steps[0].inherited(); len(s.when)+len(s.tags) == 0 {
		return s, 0
	}
	entries := 0
	for ; count < len(steps) && s.has(steps[count]); count++ {
		entries += len(steps[count].listEntries())
	}
	if entries < 3 {
		return section{}, 0
	}
	return s, count
}

func (s *step) inherited() section {
	t := s.task
	return section{slices.Compact(slices.Clone(t.When[:t.Inherited])), slices.Compact(slices.Sorted(slices.Values(t.Tags[:t.InheritedTags])))}
}

// has reports whether other belongs in the section: it inherits the same conditions and tags, and all its entries still
// have those conditions.
func (s section) has(other *step) bool {
	lacksConditions := func(e *entry) bool {
		when := playbook.Texts(e.get("when"))
		return e.typ == schema.Flush || !slices.Equal(when[:min(len(when), len(s.when))], s.when)
	}
	its := other.inherited()
	return slices.Equal(its.when, s.when) && slices.Equal(its.tags, s.tags) && !slices.ContainsFunc(other.listEntries(), lacksConditions)
}

func (s section) renderHead(w *page) {
	w.add("  ", "- "+schema.Section+":")
	if len(s.when) > 0 {
		w.add("      ", encode(mapOf([]playbook.Pair{{Key: "when", Value: oneOrList(s.when, 0)}}, 0)))
	}
	if len(s.tags) > 0 {
		w.add("      ", encode(mapOf([]playbook.Pair{{Key: "tags", Value: oneOrList(s.tags, yaml.FlowStyle)}}, 0)))
	}
	w.add("      ", "resources:")
}

// strip removes the section's conditions and tags from an entry's properties.
func (s section) strip(properties []playbook.Pair) (rest []playbook.Pair) {
	for _, p := range properties {
		switch texts := playbook.Texts(p.Value); {
		case p.Key == "when" && len(s.when) > 0:
			p.Value = oneOrList(texts[len(s.when):], 0)
		case p.Key == "tags":
			p.Value = oneOrList(slices.DeleteFunc(texts, func(tag string) bool { return slices.Contains(s.tags, tag) }), yaml.FlowStyle)
		default:
			rest = append(rest, p)
			continue
		}
		if len(playbook.Texts(p.Value)) > 0 {
			rest = append(rest, p)
		}
	}
	return rest
}
