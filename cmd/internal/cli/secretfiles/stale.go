package secretfiles

import (
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/model"
)

// NoteStale returns a note for each encrypted file that other keys open than its list of recipients has, as
// after a merge. A path that ends with a slash stands for the files below it.
func NoteStale(paths []string) (notes []model.Problem) {
	var files []string
	for _, path := range paths {
		if strings.HasSuffix(path, "/") {
			below, _, _ := encrypted.List(path) // most directories have none
			files = append(files, below...)
		} else if strings.HasSuffix(path, encrypted.Extension) {
			files = append(files, path)
		}
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe was read to its end
			continue
		}
		to, err := encrypted.ReadRecipients(file)
		if err != nil { // only settle secret needs the list
			continue
		}
		if data, err := os.ReadFile(file); err == nil && to.IsStale(data) {
			notes = append(notes, model.Problem{Pos: model.Pos{File: file}, Note: true, Advice: model.Advice{
				Message:    "it is encrypted for other keys than those in " + to.Path,
				Suggestion: "run settle secret rekey " + file + ", and change the secrets that a removed key could read",
			}})
		}
	}
	return notes
}
