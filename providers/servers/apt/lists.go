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

// suite is one suite of a repository in an apt source.
type suite struct {
	url    string   // directory of the Release file
	prefix string   // file name prefix of the downloaded lists
	wanted []string // package lists to fetch, as COMPONENT/binary-ARCHITECTURE
}

// listSuites returns the suites in an apt source file.
func (m Manager) listSuites(ctx context.Context, path string) (all []suite, err error) {
	text, err := m.Query(ctx, "apt-get", "update", "--print-uris", "-o", "Dir::Etc::SourceList="+path, "-o", "Dir::Etc::SourceParts=/dev/null")
	for line := range strings.Lines(text) {
		words := strings.Fields(line) // URL, list file name, size
		if len(words) < 2 {
			continue
		}
		address, _ := url.PathUnescape(strings.Trim(words[0], "'")) // apt escaped it, so this cannot fail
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

// hasLists reports whether apt has downloaded lists for every repository in a source file.
func (m Manager) hasLists(ctx context.Context, path string) bool {
	suites, err := m.listSuites(ctx, path)
	lists := listFiles()
	return err == nil && !slices.ContainsFunc(suites, func(s suite) bool {
		return !slices.ContainsFunc(lists, func(name string) bool { return strings.HasPrefix(filepath.Base(name), s.prefix) })
	})
}

// isDeclared reports whether a source file was written by a repository resource.
func isDeclared(path string) bool {
	text, _ := os.ReadFile(path) // a missing file counts as not declared
	return strings.HasPrefix(string(text), "# Written by settle.")
}

// findSkipped returns the settle-written source files that name a component that the repository does not provide for this
// host, and the first such error. apt skips such a component and succeeds. Other source files are not checked, because a
// skipped component is often harmless there.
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

// ListSkipped returns the skipped components reported in the output of apt-get update.
func ListSkipped(output string) (all []string) {
	for _, m := range skippedComponent().FindAllStringSubmatch(output, -1) {
		all = append(all, fmt.Sprintf("%s has no component %s", m[1], m[2]))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkComponents returns an error if the Release file has no package list for a wanted component in any wanted
// architecture.
func (s suite) checkComponents() error {
	if len(s.wanted) == 0 { // a flat repository has no components, and if trusted needs no Release file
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
