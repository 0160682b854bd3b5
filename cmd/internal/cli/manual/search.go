package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// mostHits is how many sections a search lists. They fit a screen.
const mostHits = 10

// The ranking is BM25, with extra weight for a term in the heading or the title.
const (
	saturation    = 1.2  // BM25's k1: how soon further matches in a text stop adding to the score
	lengthPenalty = 0.6  // BM25's b
	usualLength   = 1000 // of a section, in bytes
	usualHeading  = 25   // in bytes; a term counts less in a longer heading
	headingWeight = 1.3
	titleWeight   = 0.6
	lineWeight    = 0.5 // for the terms that stand together in one line
)

// hit is a section with at least one term.
type hit struct {
	*section
	strengths []float64 // of each term; 0 if the section lacks the term
	score     float64
	line      string // the line with the most terms
}

// Search lists the sections that match the words of a query best, each with an excerpt. It returns "" if no section has
// one of the words.
func (m *Manual) Search(query string) string {
	terms := parseTerms(query)
	var found strings.Builder
	for _, h := range rank(m.listSections(), terms) {
		excerpt := strings.ReplaceAll(columns.Shorten(cutExcerpt(h.line, terms), m.Columns-6), "…", "...")
		found.WriteString(m.embolden(h.name()) + "\n    " + excerpt + "\n")
	}
	return found.String()
}

// rank returns the best sections, best first.
func rank(sections []section, terms []term) []hit {
	var hits []hit
	for i := range sections {
		if h := match(&sections[i], terms); slices.ContainsFunc(h.strengths, func(s float64) bool { return s > 0 }) {
			hits = append(hits, h)
		}
	}
	rarities := measureRarities(hits, len(terms), len(sections))
	for i := range hits {
		hits[i].addScore(hits[i].strengths, rarities)
	}
	hits = keepBest(hits, 3*mostHits) // reading each line of all hits would take too long
	for i := range hits {
		hits[i].addBestLine(terms, rarities)
	}
	return keepBest(hits, mostHits)
}

// match measures how strongly a section has each term.
func match(s *section, terms []term) hit {
	h := hit{section: s, strengths: make([]float64, len(terms))}
	text, title := strings.ToLower(s.text), strings.ToLower(s.title)
	heading := cmp.Or(strings.ToLower(s.heading), title)
	norm := saturation * (1 - lengthPenalty + lengthPenalty*float64(len(text))/usualLength)
	inHeading := headingWeight * min(1, math.Sqrt(usualHeading/float64(len(heading))))
	for i := range terms {
		n := terms[i].count(text)
		h.strengths[i] = n/(n+norm) + inHeading*min(terms[i].count(heading), 1) + titleWeight*min(terms[i].count(title), 1)
	}
	return h
}

// measureRarities returns the inverse document frequency of each term, as its share of the sum for all terms.
func measureRarities(hits []hit, terms, sections int) []float64 {
	rarities, sum := make([]float64, terms), 0.0
	for i := range rarities {
		n := 0.5
		for _, h := range hits {
			n += math.Ceil(min(h.strengths[i], 1))
		}
		rarities[i] = math.Log1p(float64(sections) / n)
		sum += rarities[i]
	}
	for i := range rarities {
		rarities[i] /= sum
	}
	return rarities
}

// addScore adds the weighted strengths. It scales their sum by the share of the terms that are present, so that a section
// with all terms beats a section that has one term in its heading.
func (h *hit) addScore(strengths, rarities []float64) {
	sum, present := 0.0, 0.0
	for i, strength := range strengths {
		sum += rarities[i] * strength
		present += rarities[i] * min(5*strength, 1)
	}
	h.score += h.weight * sum * present
}

// addBestLine finds the line with the most terms, and adds it to the score. Prose wins over code.
func (h *hit) addBestLine(terms []term, rarities []float64) {
	best, most, isCode := make([]float64, len(terms)), -1.0, false
	for line := range strings.Lines(h.text) {
		isFence := strings.HasPrefix(line, "```")
		if isCode = isCode != isFence; isFence || strings.TrimSpace(line) == "" {
			continue
		}
		lower, strengths, sum := strings.ToLower(line), make([]float64, len(terms)), 0.0
		for i := range terms {
			strengths[i] = lineWeight * min(terms[i].count(lower), 1)
			sum += rarities[i] * strengths[i]
		}
		if isCode {
			sum *= 0.9
		}
		if sum > most {
			best, most, h.line = strengths, sum, line
		}
	}
	h.addScore(best, rarities)
}

func keepBest(hits []hit, n int) []hit {
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Compare(b.score, a.score) })
	return hits[:min(len(hits), n)]
}

// cutExcerpt returns a line without markup, from shortly before its first term.
func cutExcerpt(line string, terms []term) string {
	const wordsBefore = 4
	words := strings.Fields(removeMarkup(strings.Trim(line, "|\n")))
	first := slices.IndexFunc(words, func(word string) bool {
		return slices.ContainsFunc(terms, func(t term) bool { return t.count(strings.ToLower(word)) > 0 })
	})
	if first > wordsBefore {
		words = slices.Replace(words, 0, first-wordsBefore, "...")
	}
	return strings.Join(words, " ")
}
