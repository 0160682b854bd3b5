package run

import (
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The loader does not read the disk, so any path under `generates` may be a directory. A command that reads **/*.go therefore
// depends on the command that generates bin/app. Such a dependency is called a guess here.

// guess is a dependency that exists only because generated files might become directories.
type guess struct {
	writer string   // its id
	files  []string // absolute
}

// noteGuessedWriters adds a note under --verbose for each command whose guesses make the selection larger. The writers stay
// selected, because the reader may use their outputs without listing them.
func (r *run) noteGuessedWriters() {
	if !r.Verbose || len(r.Selection.Only)+len(r.Selection.Tags) == 0 {
		return
	}
	selected := r.l.Manifest.ListIDs()
	certain, guesses := removeGuesses(r.l.Whole, selected)
	needed := r.Selection.Select(certain).ListIDs()
	for n := range certain.Resources {
		reader := &certain.Resources[n]
		var writers, exclusions []string
		for _, g := range guesses[n] {
			if !needed[reader.ID()] || needed[g.writer] {
				continue
			}
			writers = append(writers, g.writer)
			for _, file := range g.files {
				exclusions = append(exclusions, formatExclusion(reader, file))
			}
		}
		if writers != nil {
			note := r.newInputsNote(reader,
				"it selects "+model.ListPaths(writers)+" only because a generated file might become a directory that its patterns match",
				"if it does not use those outputs, add "+strings.Join(exclusions, ", ")+" to inputs")
			note.IsDetail = true
			r.l.Report.Warnings = append(r.l.Report.Warnings, note)
		}
	}
}

// removeGuesses returns a copy of whole without the guesses between selected resources, and those guesses by the reader's index.
func removeGuesses(whole *model.Manifest, selected map[string]bool) (*model.Manifest, map[int][]guess) {
	certain, guesses := *whole, map[int][]guess{}
	certain.Resources = slices.Clone(whole.Resources)
	for n := range certain.Resources {
		reader := &certain.Resources[n]
		if !selected[reader.ID()] {
			continue
		}
		reader.Upstream = slices.DeleteFunc(slices.Clone(reader.Upstream), func(e model.Edge) bool {
			writer := &whole.Resources[e.On]
			if e.By != model.ByInputs || !selected[writer.ID()] {
				return false
			}
			files := listGuessedFiles(reader, writer)
			if files != nil {
				guesses[n] = append(guesses[n], guess{writer.ID(), files})
			}
			return files != nil
		})
	}
	return &certain, guesses
}

// listGuessedFiles returns the outputs of writer that the inputs of reader could match only as directories. It returns nil if
// reader may read any output, or if one of those paths is not a regular file now.
func listGuessedFiles(reader, writer *model.Resource) (files []string) {
	for _, in := range listInputs(reader) {
		if matchesCreated(in, writer) {
			return nil
		}
		for _, output := range listOverlapping(in, writer) {
			if output.Rest != "" || namesOutput(in.Pattern, output) || !isRegularFile(output.Base) {
				return nil
			}
			files = append(files, output.Base)
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
