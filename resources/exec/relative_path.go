package exec

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/shelltext"
)

// noteSkippedDirs returns a note for each program, of a guard that has run or of a command that is due, that a shell would find
// in a relative directory of PATH. settle skips such a directory, so it may start a global tool in place of the project's tool.
func (c *command) noteSkippedDirs(d *model.Decision, who account, dir string) (notes []string) {
	if c.ofOtherType || !d.Act && len(d.Guards) == 0 {
		return nil
	}
	_, path := c.environment(who, dir, "")
	if !slices.ContainsFunc(path, isRelative) {
		return nil
	}
	add := func(argv []string) {
		if len(argv) == 0 || strings.Contains(argv[0], "/") {
			return
		}
		if note := c.describeSkippedDir(argv[0], dir, path); note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	for _, g := range c.guards.Commands[:len(d.Guards)] { // guards run in order
		add(g.Argv)
	}
	if d.Act {
		add(c.argv)
	}
	return notes
}

func isRelative(path string) bool { return !filepath.IsAbs(path) }

// describeSkippedDir returns the note if the first directory of path that has the program is relative, and settle starts another
// file or none. Otherwise it returns "".
func (c *command) describeSkippedDir(program, dir string, path []string) string {
	for _, entry := range path {
		absolute := joinDir(dir, entry)
		local, err := c.w.LookPath(program, dir, []string{absolute})
		if err != nil {
			continue
		}
		started, _ := c.w.LookPath(program, dir, path)
		if !isRelative(entry) || isSameFile(local, started) {
			return ""
		}
		if c.sensitive {
			return "settle skips a relative directory of PATH, although it has the program; write the path of the program that you mean"
		}
		skipped := fmt.Sprintf("the relative directory %q of PATH", entry)
		if entry == "" {
			skipped = "the working directory (an empty entry of PATH)"
		}
		note := fmt.Sprintf("settle skips %s, although it has %s; to run that program, begin PATH with %s", skipped, program, c.spellDir(absolute))
		if started != "" {
			note += fmt.Sprintf("; to keep running %s, write that path in the command", shelltext.Quote(started))
		}
		return note
	}
	return ""
}

// spellDir returns how the manifest can write an absolute directory.
func (c *command) spellDir(dir string) string {
	below, err := filepath.Rel(c.base.Dir, dir)
	if err != nil || c.base.CCM || !disk.IsWithin(dir, c.base.Dir) {
		return dir
	}
	return filepath.Join("${self.dir}", below)
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
