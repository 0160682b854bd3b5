package dpkg

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	accountCommand = model.Pattern(`\b(adduser|addgroup|useradd|groupadd|usermod|gpasswd)\b.*`)
	assignment     = model.Pattern(`(?i)\w*(user|group|name|own|grp)\w*(=|:[-=])["']?(?:\$\{\w+:-)?([a-z_][\w-]*)`)
	accountComment = model.Pattern(`(?m)^\s*#.*|(--gecos|--comment|-c)[ =]+("[^"]*"|'[^']*')`)
)

// Accounts has one set of user and group names for each install script or rule that creates accounts.
type Accounts [][]string

// Has reports whether one set has all of the names.
func (a Accounts) Has(names ...string) bool {
	return slices.ContainsFunc(a, func(set []string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(set, name) })
	})
}

// ReadAccounts returns the account names found in base-passwd, sysusers.d and the packages' install scripts.
func (db *Database) ReadAccounts() (all Accounts) {
	for line := range strings.Lines(db.read("/usr/share/base-passwd/passwd.master") + db.read("/usr/share/base-passwd/group.master")) {
		all = append(all, strings.Split(line, ":")[:1])
	}
	rules, _ := filepath.Glob("/usr/lib/sysusers.d/*.conf")
	for _, file := range rules {
		for line := range strings.Lines(db.read(file)) {
			words := strings.Fields(line)
			if len(words) > 1 && words[0][0] != '#' {
				all = append(all, words[1:min(3, len(words))])
			}
		}
	}
	for _, p := range db.Packages {
		all = append(all, p.accounts())
		if !p.IsInstalled { // removal deletes the scripts but keeps the account, so guess its name
			all = append(all, []string{p.Name, p.Source})
		}
	}
	return all
}

// MayMakeAccount reports whether the package's install scripts may create the named user or group, directly or through
// systemd-sysusers.
func (p *Package) MayMakeAccount(name string) bool {
	return slices.Contains(p.accounts(), name) || strings.Contains(p.scripts(), "systemd-sysusers")
}

// listAccountWords returns the words in an install script that may be names of accounts it creates.
func listAccountWords(name, script string) []string {
	if !slices.ContainsFunc([]string{"adduser", "addgroup", "useradd", "groupadd"}, func(word string) bool { return strings.Contains(script, word) }) {
		return nil
	}
	script = accountComment().ReplaceAllString(strings.ReplaceAll(script, "\\\n", " "), "")
	commands := strings.Join(accountCommand().FindAllString(script, -1), " ")
	words := strings.FieldsFunc(commands, func(r rune) bool { return strings.ContainsRune(" \t\"';,", r) })
	for _, match := range assignment().FindAllStringSubmatch(script, -1) {
		words = append(words, match[3])
	}
	return append(words, name)
}
