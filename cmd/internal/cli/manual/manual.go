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
	Folders  []fs.FS // page names must be unique across folders
	Commands []string
	Moved    map[string]string // old PAGE or PAGE#SECTION -> current location
	Columns  int
	Color    bool
}

// Topic is a page that the index lists.
type Topic struct{ Name, Group, Summary string }

// index is the topic of the page that lists the others.
const index = "index"

// guideSuffix is appended to the topic of a page that has the same name as a command.
const guideSuffix = "-guide"

// read returns the text of a topic's page, or "".
func (m *Manual) read(topic string) string {
	if topic == index {
		topic = "README"
	}
	for _, folder := range m.Folders {
		text, err := fs.ReadFile(folder, strings.TrimSuffix(topic, guideSuffix)+".md")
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
	case !isPage || strings.HasPrefix(file, toTop) || m.read(name) == "":
		return ""
	case name == "README":
		return index
	case slices.Contains(m.Commands, name):
		return name + guideSuffix
	}
	return name
}

// ListTopics returns the topics in the order of the index.
func (m *Manual) ListTopics() (topics []Topic) {
	for _, b := range parse(m.read(index)) {
		for i := 1; i < len(b.rows); i++ {
			group := b.section
			if b.rows[0][0] != "page" {
				group += " " + b.rows[0][0]
			}
			to := linkOrCode().FindStringSubmatch(b.rows[i][0])
			if to == nil {
				continue
			}
			name := m.findTopic(to[2])
			if name != "" {
				topics = append(topics, Topic{name, group, b.rows[i][1]})
			}
		}
	}
	return topics
}

// Show formats a page, or one section for TOPIC#SECTION. For a resource type without its own page, it shows the type's
// section of properties.md. A section of reference.md, such as exit-codes, needs no page name either.
func (m *Manual) Show(topic string) (string, error) {
	name, section, _ := strings.Cut(strings.ToLower(topic), "#")
	name, section = m.follow(strings.TrimSuffix(name, ".md"), section)
	blocks := parse(m.read(name))
	switch {
	case len(blocks) == 0:
		blocks = selectSection(parse(m.read("properties")), name)
		if len(blocks) == 0 {
			blocks = selectSection(parse(m.read("reference")), name)
		}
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

// follow returns the current location of a page or section. A section that is not in m.Moved is assumed to have moved with
// its page.
func (m *Manual) follow(name, section string) (newName, newSection string) {
	page := strings.TrimSuffix(name, guideSuffix)
	if place := m.Moved[page+"#"+section]; place != "" {
		newName, newSection, _ = strings.Cut(place, "#")
		return newName, newSection
	}
	newName, newSection, _ = strings.Cut(m.Moved[page], "#")
	return cmp.Or(newName, name), cmp.Or(section, newSection)
}

func (m *Manual) refuse(topic string) error {
	names := slices.Clone(m.Commands)
	for _, t := range m.ListTopics() {
		names = append(names, t.Name)
	}
	words := strings.ReplaceAll(topic, "-", " ")
	for _, b := range parse(m.read("properties")) {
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
