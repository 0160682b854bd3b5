package systemd

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// AskedLinks returns the links that systemctl enable makes for a unit and for the units of its
// Also=, by their paths in /etc/systemd/system. systemctl cannot tell that without making them.
func AskedLinks(unit string) []string {
	var links []string
	for todo, next := []string{unit}, 0; next < len(todo); next++ {
		var texts []string
		for _, path := range append([]string{findFragment(todo[next])}, findDropIns(todo[next])...) {
			text, _ := os.ReadFile(path) // a file that cannot be read asks for nothing
			texts = append(texts, string(text))
		}
		own, also := parseInstall(todo[next], texts)
		links = append(links, own...)
		for _, name := range also {
			if !slices.Contains(todo, name) {
				todo = append(todo, name)
			}
		}
	}
	slices.Sort(links)
	return slices.Compact(links)
}

// HasLink reports whether a link of AskedLinks exists.
func HasLink(link string) bool {
	_, err := os.Readlink(filepath.Join(directories[0], link))
	return err == nil
}

// removeLink removes a link of AskedLinks, and reports that in the words of systemctl.
func removeLink(link string) (string, error) {
	if !HasLink(link) {
		return "", nil
	}
	path := filepath.Join(directories[0], link)
	if err := os.Remove(path); err != nil {
		return "", err
	}
	return fmt.Sprintf("Removed %q.\n", path), nil
}

// findDropIns returns the drop-ins of a unit and of its template, in the order in which they count.
func findDropIns(unit string) []string { return unitFiles{}.findDropIns(unit) }

func (f unitFiles) findDropIns(unit string) []string {
	byName := map[string]string{}
	for _, name := range []string{unit, units.Template(unit)} {
		if name == "" {
			continue
		}
		for _, dir := range directories[:4] { // the last one is the fourth, or a link to it
			for _, path := range f.list(filepath.Join(dir, name+".d")) {
				if base := filepath.Base(path); isDropIn(base) && byName[base] == "" {
					byName[base] = path
				}
			}
		}
	}
	var paths []string
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		paths = append(paths, byName[name])
	}
	return paths
}

// isDropIn reports whether systemd reads a file of this name in a directory of drop-ins.
func isDropIn(name string) bool {
	return strings.HasSuffix(name, ".conf") && !strings.HasPrefix(name, ".")
}

// parseInstall returns the links that the [Install] sections in the files of a unit ask for, and
// the units that are enabled with it. It leaves out names with a specifier of the machine, such as %H.
func parseInstall(unit string, texts []string) (links, also []string) {
	values := map[string][]string{}
	for _, text := range texts {
		readSection(text, "Install", values)
	}
	for key, lines := range values {
		values[key] = strings.Fields(strings.ReplaceAll(strings.Join(lines, " "), `"`, ""))
	}
	if list := values["DefaultInstance"]; len(list) > 0 {
		unit = strings.Replace(unit, "@.", "@"+list[len(list)-1]+".", 1)
	}
	specifiers := newSpecifiers(unit)
	instance := specifiers.Replace("%i")
	expand := func(key string) (names []string) {
		for _, word := range values[key] {
			if word = specifiers.Replace(word); !strings.ContainsAny(word, "%/") {
				names = append(names, word)
			}
		}
		return names
	}
	for key, dir := range map[string]string{"WantedBy": ".wants/", "RequiredBy": ".requires/", "UpheldBy": ".upholds/"} {
		for _, target := range expand(key) {
			links = append(links, target+dir+unit)
		}
	}
	for _, alias := range expand("Alias") {
		if alias = strings.Replace(alias, "@.", "@"+instance+".", 1); alias != unit {
			links = append(links, alias)
		}
	}
	slices.Sort(links)
	return links, expand("Also")
}

// newSpecifiers replaces the specifiers that follow from the name of a unit.
func newSpecifiers(unit string) *strings.Replacer {
	name := strings.TrimSuffix(unit, units.Suffix(unit))
	prefix, instance, _ := strings.Cut(name, "@")
	return strings.NewReplacer("%n", unit, "%N", name, "%p", prefix, "%i", instance, "%j", prefix[strings.LastIndex(prefix, "-")+1:])
}

// readSection adds the values in a section of a file to values. An empty value resets its key.
func readSection(text, section string, values map[string][]string) {
	inside, begun := false, ""
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";") {
			continue
		}
		if start, continues := strings.CutSuffix(begun+line, `\`); continues {
			begun = start + " "
			continue
		}
		line, begun = begun+line, ""
		key, value, isSetting := strings.Cut(line, "=")
		switch key = strings.TrimSpace(key); {
		case strings.HasPrefix(line, "["):
			inside = line == "["+section+"]"
		case !inside || !isSetting:
		case value == "":
			delete(values, key)
		default:
			values[key] = append(values[key], strings.TrimSpace(value))
		}
	}
}
