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
	context string // the topic and the title of the page, and the heading above a subsection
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
				all = append(all, splitPage(m.topicOfPage(strings.TrimSuffix(file, ".md")), string(text), folder.Weight)...)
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
	page = emptyBetween(emptyBetween(page, "\n<!--", "-->"), "](", ")")
	page = strings.ReplaceAll(page, "\n<!---->", "")
	first, page, _ := strings.Cut(page, "\n")
	title := topic + " " + strings.TrimPrefix(first, "# ")
	current, parent := section{topic: topic, context: title, weight: weight}, ""
	start, end, isCode := 0, 0, false
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "```") {
			isCode = !isCode
		}
		if !isCode && strings.HasPrefix(line, "##") {
			current.text, start = page[start:end], end+len(line)
			sections = append(sections, current)
			marks, heading, _ := strings.Cut(strings.TrimSpace(line), " ")
			current.heading, current.context = heading, title+" "+parent
			if marks == "##" {
				current.context, parent = title, heading
			}
		}
		end += len(line)
	}
	current.text = page[start:]
	return append(sections, current)
}

// emptyBetween removes the text between each open and the next end, and keeps these delimiters.
func emptyBetween(text, open, end string) string {
	var kept strings.Builder
	kept.Grow(len(text))
	for {
		before, inside, isOpen := strings.Cut(text, open)
		_, after, isClosed := strings.Cut(inside, end)
		if !isOpen || !isClosed {
			kept.WriteString(text)
			return kept.String()
		}
		kept.WriteString(before)
		kept.WriteString(open + end)
		text = after
	}
}
