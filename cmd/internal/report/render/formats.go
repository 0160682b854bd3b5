// Package render writes reports as bytes: one pure function for each format, all
// over the same value. It decides nothing: the result of a run is in the report,
// this package only chooses how to show it.
//
// A new format is a file with the function that renders it, an entry with InFile in Formats, and a name in goldenFormats
// of formats_test.go. The flag -update of the tests then creates its golden files in testdata/reports. Pass every text
// through escape.Text, because reports contain the output of commands. Add the name to the help of --report in
// cmd/settle/flags.go, to that of show in history.go, and to the reference.
package render

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// Format is one way to write reports. Which formats --report takes, and the completion
// of its value, follow from the table of formats.
type Format struct {
	Name   string
	Render func(reports []model.Report, o Options) []byte // one report for each manifest of a call

	InFile  bool // --report takes it
	Follows bool // Render needs Options.Families, and Options.Previous of the file that it replaces
}

// Formats is the table of formats, sorted by name.
var Formats = []Format{
	{Name: "html", Render: HTML, InFile: true},
	{Name: "json", Render: JSON, InFile: true},
	{Name: "jsonl", Render: Events, InFile: true},
	{Name: "junit", Render: JUnit, InFile: true},
	{Name: "markdown", Render: Markdown, InFile: true},
	{Name: "metrics", Render: Metrics, InFile: true, Follows: true},
	{Name: "text", Render: Text},
}

// FindFormat returns the format of a name, and false when there is no such format.
func FindFormat(name string) (Format, bool) {
	i := slices.IndexFunc(Formats, func(f Format) bool { return f.Name == name })
	if i < 0 {
		return Format{}, false
	}
	return Formats[i], true
}

// FormatNames returns the names of the formats for which accept is true, sorted.
// A nil accept stands for all formats.
func FormatNames(accept func(Format) bool) []string {
	var names []string
	for _, f := range Formats {
		if accept == nil || accept(f) {
			names = append(names, f.Name)
		}
	}
	return names
}
