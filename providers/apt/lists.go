package apt

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// suite is one suite of a repository, as a source names it.
type suite struct {
	url    string   // of the directory of its Release file
	prefix string   // of the names of its lists
	wanted []string // its lists of packages: COMPONENT/binary-ARCHITECTURE
}

// listSuites returns the suites that a file names.
func (m Manager) listSuites(ctx context.Context, path string) (all []suite, err error) {
	text, err := m.Query(ctx, "apt-get", "update", "--print-uris", "-o", "Dir::Etc::SourceList="+path, "-o", "Dir::Etc::SourceParts=/dev/null")
	for line := range strings.Lines(text) {
		words := strings.Fields(line) // the URL, the name of its list, the size
		if len(words) < 2 {
			continue
		}
		address, _ := url.PathUnescape(strings.Trim(words[0], "'")) // apt has escaped it
		if prefix, ok := strings.CutSuffix(words[1], "InRelease"); ok {
			all = append(all, suite{url: strings.TrimSuffix(address, "InRelease"), prefix: prefix})
		} else if last := len(all) - 1; last >= 0 && strings.HasSuffix(words[1], "_Packages") {
			if list, ok := strings.CutPrefix(address, all[last].url); ok && strings.Contains(list, "/binary-") {
				all[last].wanted = append(all[last].wanted, filepath.Dir(list))
			}
		}
	}
	return all, err
}

// hasLists reports whether the index has lists of every repository that a file names.
func (m Manager) hasLists(ctx context.Context, path string) bool {
	suites, err := m.listSuites(ctx, path)
	lists := listFiles()
	return err == nil && !slices.ContainsFunc(suites, func(s suite) bool {
		return !slices.ContainsFunc(lists, func(name string) bool { return strings.HasPrefix(filepath.Base(name), s.prefix) })
	})
}

// isDeclared reports whether a repository resource has written a file.
func isDeclared(path string) bool {
	text, _ := os.ReadFile(path) // a file that is gone names no repository
	return strings.HasPrefix(string(text), "# Written by settle.")
}

// findSkipped returns the files of repository resources with a component of which the repository
// has no packages for the machine, and the first such fault. apt skips that component and
// succeeds. In other files that is often harmless, and has always been accepted.
func (m Manager) findSkipped(ctx context.Context, changed []packages.Source) (lacking []packages.Source, first error) {
	for _, source := range changed {
		if !isDeclared(source.Path) {
			continue
		}
		suites, err := m.listSuites(ctx, source.Path)
		for _, s := range suites {
			err = cmp.Or(err, s.checkComponents())
		}
		if err != nil {
			lacking, first = append(lacking, source), cmp.Or(first, err)
		}
	}
	return lacking, first
}

// skippedComponent matches apt's warning about a component that a repository lacks.
var skippedComponent = model.Pattern(`(?m)^W: Skipping acquire .* as repository '(.+?)(?: (?:In)?Release)?' doesn't have the component '(.+?)'`)

// ListSkipped returns the components that an update with this output has left out.
func ListSkipped(output string) (all []string) {
	for _, m := range skippedComponent().FindAllStringSubmatch(output, -1) {
		all = append(all, fmt.Sprintf("%s has no component %s", m[1], m[2]))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkComponents returns an error for a component of which the Release file has no wanted list.
func (s suite) checkComponents() error {
	if len(s.wanted) == 0 { // a flat repository has none, and a trusted one needs no Release file
		return nil
	}
	text, err := os.ReadFile(filepath.Join(listsDir, s.prefix+"InRelease"))
	if err != nil {
		if text, err = os.ReadFile(filepath.Join(listsDir, s.prefix+"Release")); err != nil {
			return fmt.Errorf("apt has no Release file of %s", s.url)
		}
	}
	release := string(text)
	for _, list := range s.wanted {
		isOffered := func(other string) bool {
			return filepath.Dir(other) == filepath.Dir(list) && strings.Contains(release, " "+other+"/Packages")
		}
		if !slices.ContainsFunc(s.wanted, isOffered) {
			return fmt.Errorf("%s has no %s; its components: %s; its architectures: %s",
				s.url, list, findField(release, "Components"), findField(release, "Architectures"))
		}
	}
	return nil
}

// findField returns the value of a field of a Release file.
func findField(release, name string) string {
	_, rest, _ := strings.Cut("\n"+release, "\n"+name+":")
	value, _, _ := strings.Cut(rest, "\n")
	return cmp.Or(strings.TrimSpace(value), "not stated")
}
