package apt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// queryFormat makes dpkg-query print one line for each package of the database.
const queryFormat = `${Package}\t${Architecture}\t${Version}\t${db:Status-Want} ${db:Status-Eflag} ${db:Status-Status}\n`

// details names dpkg's states of packages that are not fully installed.
var details = map[string]string{
	"half-installed":   "half-installed",
	"half-configured":  "not configured: its maintainer script failed or was interrupted",
	"unpacked":         "unpacked, not configured",
	"triggers-awaited": "waits for the trigger of another package",
	"triggers-pending": "its trigger has not run",
}

// ParseTable reads the output of dpkg-query in queryFormat.
func ParseTable(output string) packages.Table {
	table := packages.Table{}
	for line := range strings.Lines(output) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(fields) != 4 {
			continue
		}
		status := strings.Fields(fields[3])
		if len(status) != 3 {
			continue
		}
		p := packages.Package{Name: fields[0], Arch: fields[1], Version: fields[2], Held: status[0] == "hold"}
		switch {
		case status[1] != "ok":
			p.State, p.Detail, p.Gone = packages.Broken, "has to be installed again ("+status[1]+")", true
		case status[2] == "installed":
			p.State = packages.Installed
		case status[2] == "config-files":
			p.State = packages.ConfigFiles
		case status[2] == "not-installed" && p.Held: // the hold keeps it out
			p.State = packages.Missing
		case status[2] == "not-installed":
			continue
		default:
			p.State, p.Detail, p.Gone = packages.Broken, details[status[2]], status[2] == "half-installed"
		}
		table[p.Name] = append(table[p.Name], p)
	}
	return table
}

// ParsePolicy reads the output of apt-cache policy. apt-cache also answers for
// names that fit as a pattern, so only the names that were asked for are kept.
func ParsePolicy(output string, names []string) map[string]packages.Offer {
	wanted := map[string]bool{}
	for _, name := range names {
		wanted[name] = true
	}
	offers := map[string]packages.Offer{}
	name, isInstalled := "", false
	for line := range strings.Lines(output) {
		line = strings.TrimRight(line, "\n")
		trimmed := strings.TrimSpace(line)
		switch {
		case line != "" && line[0] != ' ':
			name = strings.TrimSuffix(line, ":")
		case !wanted[name]:
		case strings.HasPrefix(trimmed, "Installed: "):
			isInstalled = trimmed != "Installed: (none)"
		case strings.HasPrefix(trimmed, "Candidate: "):
			offer := offers[name]
			if offer.Candidate = strings.TrimPrefix(trimmed, "Candidate: "); offer.Candidate == "(none)" {
				offer.Candidate = ""
			}
			offers[name] = offer
		case versionLine().MatchString(line):
			offer, m := offers[name], versionLine().FindStringSubmatch(line)
			offer.Versions = append(offer.Versions, m[2])
			if m[3] == "-" {
				offer.Barred = append(offer.Barred, m[2])
			}
			// Phasing concerns upgrades only. Whether it defers this one, Offers asks apt-get.
			offer.Deferred = offer.Deferred || m[4] != "" && m[2] == offer.Candidate && m[1] != "*** " && isInstalled
			offers[name] = offer
		}
	}
	return offers
}

// versionLine matches a version in apt-cache's version table: five characters of
// indentation or of the mark of the installed version, the version, its priority, its phasing.
var versionLine = model.Pattern(`^ (    |\*\*\* )(\S+) (-?)\d+( \(phased \d+%\))?$`)

// outdated matches the failed download of a package that the repository has replaced.
var outdated = model.Pattern(`(?m)^E: Failed to fetch \S+\s+(?:404|410|403|Hash Sum mismatch|File has unexpected size|File not found|Failed to stat)`)

// ParseProviders reads the output of apt-cache showpkg: for each package the names of
// those that provide it.
func ParseProviders(output string) map[string][]string {
	providers := map[string][]string{}
	name, inList := "", false
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		switch provider, _, _ := strings.Cut(line, " "); {
		case strings.HasPrefix(line, "Package: "):
			name, inList = strings.TrimPrefix(line, "Package: "), false
		case line == "Reverse Provides:":
			inList = true
		case inList && provider != "" && !slices.Contains(providers[name], provider):
			providers[name] = append(providers[name], provider)
		}
	}
	return providers
}

// simulated matches the lines of apt-get -s that say what it would do.
var simulated = model.Pattern(`^(Inst|Remv|Purg) (\S+)(?: \[([^]]*)\])?(?: \(([^ )]+)[^)]*\))?`)

// ParseSimulation reads the output of apt-get -s.
func ParseSimulation(output string) []packages.Change {
	var changes []packages.Change
	for line := range strings.Lines(output) {
		m := simulated().FindStringSubmatch(line)
		if m == nil {
			continue
		}
		c := packages.Change{Name: m[2], Old: m[3], New: m[4]}
		if m[1] != "Inst" {
			c.New = ""
			if c.Old == "" { // of a package that was removed before only its configuration files go
				c.Old = "configuration files"
			}
		}
		changes = append(changes, c)
	}
	return changes
}

// failedScript matches dpkg's message about a maintainer script that failed, fault the line
// that says why dpkg gave up, and relation one that says which packages exclude each other.
var (
	failedScript = model.Pattern(`(?:installed|new|old) (\S+) package (\S+) script subprocess returned error exit status (\d+)`)
	fault        = model.Pattern(`(?m)^dpkg: (?:error processing .*|unrecoverable fatal error, aborting):\n (.+)$`)
	relation     = model.Pattern(`(?m)^ *(\S+) : (Depends|PreDepends|Conflicts|Breaks): (\S+)(.*)$`)
	ownError     = model.Pattern(`(?m)^(?:E|dpkg: error): (.+)$`)
	verbs        = map[string]string{"Depends": "depends on", "PreDepends": "depends on", "Conflicts": "conflicts with", "Breaks": "breaks"}
)

// refused matches apt-get's warnings about packages that it does not remove or install.
var (
	refused = model.Pattern(`(?m)^WARNING: The following (.+)[.!]\n(?:\S.*\n)?  (\S+)`)
	reasons = map[string]string{
		"essential packages will be removed": "is essential: it is never removed",
		"packages cannot be authenticated":   "comes from a source that is not signed: apt refuses it",
	}
)

// FirstError returns the line of apt-get's output that says why it failed.
func FirstError(output string) string {
	if m := refused().FindStringSubmatch(output); m != nil && reasons[m[1]] != "" {
		return m[2] + " " + reasons[m[1]]
	}
	if m := failedScript().FindStringSubmatch(output); m != nil {
		return "the " + m[2] + " script of " + m[1] + " failed: exit " + m[3]
	}
	if m := fault().FindStringSubmatch(output); m != nil {
		return m[1]
	}
	if m := relation().FindStringSubmatch(output); m != nil { // the first one says more than the E: line
		return fmt.Sprintf("%s %s %s%s", m[1], verbs[m[2]], m[3], m[4])
	}
	for _, m := range ownError().FindAllStringSubmatch(output, -1) {
		if !strings.Contains(m[1], "Sub-process") {
			return strings.TrimSuffix(m[1], ".")
		}
	}
	lines := strings.Split(strings.TrimSpace(output), "\n")
	if last := strings.TrimPrefix(strings.TrimSpace(lines[len(lines)-1]), "E: "); last != "" {
		return last
	}
	return "apt-get gave no reason"
}
