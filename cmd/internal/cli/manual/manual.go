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
	Folders  []Folder // the first contains both index pages; other page names must be unique across folders
	Commands []string // of settle; a page with the name of a command gets guideSuffix
	Columns  int
	Color    bool
}

// Folder is a directory of pages.
type Folder struct {
	fs.FS
	Weight float64 // the search multiplies the scores of its pages by this number
}

// Topic is a page that the index lists.
type Topic struct{ Name, Group, Summary string }

// One index page lists the pages on commands, and another lists the pages on servers. These are the topics of the index pages.
const (
	index       = "index"
	serverIndex = "servers"
)

// indexFiles maps the topic of an index page to its file.
var indexFiles = map[string]string{index: "README.md", serverIndex: "servers/README.md"}

// reference is the page whose sections, such as exit-codes, are topics by themselves.
const reference = "reference"

// aliases maps further names to topics. Roles, timers and scripts on users' machines print these names.
var aliases = map[string]string{
	"ten-minutes": "tour", "pipelines": "ci", "daily": "troubleshooting", "alerts": "monitoring", "catalogue": "roles",
	"server-undo": "rollback", "server-pipelines": "unattended", "server-provision": "choria", "server-migrating": "from-ansible",
	"logins#who-must-get-in": "access#who-must-get-in", "logins#who-must-stay-out": "access#who-must-stay-out",
}

// ErrNoTopic is the error of [Manual.Show] for a name that is no topic.
var ErrNoTopic = errors.New("no command or topic")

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
	}
	return m.topicOfPage(name)
}

// topicOfPage returns the topic of a page.
func (m *Manual) topicOfPage(page string) string {
	if slices.Contains(m.Commands, page) {
		return page + guideSuffix
	}
	return page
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

// Show formats a page, or one section for TOPIC#SECTION. TOPIC-reference is another name of TOPIC.
func (m *Manual) Show(topic string) (string, error) {
	lower := strings.Replace(strings.ToLower(topic), ".md", "", 1)
	name, anchor, _ := strings.Cut(cmp.Or(aliases[lower], lower), "#")
	if m.read(name) == "" {
		name = cmp.Or(aliases[name], strings.TrimSuffix(name, "-"+reference))
	}
	blocks := parse(m.read(name))
	switch {
	case len(blocks) == 0:
		blocks = selectSection(parse(m.read(reference)), name)
	case anchor != "":
		blocks = selectSection(blocks, anchor)
		if len(blocks) == 0 {
			return "", fmt.Errorf("the page has no section %q; settle help %s shows all of it", anchor, m.topicOfPage(name))
		}
	}
	if len(blocks) == 0 {
		return "", fmt.Errorf("%w %q%s", ErrNoTopic, topic, m.suggest(topic))
	}
	return m.layOut(blocks), nil
}

// suggest returns the end of a message that names a similar command or topic, or "".
func (m *Manual) suggest(topic string) string {
	names := slices.Clone(m.Commands)
	for _, s := range m.listSections() {
		if s.heading == "" {
			names = append(names, s.topic)
		}
	}
	if near := cmp.Or(cmdline.CommandReplacements[topic], spelling.Suggest(topic, names)); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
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
