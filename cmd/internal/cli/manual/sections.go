package manual

import (
	"io/fs"
	"strings"
)

// A generated page has many short sections, so its weight is lower. Otherwise they would displace the pages that explain
// a subject.
const (
	generatedMark   = "\n<!-- generated "
	generatedWeight = 0.8
)

// section is the unit of search: the lines from a heading to the next heading.
type section struct {
	topic   string
	heading string // "" for the beginning of a page
	title   string // the topic and the title of the page, and the heading above a subsection
	text    string // Markdown without comments and link targets
	weight  float64
}

// name returns the argument of `settle help` that shows the section.
func (s *section) name() string {
	if s.heading == "" {
		return s.topic
	}
	return s.topic + "#" + anchorOf(s.heading)
}

// listSections returns the sections of all pages except the index pages.
func (m *Manual) listSections() (all []section) {
	for _, folder := range m.Folders {
		files, _ := fs.Glob(folder, "*.md") // the pattern is valid
		for _, file := range files {
			text, err := fs.ReadFile(folder, file)
			if err == nil && file != indexFiles[index] {
				all = append(all, splitPage(m.nameTopic(strings.TrimSuffix(file, ".md")), string(text), folder.Weight)...)
			}
		}
	}
	return all
}

// splitPage cuts a page at its headings. It does not call parse, which takes several times as long as a search.
func splitPage(topic, page string, weight float64) (sections []section) {
	if strings.Contains(page, generatedMark) {
		weight *= generatedWeight
	}
	page = cutBetween(cutBetween(page, "<!--", "-->", ""), "](", ")", "]()")
	first, page, _ := strings.Cut(page, "\n")
	title := topic + " " + strings.TrimPrefix(first, "# ")
	current, parent := section{topic: topic, title: title, weight: weight}, ""
	start, end, isCode := 0, 0, false
	for line := range strings.Lines(page) {
		isCode = isCode != strings.HasPrefix(line, "```")
		if !isCode && strings.HasPrefix(line, "##") {
			current.text, start = page[start:end], end+len(line)
			sections = append(sections, current)
			marks, heading, _ := strings.Cut(strings.TrimSpace(line), " ")
			current.heading, current.title = heading, title+" "+parent
			if marks == "##" {
				current.title, parent = title, heading
			}
		}
		end += len(line)
	}
	current.text = page[start:]
	return append(sections, current)
}

// cutBetween replaces each part of text that runs from open to end.
func cutBetween(text, open, end, replacement string) string {
	var rest strings.Builder
	rest.Grow(len(text))
	for {
		before, after, found := strings.Cut(text, open)
		rest.WriteString(before)
		if !found {
			return rest.String()
		}
		rest.WriteString(replacement)
		_, text, _ = strings.Cut(after, end)
	}
}
