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

// AskedLinks returns the symlinks that systemctl enable would create for a unit and its Also= units, relative to
// /etc/systemd/system. systemctl cannot list them without creating them.
func AskedLinks(unit string) []string {
	var links []string
	for todo, next := []string{unit}, 0; next < len(todo); next++ {
		var texts []string
		for _, path := range append([]string{findFragment(todo[next])}, findDropIns(todo[next])...) {
			text, _ := os.ReadFile(path) // an unreadable file requests no symlinks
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

// HasLink reports whether a symlink returned by AskedLinks exists.
func HasLink(link string) bool {
	_, err := os.Readlink(filepath.Join(directories[0], link))
	return err == nil
}

// removeLink removes a symlink returned by AskedLinks, and returns the message that systemctl would print.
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

// findDropIns returns the drop-ins of a unit and its template, in the order in which systemd applies them.
func findDropIns(unit string) []string { return unitFiles{}.findDropIns(unit) }

func (f unitFiles) findDropIns(unit string) []string {
	byName := map[string]string{}
	for _, name := range []string{unit, units.Template(unit)} {
		if name == "" {
			continue
		}
		for _, dir := range directories[:4] { // skip /lib, which is /usr/lib or a symlink to it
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

// isDropIn reports whether systemd reads a file with this name from a drop-in directory.
func isDropIn(name string) bool {
	return strings.HasSuffix(name, ".conf") && !strings.HasPrefix(name, ".")
}

// parseInstall returns the symlinks and the Also= units that the [Install] sections in texts specify. It omits names with
// host-specific specifiers, such as %H.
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

// newSpecifiers returns a replacer for the specifiers derived from a unit's name, such as %i.
func newSpecifiers(unit string) *strings.Replacer {
	name := strings.TrimSuffix(unit, units.Suffix(unit))
	prefix, instance, _ := strings.Cut(name, "@")
	return strings.NewReplacer("%n", unit, "%N", name, "%p", prefix, "%i", instance, "%j", prefix[strings.LastIndex(prefix, "-")+1:])
}

// readSection adds the settings in one section of a unit file to values. An empty value resets its key.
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
