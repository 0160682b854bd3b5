package render

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// Access returns the text of settle access.
func Access(rows model.AccessRows, columns int) []byte {
	var cells [][]string
	for _, r := range rows {
		cells = append(cells, []string{r.Admin, r.From, strings.TrimSuffix(string(r.Result)+": "+r.Reason, ": ")})
	}
	return wrapLines(AlignColumns(cells), columns)
}

// AccessJSON returns the document of settle access.
func AccessJSON(rows model.AccessRows) []byte {
	return Document(map[string]model.AccessRows{"access": rows})
}
