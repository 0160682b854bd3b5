package exec

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// checkDirectories returns an error if no input matches a file, and the directory of a pattern is missing. After such a typo, the
// command would run once and then stay up to date. f is nil for a command without `inputs`.
func (f *fileCheck) checkDirectories(d *model.Decision) error {
	if f == nil || len(f.now.files.Unmatched) == 0 {
		return nil
	}
	// A dependency may create the directory, or a guard may test for it.
	if f.ask.Planned.Early || mayBeSkippedByGuard(d) {
		return nil
	}
	if len(f.now.files.ListPaths()) > 0 {
		return nil
	}
	for _, pattern := range f.now.files.Unmatched {
		if !inputfiles.IsPattern(pattern) {
			continue
		}
		base := inputfiles.Base(pattern)
		if _, err := os.Stat(joinDir(f.dir, base)); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("no input matches a file, and the directory %s of %s is missing; %s", base, pattern, adviseOnDirectory(f.dir, base, pattern))
		}
	}
	return nil
}

// mayBeSkippedByGuard reports whether a guard has skipped the command, or a plan has left the guards unread.
func mayBeSkippedByGuard(d *model.Decision) bool {
	return len(d.Unread) > 0 || slices.ContainsFunc(d.Causes, func(c model.Cause) bool { return c.Kind == model.CauseGuard })
}

// adviseOnDirectory returns the pattern with a directory of a similar name in place of base, or else general advice.
func adviseOnDirectory(dir, base, pattern string) string {
	entries, _ := os.ReadDir(filepath.Dir(joinDir(dir, base))) // without the parent, there is no candidate
	var names []string
	for _, entry := range entries {
		if entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	meant := spelling.Suggest(filepath.Base(base), names)
	if rest, ok := strings.CutPrefix(pattern, base); ok && meant != "" {
		return fmt.Sprintf("did you mean %q?", filepath.Join(filepath.Dir(base), meant)+rest)
	}
	return "correct the pattern, or create the directory"
}
