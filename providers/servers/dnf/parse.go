package dnf

import (
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/model/packages/rpm"
)

const (
	// queryFormat makes rpm print one line for each installed package. The epoch is
	// left out where a package has none.
	queryFormat = `%{NAME}\t%{ARCH}\t%|EPOCH?{%{EPOCH}:}|%{VERSION}-%{RELEASE}\n`
)

// architectures are those that may stand behind a name: glibc.i686. A name may
// hold dots itself (python3.11).
var architectures = []string{
	"noarch", "x86_64", "i386", "i486", "i586", "i686", "aarch64", "armv7hl", "ppc64le", "s390x", "riscv64", "x86_64_v2", "loongarch64",
}

// SplitName splits a name as dnf takes it into the package and its architecture,
// "" when none is written.
func SplitName(name string) (base, arch string) {
	if at := strings.LastIndexByte(name, '.'); at > 0 && slices.Contains(architectures, name[at+1:]) {
		return name[:at], name[at+1:]
	}
	return name, ""
}

// JoinName is the reverse of SplitName.
func JoinName(base, arch string) string {
	if !slices.Contains(architectures, arch) {
		return base
	}
	return base + "." + arch
}

// ParseTable reads the output of rpm in queryFormat.
func ParseTable(output string) packages.Table {
	table := packages.Table{}
	for line := range strings.Lines(output) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(fields) != 3 || fields[0] == "gpg-pubkey" { // rpm keeps keys as if they were packages
			continue
		}
		p := packages.Package{Name: fields[0], Arch: fields[1], Version: withoutZero(fields[2]), State: packages.Installed}
		table[p.Name] = append(table[p.Name], p)
	}
	return table
}

// withoutZero drops an epoch of 0, which is the same as none.
func withoutZero(version string) string { return strings.TrimPrefix(version, "0:") }

// markHeld marks the packages of a table that have a lock. A lock outlives its package: then
// it gets an entry of its own, because dnf would not install another version.
func markHeld(table packages.Table, names []string) {
	for _, name := range names {
		if len(table[name]) == 0 {
			table[name] = []packages.Package{{Name: name, Arch: "noarch", State: packages.Missing}}
		}
		for i := range table[name] {
			table[name][i].Held = true
		}
	}
}

// markInterrupted marks the packages that an interrupted dnf was changing.
func markInterrupted(table packages.Table, names []string) {
	for _, name := range names {
		for i := range table[name] {
			table[name][i].State, table[name][i].Detail = packages.Broken, "dnf was interrupted while it changed the package"
		}
	}
}

// newestBroken returns of each half-changed package the newest version.
func newestBroken(table packages.Table) []packages.Package {
	newest := map[string]packages.Package{}
	for _, entries := range table {
		for _, p := range entries {
			key := p.Name + "." + p.Arch
			if old, ok := newest[key]; p.State == packages.Broken && (!ok || rpm.Compare(p.Version, old.Version) > 0) {
				newest[key] = p
			}
		}
	}
	all := make([]packages.Package, 0, len(newest))
	for _, p := range newest {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b packages.Package) int { return strings.Compare(a.Name+a.Arch, b.Name+b.Arch) })
	return all
}

// ParseHistory reads "dnf history info last", and returns the names of the packages
// that the transaction was changing when it was interrupted.
func ParseHistory(output string) []string {
	_, altered, found := strings.Cut(strings.Replace(output, "Packages altered:", "Packages Altered:", 1), "Packages Altered:\n")
	if !found || !failedTransaction().MatchString(output) {
		return nil
	}
	var names []string
	for line := range strings.Lines(altered) {
		if m := alteredPackage().FindStringSubmatch(line); m != nil && !slices.Contains(names, m[1]) {
			names = append(names, m[1])
		}
	}
	return names
}

var (
	failedTransaction = model.Pattern(`(?m)^(Return-Code\s*: (Failure|Aborted)|Status\s*: Started)`)
	// alteredPackage matches "** Upgrade slow-1.1-1.noarch @test".
	alteredPackage = model.Pattern(`^\s+(?:\*\* )?[A-Z][A-Za-z-]+\s+(\S+)-[^-\s]+-[^-\s]+\.\w+\s`)
)

