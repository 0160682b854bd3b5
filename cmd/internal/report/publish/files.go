package publish

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/replace"
)

// File is the value of one --report: a format and the path of the file.
type File struct{ Format, Path string }

// FileFormats returns the names of the formats that a report can be kept in.
func FileFormats() []string {
	return render.FormatNames(func(f render.Format) bool { return f.InFile })
}

// UnmarshalText reads FORMAT=FILE.
func (r *File) UnmarshalText(text []byte) error {
	format, path, ok := strings.Cut(string(text), "=")
	switch {
	case !ok || path == "" || !slices.Contains(FileFormats(), format):
		return fmt.Errorf("want FORMAT=FILE, not %q; FORMAT is one of %s", text, strings.Join(FileFormats(), ", "))
	case path == "-":
		return errors.New("- is not a file; standard output is for -o")
	}
	r.Format, r.Path = format, path
	return nil
}

// reportFiles collects the content of the files of --report, and writes them at
// the end.
type reportFiles struct {
	to     []File
	graphs []render.Graph // one for each manifest that was begun
	events []*eventFile
}

func newReportFiles(to []File) *reportFiles {
	f := &reportFiles{to: to}
	for _, r := range to {
		if r.Format == "jsonl" {
			f.events = append(f.events, newEventFile(r.Path))
		}
	}
	return f
}

func (f *reportFiles) want(format string) bool {
	return slices.ContainsFunc(f.to, func(r File) bool { return r.Format == format })
}

// begin is called before a manifest is run; m is nil when it was refused.
func (f *reportFiles) begin(m *model.Manifest) {
	var g render.Graph
	if m != nil && f.want("html") {
		g.Edges = Edges(m, nil)
	}
	f.graphs = append(f.graphs, g)
}

// write writes all files, with environSecrets redacted. It goes on after a file that cannot be written.
func (f *reportFiles) write(reports []model.Report, families []render.Family, environSecrets *redact.Set) error {
	if len(f.to) == 0 {
		return nil
	}
	reports = environSecrets.RedactReports(reports)
	var all []error
	events := f.events
	for _, r := range f.to {
		var err error
		if r.Format == "jsonl" && len(events) > 0 {
			err = events[0].close()
			events = events[1:]
		} else {
			format, _ := render.FindFormat(r.Format) // UnmarshalText has checked it
			o := render.Options{Graphs: f.graphs, Families: families}
			if format.Follows {
				o.WorkDir, _ = os.Getwd()                              // without it, the path of an unnamed manifest stays relative
				o.Previous, _ = bounded.ReadFile(r.Path, bounded.Data) // without the file there are no earlier runs to count
			}
			err = writeReport(r.Path, format.Render(reports, o))
		}
		if err != nil {
			all = append(all, fmt.Errorf("write report %s: %w", r.Path, replace.ExplainError(err)))
		}
	}
	return errors.Join(all...)
}

// WriteFiles writes reports to files, for commands that run no manifest.
func WriteFiles(to []File, reports []model.Report, environSecrets *redact.Set) error {
	f := &reportFiles{to: to} // there are no events: a report is all that jsonl gets
	return f.write(reports, nil, environSecrets)
}

// CheckOutsideState refuses reports and other files that would replace something of settle's
// own in the state directory dir.
func CheckOutsideState(dir string, reports []File, writes ...string) error {
	for _, report := range reports {
		writes = append(writes, report.Path)
	}
	for _, path := range writes {
		if path == "" {
			continue
		}
		if inside, err := filepath.Rel(realPath(dir), realPath(path)); err == nil && filepath.IsLocal(inside) && journal.IsOwn(inside) {
			return fmt.Errorf("%s is in the state directory, and settle keeps its own state there: name another file", path)
		}
	}
	return nil
}

// realPath returns an absolute path without links, as far as it exists.
func realPath(path string) string {
	path, err := filepath.Abs(FollowLinks(path))
	if err != nil {
		return ""
	}
	return files.Real(path)
}
