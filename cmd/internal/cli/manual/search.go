package manual

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// position says where a text stands. An earlier position says more about the subject of its page.
type position int

const (
	inName position = iota
	inTitle
	inIndex
	inHeading
	inBody
)

// passage is a text in which a search looks for all words together.
type passage struct {
	place    string // the topic, with the section
	position position
	text     string
	shown    string // what a hit shows of it
}

// hit is a section, with the best of its passages that have the wanted words.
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

// listHits orders the sections by the position of the words, and then as the index does.
// Sections that have a word only inside a longer word follow all others.
func (m *Manual) listHits(words string) (hits []hit) {
	wanted := strings.Fields(strings.ToLower(words))
	if len(wanted) == 0 {
		return nil
	}
	passages := m.listPassages()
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

// listPassages returns the texts of all pages, in the order of the index.
func (m *Manual) listPassages() (all []passage) {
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
			for _, text := range b.listTexts() {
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

// cutExcerpt returns a text from shortly before a word, or all of a text that lacks the word.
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
