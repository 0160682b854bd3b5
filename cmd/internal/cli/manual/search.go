package manual

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// hit is a section, with the first of its texts that has the wanted words.
type hit struct{ place, excerpt string }

// Search lists the sections in which a paragraph, a row or a line of an example has all words, in any case.
func (m *Manual) Search(words string) string {
	var found strings.Builder
	for _, h := range m.listHits(words) {
		excerpt := strings.ReplaceAll(columns.Shorten(h.excerpt, m.Columns-6), "…", "...")
		found.WriteString(m.embolden(h.place) + "\n    " + excerpt + "\n")
	}
	return found.String()
}

// listHits has the order of the index, but the hits in headings and in the index itself come first.
func (m *Manual) listHits(words string) []hit {
	var inHeadings, others []hit
	wanted := strings.Fields(strings.ToLower(words))
	for _, t := range m.ListTopics() {
		place, isListed := t.Name, false
		for _, b := range parse(m.read(t.Name)) {
			if b.level == 1 {
				b.text += ": " + t.Summary
			}
			if b.level > 1 {
				place, isListed = t.Name+"#"+anchorOf(b.section), false
			}
			switch excerpt := findExcerpt(b.listTexts(), wanted); {
			case excerpt == "" || isListed:
			case b.level > 0:
				inHeadings, isListed = append(inHeadings, hit{place, excerpt}), true
			default:
				others, isListed = append(others, hit{place, excerpt}), true
			}
		}
	}
	return append(inHeadings, others...)
}

// findExcerpt returns the first text that has all wanted words, from shortly before the first of them.
func findExcerpt(texts, wanted []string) string {
	const wordsBefore = 4
	for _, text := range texts {
		lower := strings.ToLower(text)
		if len(wanted) == 0 || slices.ContainsFunc(wanted, func(word string) bool { return !strings.Contains(lower, word) }) {
			continue
		}
		before, _, _ := strings.Cut(lower, wanted[0])
		words := strings.Fields(text)
		if skipped := len(strings.Fields(before)) - wordsBefore; skipped > 0 {
			words = slices.Replace(words, 0, skipped, "...")
		}
		return strings.Join(words, " ")
	}
	return ""
}
