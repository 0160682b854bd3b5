package migrate

import (
	"bytes"
	"encoding/json"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// Releases before 0.12 stored the id of a command with the credentials of its URLs. The loader now hides them, so a stored id
// matches its resource only after the same change.

// storedID matches a JSON string that is the id of a command.
var storedID = model.Pattern(`[\[{:,]\s*"exec#(?:[^"\\]|\\.)*"`)

// IDs hides the URL credentials in each command id of a JSON text. It applies to every JSON file of the state.
func IDs(text []byte) []byte {
	if !bytes.Contains(text, []byte("://")) {
		return text
	}
	return storedID().ReplaceAllFunc(text, func(match []byte) []byte {
		start := bytes.IndexByte(match, '"')
		var id string
		if json.Unmarshal(match[start:], &id) != nil || secret.HideInID(id) == id {
			return match
		}
		hidden, _ := json.Marshal(secret.HideInID(id)) // a string cannot fail
		return append(match[:start:start], hidden...)
	})
}

// ReportTexts hides the URL credentials in the names, command lines and other texts of a report. Call it if IDs has changed the
// stored report.
func ReportTexts(r *model.Report) {
	r.Redact(secret.HideInCommand)
	all := [][]model.ResourceReport{r.Resources}
	if r.Undo != nil {
		all = append(all, r.Undo.Resources)
	}
	for _, resources := range all {
		for i := range resources {
			resources[i].Name = secret.HideInCommand(resources[i].Name)
		}
	}
}