// parseVersionlock reads the list of the versionlock plugin: NAME-EPOCH:VERSION-RELEASE.ARCH
// in each line. A line with an exclamation mark excludes a version and holds nothing.
func parseVersionlock(text string) []string {
	var names []string
	for line := range strings.Lines(text) {
		if m := lockEntry().FindStringSubmatch(strings.TrimSpace(line)); m != nil {
			names = append(names, m[1])
		}
	}
	return names
}

var lockEntry = model.Pattern(`^([^#!\s]\S*)-(?:\d+:)?[^-\s]+-[^-\s]+$`)

// ParseTransaction reads the table of packages that dnf prints before a
// transaction. The versions that are replaced come from the package database.
func ParseTransaction(output string, installed packages.Table) []packages.Change {
	var changes []packages.Change
	section, row := "", []string(nil)
	for line := range strings.Lines(output) {
		line = strings.TrimRight(line, "\n ")
		switch fields := strings.Fields(line); {
		case strings.HasPrefix(line, "Transaction Summary"):
			return changes
		case len(fields) == 0 || strings.HasPrefix(line, "="):
		case line[0] != ' ':
			section, row = strings.TrimSuffix(line, ":"), nil
		case strings.Contains(strings.ToLower(section), "groups"): // their titles
		case fields[0] == "replacing":
			changes = appendReplaced(changes, fields[1:])
		default:
			// dnf before 4.5 breaks a line behind a name that is too long
			if row = append(row, fields...); len(row) < 3 {
				continue
			}
			changes, row = appendRow(changes, section, row, installed), nil
		}
	}
	return changes
}

// appendRow adds the change of one row: name, architecture, version.
func appendRow(changes []packages.Change, section string, row []string, installed packages.Table) []packages.Change {
	c := packages.Change{Name: row[0]}
	// Like apt-get, name the architecture where it is not that of the machine.
	if own := installed["rpm"]; len(own) > 0 && row[1] != own[0].Arch && row[1] != "noarch" {
		c.Name += "." + row[1]
	}
	version := withoutZero(row[2])
	switch word, _, _ := strings.Cut(section, " "); word {
	case "Installing":
		c.New = version
	case "Upgrading", "Downgrading", "Reinstalling":
		c.New = version
		for _, p := range installed[row[0]] {
			if p.Arch == row[1] || c.Old == "" { // a package may change its architecture to noarch
				c.Old = p.Version
			}
		}
	case "Removing":
		c.Old = version
	default: // headings, and packages that are skipped
		return changes
	}
	return append(changes, c)
}

// appendReplaced adds the removal of a package that another one obsoletes. dnf
// lists the old version of an upgraded package in the same way: that is no removal.
func appendReplaced(changes []packages.Change, fields []string) []packages.Change {
	if len(fields) < 2 {
		return changes
	}
	name, _ := SplitName(fields[0])
	if last := len(changes) - 1; last >= 0 && (changes[last].Name == name || changes[last].Name == fields[0]) {
		return changes
	}
	version := fields[1]
	if len(fields) > 2 { // dnf5 has a column for the architecture
		version = fields[2]
	}
	return append(changes, packages.Change{Name: name, Old: withoutZero(version)})
}

var (
	failedScriptlet = model.Pattern(`%(\w+)\((\S+)-[^-\s]+-[^-\s]+\.\w+\) scriptlet failed, (?:exit status (\d+)|signal (\d+))`)
	keptFile        = model.Pattern(`(\S+) created as (\S+\.rpmnew)`)
	missingNeed     = model.Pattern(`nothing provides (.+) needed by (\S+)`)
	problem         = model.Pattern(`(?m)^\s+- ((?:installed )?package .+)$`)
	// refusingScript matches a failed script in Lua, which has no exit status, for dnf 4 and dnf5.
	refusingScript = model.Pattern(`(?m)^Error in (PRE\w+) scriptlet in rpm package (\S+)|^>>> Error in %(pre\w*) scriptlet: (\S+)-[^-\s]+-[^-\s]+$`)
	// badSignature matches what dnf 4 says before "GPG check FAILED".
	badSignature = model.Pattern(`(?m)^Package (\S+) is not signed|^Public key for (\S+) is not installed`)
	// causes match the lines that say more than the last one, the most telling first.
	causes = []func() *regexp.Regexp{
		model.Pattern(`(?m)^ ?Problem(?: \d+)?: (.+)$`),
		model.Pattern(`(?m)^(Malformed lock file .+)$`),
		model.Pattern(`(?m)^(?:No match for argument: .+|Argument '.+' matches only .+)$`),
		model.Pattern(`(?m)^(?:\s+- )?(file .+ conflicts with file .+)$`),
		model.Pattern(`(?m)^ Librepo error: (.+)$`),
	}
	// unknownRepository matches the refusal of --enablerepo by dnf 4 and dnf5.
	unknownRepository = model.Pattern(`(?:Unknown repo: '|No matching repositories for )([^'\s]*[^'\s.])`)
	// outdated matches the failed download of a package that the repository has replaced.
	outdated = model.Pattern(`Status code: (?:404|410|403) for \S+\.rpm|Could not open file \S+\.rpm|Couldn't open file \S+\.rpm|Error opening \S+\.rpm|checksum doesn't match`)
)

