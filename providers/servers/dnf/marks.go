package dnf

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const (
	versionlock = "/etc/dnf/plugins/versionlock.list"
	// dnf5 stores its version locks in a separate TOML file.
	versionlock5 = "/etc/dnf/versionlock.toml"
)

// locks are the entries of versionlock.
type locks struct {
	held     []string // packages held at one version
	builtIn  []string // packages with any entry in dnf5's built-in versionlock
	excluded []string // versions that are never installed, as dnf package specs
}

func readLocks() locks {
	list, _ := os.ReadFile(versionlock) // no file: no locks
	toml, _ := os.ReadFile(versionlock5)
	l := parseLocks5(string(toml))
	l.held = append(l.held, parseVersionlock(string(list))...)
	for line := range strings.Lines(string(list)) {
		if spec, ok := strings.CutPrefix(strings.TrimSpace(line), "!"); ok {
			l.excluded = append(l.excluded, spec)
		}
	}
	return l
}

// parseLocks5 parses dnf5's versionlock file. dnf5 allows a version that matches any entry for the package, so a package
// counts as held only if all its entries specify an exact version.
func parseLocks5(text string) locks {
	var l locks
	var loose []string
	for _, entry := range strings.Split(text, "[[packages]]")[1:] {
		name := tomlValue(entry, "name")
		l.builtIn = append(l.builtIn, name)
		isHold := false
		for _, condition := range strings.Split(entry, "[[packages.conditions]]")[1:] {
			isVersion, comparator := tomlValue(condition, "key") == "evr", tomlValue(condition, "comparator")
			isHold = isHold || isVersion && comparator == "="
			if isVersion && comparator == "!=" {
				l.excluded = append(l.excluded, spec(name, tomlValue(condition, "value")))
			}
		}
		if !isHold {
			loose = append(loose, name)
		}
	}
	l.held = slices.DeleteFunc(slices.Clone(l.builtIn), func(name string) bool { return slices.Contains(loose, name) })
	return l
}

// tomlValue returns the string value from the first line that sets key.
func tomlValue(text, key string) string {
	for line := range strings.Lines(text) {
		if name, value, _ := strings.Cut(line, "="); strings.TrimSpace(name) == key {
			return strings.Trim(strings.TrimSpace(value), `"'`)
		}
	}
	return ""
}

// among returns the names that appear in any of the lists, without their architecture suffix.
func among(names []string, lists ...[]string) []string {
	var found []string
	for _, name := range names {
		base, _ := SplitName(name)
		if slices.ContainsFunc(lists, func(list []string) bool { return slices.Contains(list, base) }) {
			found = append(found, base)
		}
	}
	return found
}

// Hold locks packages at their installed version with versionlock, or unlocks them if hold is false.
func (m Manager) Hold(ctx context.Context, hold bool, names []string, stage model.Stage) (model.Exit, error) {
	l := readLocks()
	if old := among(names, l.held, l.builtIn); len(old) > 0 { // an existing lock may be for an older version
		exit, err := m.change(ctx, stage, append([]string{"dnf", "-q", "-C", "versionlock", "delete"}, old...)...)
		if err != nil || !hold {
			return exit, err
		}
	}
	if !hold {
		return model.Exit{}, nil
	}
	exit, err := m.change(ctx, stage, append([]string{"dnf", "-q", "-C", "versionlock", "add"}, names...)...)
	if err != nil && strings.Contains(exit.Output, "No such command") {
		return exit, errors.New("dnf has no versionlock here: install python3-dnf-plugin-versionlock (Debian: dnf-plugins-core)")
	}
	return exit, err
}

// MarksStamp returns a cache key that changes whenever the result of Automatic may change.
func (m Manager) MarksStamp() string {
	return m.Files("/var/lib/dnf/history.sqlite", "/var/lib/dnf/history.sqlite-wal", "/usr/lib/sysimage/libdnf5/packages.toml")
}

// Automatic returns the packages that were installed as dependencies, which autoremove removes once unused.
func (m Manager) Automatic(ctx context.Context) (packages.Table, error) {
	text, err := m.query(ctx, "dnf", "-q", "-C", "--setopt=exit_on_lock=True", "--disablerepo=*",
		"repoquery", "--installed", "--qf", "%{name}\t%{arch}\t%{reason}\\n")
	table := packages.Table{}
	for line := range strings.Lines(text) {
		fields := strings.Split(line, "\t") // the reason is "dependency" or "weak-dependency"; dnf5 capitalizes it
		if len(fields) == 3 && strings.Contains(strings.ToLower(fields[2]), "dependency") {
			table[fields[0]] = append(table[fields[0]], packages.Package{Name: fields[0], Arch: fields[1]})
		}
	}
	return table, err
}

// MarkManual marks packages as manually installed.
func (m Manager) MarkManual(ctx context.Context, names []string, stage model.Stage) (model.Exit, error) {
	return m.mark(ctx, "install", "user", names, stage)
}

// MarkAutomatic marks packages as installed as dependencies.
func (m Manager) MarkAutomatic(ctx context.Context, names []string, stage model.Stage) (model.Exit, error) {
	return m.mark(ctx, "remove", "dependency", names, stage)
}

// mark runs dnf mark with the subcommand word, or word5 under dnf5.
func (m Manager) mark(ctx context.Context, word, word5 string, names []string, stage model.Stage) (model.Exit, error) {
	version, err := m.Query(ctx, "dnf", "--version")
	if err != nil {
		return model.Exit{}, err
	}
	if strings.HasPrefix(version, "dnf5") {
		word = word5
	}
	return m.change(ctx, stage, append([]string{"dnf", "-q", "-y", "-C", "--setopt=exit_on_lock=True", "--disablerepo=*", "mark", word}, names...)...)
}
