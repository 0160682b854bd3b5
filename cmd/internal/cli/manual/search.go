package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// maxHits is how many sections a search lists. They fit a screen.
const maxHits = 10

// The ranking is BM25, with extra weight for a term in the heading or the context.
const (
	saturation    = 1.2  // BM25's k1: how soon further matches in a text stop adding to the score
	lengthPenalty = 0.6  // BM25's b
	usualLength   = 1000 // of a section, in bytes
	usualHeading  = 25   // in bytes; a term counts less in a longer heading
	headingWeight = 1.3
	contextWeight = 0.6
	lineWeight    = 0.5 // for the terms that stand together in one line
	codeWeight    = 0.9 // of a line of code beside a line of prose, when the excerpt is chosen
	fullPresence  = 0.2 // the strength from which a term counts as present; a part of a word stays below it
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
		const indent = "    "
		excerpt := columns.Shorten(cutExcerpt(h.line, terms), m.Columns-len(indent+".."))
		found.WriteString(m.embolden(h.name()) + "\n" + indent + strings.ReplaceAll(excerpt, "…", "...") + "\n")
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
	idf := measureIDF(hits, len(terms), len(sections))
	for i := range hits {
		hits[i].addScore(hits[i].strengths, idf)
	}
	hits = keepBest(hits, 3*maxHits) // reading each line of all hits would take too long
	for i := range hits {
		hits[i].addBestLine(terms, idf)
	}
	return keepBest(hits, maxHits)
}

// match measures how strongly a section has each term.
func match(s *section, terms []term) hit {
	h := hit{section: s, strengths: make([]float64, len(terms))}
	text, context := strings.ToLower(s.text), strings.ToLower(s.context)
	heading := cmp.Or(strings.ToLower(s.heading), context)
	norm := saturation * (1 - lengthPenalty + lengthPenalty*float64(len(text))/usualLength)
	inHeading := headingWeight * min(1, math.Sqrt(usualHeading/float64(len(heading))))
	for i := range terms {
		n := terms[i].count(text)
		h.strengths[i] = n/(n+norm) + inHeading*min(terms[i].count(heading), 1) + contextWeight*min(terms[i].count(context), 1)
	}
	return h
}

// measureIDF returns the inverse document frequency of each term, as its share of the sum for all terms.
func measureIDF(hits []hit, terms, sections int) []float64 {
	idf, sum := make([]float64, terms), 0.0
	for i := range idf {
		n := 0.5 // so that a term without a hit does not divide by zero
		for _, h := range hits {
			if h.strengths[i] > 0 {
				n++
			}
		}
		idf[i] = math.Log1p(float64(sections) / n)
		sum += idf[i]
	}
	for i := range idf {
		idf[i] /= sum
	}
	return idf
}

// addScore adds the weighted strengths. It scales their sum by the share of the terms that are present, so that a section
// with all terms beats a section that has one term in its heading.
func (h *hit) addScore(strengths, idf []float64) {
	sum, present := 0.0, 0.0
	for i, strength := range strengths {
		sum += idf[i] * strength
		present += idf[i] * min(strength/fullPresence, 1)
	}
	h.score += h.weight * sum * present
}

// addBestLine sets h.line to the line with the most terms, and adds the score of that line.
func (h *hit) addBestLine(terms []term, idf []float64) {
	best, most, isCode := make([]float64, len(terms)), -1.0, false
	for line := range strings.Lines(h.text) {
		isFence := strings.HasPrefix(line, "```")
		if isFence {
			isCode = !isCode
		}
		if isFence || strings.TrimSpace(line) == "" {
			continue
		}
		lower, strengths, sum := strings.ToLower(line), make([]float64, len(terms)), 0.0
		for i := range terms {
			strengths[i] = lineWeight * min(terms[i].count(lower), 1)
			sum += idf[i] * strengths[i]
		}
		if isCode {
			sum *= codeWeight
		}
		if sum > most {
			best, most, h.line = strengths, sum, line
		}
	}
	h.addScore(best, idf)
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
