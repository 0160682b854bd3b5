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

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/remote/ansiblecfg"
)

// ignoredEndings lists the file suffixes that are skipped by default in an inventory directory.
var ignoredEndings = []string{".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry", ".age"}

// ListDirectory returns the inventory files under dir, in the order in which Ansible reads them.
func ListDirectory(dir string, c ansiblecfg.Config) ([]string, error) {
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
		return nil, fmt.Errorf("ignore_patterns in %s: %w", c.Path, err)
	}
	files, err := listInventories(dir, ignored)
	files = slices.DeleteFunc(files, IsFactsFile)
	isINI := func(file string) bool { return filepath.Ext(file) == ".ini" }
	switch at := slices.IndexFunc(files, isINI); {
	case err != nil:
		return nil, err
	case len(files) == 0:
		return nil, errors.New("the directory has no file of hosts")
	case at >= 0 && c.IgnoredEndings == nil && slices.ContainsFunc(files, func(file string) bool { return !isINI(file) }):
		return nil, fmt.Errorf("only some versions of Ansible read %s beside the other files: name each file with --hosts", files[at])
	}
	return files, nil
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
