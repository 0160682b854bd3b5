package manual

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// position is where on a page a search match occurs. Lower values rank higher.
type position int

const (
	inName position = iota
	inTitle
	inIndex
	inHeading
	inBody
)

// passage is the unit of search: all search words must occur in the same passage.
type passage struct {
	place    string // TOPIC or TOPIC#SECTION
	position position
	text     string
	shown    string // source of the excerpt in search results
}

// hit is a search result: a section, and an excerpt of its best matching passage.
type hit struct{ place, excerpt string }

// Search lists the sections in which one paragraph, table row or code line contains all the words, ignoring case.
func (m *Manual) Search(words string) string {
	var found strings.Builder
	for _, h := range m.listHits(words) {
		excerpt := strings.ReplaceAll(columns.Shorten(h.excerpt, m.Columns-6), "…", "...")
		found.WriteString(m.embolden(h.place) + "\n    " + excerpt + "\n")
	}
	return found.String()
}

// listHits returns the matching sections, ordered by position and then by index order. Substring matches come after
// whole-word matches.
func (m *Manual) listHits(words string) (hits []hit) {
	wanted := strings.Fields(strings.ToLower(words))
	if len(wanted) == 0 {
		return nil
	}
	passages := m.listPassages(listFragments(words))
	slices.SortStableFunc(passages, func(a, b passage) int { return cmp.Compare(a.position, b.position) })
	isListed := map[string]bool{}
	for _, find := range []finder{findWord, strings.Index} {
		for _, p := range passages {
			if !isListed[p.place] && hasAll(p.text, wanted, find) {
				isListed[p.place] = true
				hits = append(hits, hit{p.place, cutExcerpt(p.shown, wanted[0], find)})
			}
		}
	}
	return hits
}

// listFragments returns the runs of letters in the search words, in lower case. A passage that matches has them in its
// Markdown too, because the manual has no markup between two letters.
func listFragments(words string) []string {
	return strings.FieldsFunc(strings.ToLower(words), func(r rune) bool { return !unicode.IsLetter(r) })
}

// listPassages returns the passages that may have all fragments, in index order.
func (m *Manual) listPassages(fragments []string) (all []passage) {
	for _, t := range m.ListTopics() {
		place := t.Name
		for _, b := range parse(m.read(t.Name)) {
			at := inBody
			switch {
			case b.level == 1:
				title := removeMarkup(b.text)
				subject := title + ": " + removeMarkup(t.Summary)
				all = append(all, passage{place, inName, t.Name, subject}, passage{place, inTitle, title, subject}, passage{place, inIndex, subject, subject})
				continue
			case b.level > 1:
				place = t.Name + "#" + anchorOf(b.section)
				at = inHeading
			}
			for _, text := range b.listTexts(fragments) {
				all = append(all, passage{place, at, text, text})
			}
		}
	}
	return all
}

// finder returns the index of a word in a text, or -1.
type finder func(text, word string) int

// findWord finds a whole word, or its plural.
func findWord(text, word string) int {
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return -1
		}
		i += from
		before, _ := utf8.DecodeLastRuneInString(text[:i])
		after, _ := utf8.DecodeRuneInString(strings.TrimPrefix(text[i+len(word):], "s"))
		if !unicode.IsLetter(before) && !unicode.IsLetter(after) {
			return i
		}
		from = i + 1
	}
}

func hasAll(text string, wanted []string, find finder) bool {
	lower := strings.ToLower(text)
	return !slices.ContainsFunc(wanted, func(word string) bool { return find(lower, word) < 0 })
}

// cutExcerpt returns text starting shortly before word, or all of text if word does not occur.
func cutExcerpt(text, word string, find finder) string {
	const wordsBefore = 4
	lower := strings.ToLower(text)
	before := lower[:max(find(lower, word), 0)]
	words := strings.Fields(text)
	if skipped := len(strings.Fields(before)) - wordsBefore; skipped > 0 {
		words = slices.Replace(words, 0, skipped, "...")
	}
	return strings.Join(words, " ")
}
