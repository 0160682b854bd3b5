package apt

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/providers/internal/sources"
)

// record lies among the lists. apt removes unknown files there after every update that
// succeeds, and after no other: as long as the record exists, it is true.
var record = sources.Record{
	Path:     listsDir + "/settle-updated",
	Patterns: []string{"/etc/apt/sources.list", "/etc/apt/sources.list.d/*.list", "/etc/apt/sources.list.d/*.sources"},
}

// Update reads the package index anew. A source that cannot be reached is an error: by default
// apt-get goes on with the old lists, and says that it succeeded.
func (m Manager) Update(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	all, changed := record.List(), m.ChangedSources()
	if err := record.Begin(m.IndexTime(), all, changed); err != nil {
		return model.Exit{}, err
	}
	exit, err := m.change(ctx, r, stage, "apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "update")
	switch {
	case err == nil:
		return exit, record.Succeed(all, nil)
	case ctx.Err() != nil || m.IsLocked(err):
		return exit, err
	}
	return exit, sources.Unread(slices.DeleteFunc(changed, func(s packages.Source) bool { return m.hasLists(ctx, s.Path) }), err)
}

// hasLists reports whether the index has lists of every repository that a file names.
func (m Manager) hasLists(ctx context.Context, path string) bool {
	text, err := m.Query(ctx, "apt-get", "update", "--print-uris", "-o", "Dir::Etc::SourceList="+path, "-o", "Dir::Etc::SourceParts=/dev/null")
	lists := listFiles()
	for line := range strings.Lines(text) {
		words := strings.Fields(line) // the URL, the name of its list, the size
		if len(words) < 2 {
			continue
		}
		prefix, ok := strings.CutSuffix(words[1], "InRelease")
		if ok && !slices.ContainsFunc(lists, func(name string) bool { return strings.HasPrefix(filepath.Base(name), prefix) }) {
			return false
		}
	}
	return err == nil
}

// listFiles returns the lists of packages that apt has downloaded.
func listFiles() []string {
	names, _ := filepath.Glob(listsDir + "/*_Packages*") // the pattern is well-formed
	releases, _ := filepath.Glob(listsDir + "/*Release")
	return append(names, releases...)
}

// ChangedSources returns the files below /etc/apt whose repositories the index may lack.
func (Manager) ChangedSources() []packages.Source {
	return record.Changed(sources.ChangeTime(listsDir))
}

// IndexTime returns when the package index was last read successfully, the zero time
// without an index.
func (Manager) IndexTime() time.Time {
	info, err := os.Stat(listsDir)
	if err != nil || len(listFiles()) == 0 {
		return time.Time{}
	}
	newest := info.ModTime()
	if partial, err := os.Stat(listsDir + "/partial"); err == nil && partial.ModTime().After(newest) {
		newest = partial.ModTime() // apt-get update touches it also when nothing is new
	}
	switch last, _ := record.Time(); {
	case last.IsZero() || last.After(newest):
		return newest
	case last.Unix() <= 1: // no update has succeeded yet
		return time.Time{}
	default:
		return last
	}
}

// IndexStamp returns a text that changes whenever Offers may answer otherwise: with
// the lists, and with the files that say which sources and versions count.
func (m Manager) IndexStamp() string {
	return m.Files(listsDir, listsDir+"/partial", "/etc/apt/*", "/etc/apt/*.d/*")
}
