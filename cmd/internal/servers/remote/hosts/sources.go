package hosts

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// ignoredEndings lists the file suffixes that are skipped by default in an inventory directory.
var ignoredEndings = []string{".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry", ".age"}

// Directory lists the files of an inventory directory.
type Directory struct {
	Files   []string       // the inventory files, in the order in which Ansible reads them
	Skipped []string       // old copies and examples of inventory files, which must not be sent to hosts either
	Notes   model.Problems // about YAML files with an unknown ending
}

// ScanDirectory finds the inventory files under dir. After an error, the result has the files found so far.
func ScanDirectory(dir string, c ansiblecfg.Config) (d Directory, err error) {
	endings := ignoredEndings
	if c.IgnoredEndings != nil {
		endings = append([]string{".age"}, c.IgnoredEndings...)
	}
	patterns := slices.Clone(c.IgnoredPatterns)
	for _, ending := range endings {
		patterns = append(patterns, regexp.QuoteMeta(ending)+"$")
	}
	ignored, err := regexp.Compile(strings.Join(patterns, "|"))
	if err != nil {
		return d, fmt.Errorf("ignore_patterns in %s: %w", c.Path, err)
	}
	files, err := listInventories(dir, ignored)
	for _, file := range slices.DeleteFunc(files, IsFactsFile) {
		d.add(file, c)
	}
	isINI := func(file string) bool { return filepath.Ext(file) == ".ini" }
	switch at := slices.IndexFunc(d.Files, isINI); {
	case err != nil:
		return d, err
	case len(d.Files) == 0 && len(d.Skipped) > 0:
		return d, fmt.Errorf("the directory has no file of hosts: %s", d.Notes[0])
	case len(d.Files) == 0:
		return d, errors.New("the directory has no file of hosts")
	case at >= 0 && c.IgnoredEndings == nil && slices.ContainsFunc(d.Files, func(file string) bool { return !isINI(file) }):
		return d, fmt.Errorf("only some versions of Ansible read %s beside the other files: name each file with --hosts", d.Files[at])
	}
	return d, nil
}

func listInventories(dir string, ignored *regexp.Regexp) (files []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		name, path := e.Name(), filepath.Join(dir, e.Name())
		if name[0] == '.' || slices.Contains([]string{"group_vars", "host_vars", "vars_plugins"}, name) || ignored.MatchString(name) {
			continue
		}
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			files = append(files, path)
			continue
		}
		below, err := listInventories(path, ignored)
		if files = append(files, below...); err != nil {
			return nil, err
		}
	}
	return files, err
}

// FactsEnding is the suffix of the facts file that `settle gather` writes next to an inventory.
const FactsEnding = ".facts.yaml"

// IsGathered reports whether text contains the header comment that `settle gather` writes.
func IsGathered(text []byte) bool { return bytes.Contains(text, []byte("settle gather writes")) }

// IsFactsFile reports whether path is a facts file written by `settle gather`.
func IsFactsFile(path string) bool {
	if !strings.HasSuffix(path, FactsEnding) {
		return false
	}
	text, _ := bounded.ReadStart(path, bounded.Text) // an error resurfaces when the file is read as an inventory
	return IsGathered(text)
}
