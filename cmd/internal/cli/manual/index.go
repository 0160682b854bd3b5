package manual

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// describedGroups is how many index groups Overview shows with summaries: the two parts of the guide.
const describedGroups = 2

// Index lists each topic with its summary.
func (m *Manual) Index() string {
	return m.describeGroups(m.listGroups())
}

// Overview lists the topics of the first groups with their summaries, and only names the other topics.
func (m *Manual) Overview() string {
	groups := m.listGroups()
	var text strings.Builder
	text.WriteString(m.describeGroups(groups[:describedGroups]) + "\n")
	for _, group := range groups[describedGroups:] {
		var names []string
		for _, t := range group {
			names = append(names, t.Name)
		}
		text.WriteString(columns.Wrap(group[0].Group+": "+strings.Join(names, ", "), 0, 2, m.Columns) + "\n")
	}
	return text.String()
}

// listGroups returns the topics, grouped as in the index page's tables.
func (m *Manual) listGroups() (groups [][]Topic) {
	for _, t := range m.ListTopics() {
		if len(groups) == 0 || groups[len(groups)-1][0].Group != t.Group {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], t)
	}
	return groups
}

func (m *Manual) describeGroups(groups [][]Topic) string {
	width := 0
	for _, t := range slices.Concat(groups...) {
		width = max(width, len(t.Name))
	}
	var text strings.Builder
	for _, group := range groups {
		text.WriteString("\n" + group[0].Group + ":\n")
		for _, t := range group {
			text.WriteString(m.hang(fmt.Sprintf("  %-*s  ", width, t.Name), t.Summary))
		}
	}
	return text.String()
}
