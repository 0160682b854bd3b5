package dnf

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// groupVersion is the placeholder version of a group, which is treated as a package named @ID.
const groupVersion = "group"

// listGroups4 is a Python script that prints the installed groups under dnf 4. "dnf group list" omits groups that are
// missing from the index, as after "dnf clean all".
const listGroups4 = `import dnf
for item in dnf.Base().history.group.search_by_pattern("%"):
    print("(%s)" % item.getCompsGroupItem().getGroupId())`

// groupLine matches "Name (ID) [LANGUAGE]" of dnf 4, and "ID Name yes" of dnf5.
var groupLine = model.Pattern(`(?m)\((\S+)\)(?: \[\S+\])?$|^(\S+) .* (?:yes|no)$`)

func parseGroups(output string) (names []string) {
	for _, m := range groupLine().FindAllStringSubmatch(output, -1) {
		names = append(names, "@"+m[1]+m[2])
	}
	return names
}

// findPython returns the argv of the Python interpreter that runs dnf 4, or nil for dnf5, which is compiled.
func findPython() ([]string, error) {
	const path = "/usr/bin/dnf"
	if target, _ := filepath.EvalSymlinks(path); filepath.Base(target) == "dnf5" {
		return nil, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the groups of dnf: %w", err)
	}
	line, _, _ := strings.Cut(string(text), "\n")
	return strings.Fields(strings.TrimPrefix(line, "#!")), nil
}

// Groups returns the installed groups.
func (m Manager) Groups(ctx context.Context) (packages.Table, error) {
	python, err := findPython()
	if err != nil {
		return nil, err
	}
	argv := []string{"dnf", "-q", "-C", "--disablerepo=*", "group", "list", "--hidden", "--installed"}
	if python != nil {
		argv = slices.Concat(python, []string{"-I", "-c", listGroups4})
	}
	text, err := m.query(ctx, argv...)
	table := packages.Table{}
	for _, name := range parseGroups(text) {
		table[name] = []packages.Package{{Name: name, Version: groupVersion, State: packages.Installed}}
	}
	return table, err
}

// addGroups adds an offer for each name that is a group in the index.
func (m Manager) addGroups(ctx context.Context, offers map[string]packages.Offer, names []string) error {
	if !slices.ContainsFunc(names, packages.IsGroup) {
		return nil
	}
	python, err := findPython()
	if err != nil {
		return err
	}
	argv := m.browse("group", "list", "--hidden")
	if python != nil {
		argv = append(argv, "ids") // the flag --ids cannot be combined with --hidden
	}
	text, err := m.query(ctx, argv...)
	if err != nil && !strings.Contains(err.Error(), "No group data") {
		return err
	}
	for _, name := range parseGroups(text) {
		if slices.Contains(names, name) {
			offers[name] = packages.Offer{Candidate: groupVersion, Versions: []string{groupVersion}}
		}
	}
	return nil
}

// listGroupChanges returns a change for each group in a request. dnf's transaction table shows only group titles, not ids.
func listGroupChanges(r packages.Request) (changes []packages.Change) {
	for _, t := range r.Install {
		changes = append(changes, packages.Change{Name: t.Name, New: groupVersion})
	}
	for _, name := range r.Remove {
		changes = append(changes, packages.Change{Name: name, Old: groupVersion})
	}
	return slices.DeleteFunc(changes, func(c packages.Change) bool { return !packages.IsGroup(c.Name) })
}