// Warnings returns the warnings about a transaction that succeeded: it names files
// that were kept, and scripts whose failure rpm ignores.
func Warnings(output string) []string {
	var warnings []string
	for _, m := range keptFile().FindAllStringSubmatch(output, -1) {
		warnings = append(warnings, "kept "+m[1]+"; the package's is "+m[2])
	}
	for _, m := range failedScriptlet().FindAllStringSubmatch(output, -1) {
		if strings.HasPrefix(m[1], "pre") { // that one keeps the package out
			continue
		}
		end := "exit " + m[3]
		if m[3] == "" {
			end = "signal " + m[4]
		}
		warnings = append(warnings, "the %"+m[1]+" script of "+m[2]+" failed ("+end+"): rpm installed the package all the same")
	}
	return warnings
}

// onlyWarns reports whether a transaction has failed only in scripts that run after a package
// is in place. dnf 4 succeeds then, and dnf5 with rpm 6 does not.
func onlyWarns(output string) bool {
	return strings.Contains(output, "Non-critical error in %") && !strings.Contains(output, ">>> Error in ") && !strings.Contains(output, ">>> Unpack error")
}

// FirstError returns the line of dnf's output that says why it failed.
func FirstError(output string) string {
	if m := missingNeed().FindStringSubmatch(output); m != nil {
		return m[2] + " needs " + m[1] + ", which no repository provides"
	}
	if m := problem().FindStringSubmatch(output); m != nil {
		return m[1]
	}
	if m := failedScriptlet().FindStringSubmatch(output); m != nil && strings.HasPrefix(m[1], "pre") {
		return "the %" + m[1] + " script of " + m[2] + " failed"
	}
	if m := refusingScript().FindStringSubmatch(output); m != nil {
		return "the %" + strings.ToLower(m[1]+m[3]) + " script of " + m[2] + m[4] + " failed"
	}
	if strings.Contains(output, "do not have any GPG public keys") {
		return "dnf has no key to check signatures with: set gpgkey of the repository, or run rpm --import"
	}
	if m := badSignature().FindStringSubmatch(output); m != nil && m[1] != "" {
		return m[1] + " is not signed, and its repository has gpgcheck"
	} else if m != nil {
		return m[2] + " is not signed with the key of its repository"
	}
	if text := findError(output); text != "" {
		return text
	}
	for _, cause := range causes {
		if m := cause().FindStringSubmatch(output); m != nil {
			return m[len(m)-1]
		}
	}
	return lastLine(output)
}

// findError returns the reason that dnf 4 gives on the line of its error, "" without one.
func findError(output string) string {
	for line := range strings.Lines(output) {
		if text, ok := strings.CutPrefix(strings.TrimSpace(line), "Error: "); ok {
			return strings.TrimSpace(text)
		}
	}
	return ""
}

// lastLine returns the last line that is neither a warning nor a hint.
func lastLine(output string) string {
	last := ""
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		isNoise := func(start string) bool { return strings.HasPrefix(line, start) }
		if line != "" && !slices.ContainsFunc([]string{"Operation aborted", "Warning: ", "(try to add", "You can try", "--"}, isNoise) {
			last = line
		}
	}
	if last == "" {
		return "dnf gave no reason"
	}
	return last
}
