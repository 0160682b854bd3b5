package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// Access returns the text output of `settle access`.
func Access(rows model.AccessRows, violations model.Openings, columns int) []byte {
	var cells [][]string
	for _, r := range rows {
		cells = append(cells, []string{r.Admin, r.From, strings.TrimSuffix(string(r.Result)+": "+r.Reason, ": ")})
	}
	text := wrapLines(AlignColumns(cells), columns)
	for _, v := range violations {
		word := "note: "
		if v.IsOpen() {
			word = "violation: "
		}
		text = append(text, escape.Text(strings.TrimSuffix(word+v.Reason+"; "+v.Suggestion, "; "))+"\n"...) // not wrapped, so that the advice can be copied
	}
	return text
}

// AccessJSON returns the JSON output of `settle access`.
func AccessJSON(rows model.AccessRows, violations model.Openings) []byte {
	return Document(struct {
		Access     model.AccessRows `json:"access"`
		Violations model.Openings   `json:"violations,omitempty"`
	}{rows, violations})
}
