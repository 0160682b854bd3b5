package publish

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
)

// Listed is one resource of `settle list -o json`.
type Listed struct {
	ID          string   `json:"id"`
	Alias       string   `json:"alias"`
	Description string   `json:"description"`
	Tags        []string `json:"tags"`
	Instances   []string `json:"instances,omitempty"`
	OnRequest   bool     `json:"on_request,omitempty"`
	File        string   `json:"file"`
	Line        int      `json:"line"`
}

// ListText returns the table of settle list.
func ListText(rows []Listed) []byte {
	if len(rows) == 0 {
		return []byte("no resources\n")
	}
	var lines [][]string
	for _, r := range rows {
		about := strings.TrimSpace(escape.FirstLine(r.Description) + " " + render.DescribeInstances(r.ID, r.Instances))
		if r.Alias != "" {
			about = strings.TrimSpace("(" + r.Alias + ") " + about)
		}
		if r.OnRequest {
			about = strings.TrimSpace(about + " (on request)")
		}
		if len(r.Tags) > 0 {
			about = strings.TrimSpace(about + " [" + strings.Join(r.Tags, ", ") + "]")
		}
		lines = append(lines, []string{r.ID, fmt.Sprintf("%s:%d", r.File, r.Line), about})
	}
	return render.AlignColumns(lines)
}
