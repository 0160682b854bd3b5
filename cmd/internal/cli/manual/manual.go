// Package manual implements `settle help` for cmd/settle: it finds, lists and searches the manual's Markdown pages, and
// formats them for a terminal. A "topic" is the name of a page. Start with [Manual.Show].
package manual

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/cmdline"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// Manual holds the manual's pages and the display settings.
type Manual struct {
	Folders  []fs.FS // the first contains both index pages; other page names must be unique across folders
	Commands []string
	Columns  int
	Color    bool
}

// Topic is a page that the index lists.
type Topic struct{ Name, Group, Summary string }

// The manual has two books, and an index page lists the pages of each. These are the topics of the index pages.
const (
	index       = "index"
	serverIndex = "servers"
)

// indexFiles maps the topic of an index page to its file.
var indexFiles = map[string]string{index: "README.md", serverIndex: "servers/README.md"}

// The sections of these pages, such as package or exit-codes, are topics by themselves.
var (
	propertyPages  = []string{"properties", "server-properties"}
	referencePages = []string{"reference", "ci-reference", "server-reference"}
)

// guideSuffix is appended to the topic of a page that has the same name as a command.
const guideSuffix = "-guide"

// read returns the text of a topic's page, or "".
func (m *Manual) read(topic string) string {
	file := cmp.Or(indexFiles[topic], strings.TrimSuffix(topic, guideSuffix)+".md")
	for _, folder := range m.Folders {
		text, err := fs.ReadFile(folder, file)
		if err == nil {
			return string(text)
		}
	}
	return ""
}

// findTopic returns the topic for a link target, or "" if the file is not a manual page.
func (m *Manual) findTopic(file string) string {
	name, isPage := strings.CutSuffix(path.Base(file), ".md")
	switch {
	case !isPage || leavesManual(file) || m.read(name) == "":
		return ""
	case strings.HasSuffix(file, indexFiles[serverIndex]):
		return serverIndex
	case name == "README":
		return index
	case slices.Contains(m.Commands, name):
		return name + guideSuffix
	}
	return name
}

// leavesManual reports whether a link target is outside the folders of the manual, like the repository's README.md.
func leavesManual(file string) bool {
	return strings.HasPrefix(file, toTop) && !strings.Contains(file, "/docs/")
}

// ListTopics returns the topics in the order of the index pages.
func (m *Manual) ListTopics() []Topic {
	topics := m.listIndexed(index)
	for _, t := range m.listIndexed(serverIndex) {
		topics = append(topics, Topic{t.Name, "Servers, " + strings.ToLower(t.Group), t.Summary})
	}
	return topics
}

// listIndexed returns the topics in the tables of one index page.
func (m *Manual) listIndexed(page string) (topics []Topic) {
	for _, b := range parse(m.read(page)) {
		for i := 1; i < len(b.rows); i++ {
			to := linkOrCode().FindStringSubmatch(b.rows[i][0])
			if to == nil {
				continue
			}
			name := m.findTopic(to[2])
			if name != "" {
				topics = append(topics, Topic{name, b.section, b.rows[i][1]})
			}
		}
	}
	return topics
}

// Show formats a page, or one section for TOPIC#SECTION. For a resource type without its own page, it shows the type's
// section of the properties. A section of the reference, such as exit-codes, needs no page name either.
func (m *Manual) Show(topic string) (string, error) {
	name, section, _ := strings.Cut(strings.ToLower(topic), "#")
	name = strings.TrimSuffix(name, ".md")
	blocks := parse(m.read(name))
	switch {
	case len(blocks) == 0:
		blocks = selectSection(m.parsePages(slices.Concat(propertyPages, referencePages)), name)
	case section != "":
		blocks = selectSection(blocks, section)
		if len(blocks) == 0 {
			return "", fmt.Errorf("the page has no section %q; settle help %s shows all of it", section, m.findTopic(name+".md"))
		}
	}
	if len(blocks) == 0 {
		return "", m.refuse(topic)
	}
	return m.layOut(blocks), nil
}

// parsePages returns the blocks of several pages, one page after the other.
func (m *Manual) parsePages(topics []string) (blocks []block) {
	for _, topic := range topics {
		blocks = append(blocks, parse(m.read(topic))...)
	}
	return blocks
}

func (m *Manual) refuse(topic string) error {
	names := slices.Clone(m.Commands)
	for _, t := range m.ListTopics() {
		names = append(names, t.Name)
	}
	words := strings.ReplaceAll(topic, "-", " ")
	for _, b := range m.parsePages(propertyPages) {
		if b.level > 1 {
			names = append(names, anchorOf(b.section))
		}
	}
	advice := []string{fmt.Sprintf("no command or topic %q", topic)}
	if near := cmp.Or(cmdline.CommandReplacements[topic], spelling.Suggest(topic, names)); near != "" {
		advice[0] += fmt.Sprintf("; did you mean %q?", near)
	}
	hits := m.listHits(words)
	for _, h := range hits[:min(len(hits), 3)] {
		advice = append(advice, "see settle help "+h.place)
	}
	next := "settle help lists the topics"
	if len(hits) > 0 {
		next = "settle help --search " + words + " lists all places"
	}
	return errors.New(strings.Join(append(advice, next), "\n"))
}

// selectSection returns the blocks from the heading with this anchor up to the next heading of the same or a higher level.
func selectSection(blocks []block, anchor string) []block {
	first := slices.IndexFunc(blocks, func(b block) bool { return b.level > 0 && anchorOf(b.section) == anchor })
	if first < 0 {
		return nil
	}
	end := first + 1
	for end < len(blocks) && (blocks[end].level == 0 || blocks[end].level > blocks[first].level) {
		end++
	}
	return blocks[first:end]
}

var notInAnchor = model.Pattern(`[^\p{L}\p{N} _-]`)

func anchorOf(heading string) string {
	return strings.ReplaceAll(notInAnchor().ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}
