package dnf

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/model/packages/rpm"
)

// offerFormat makes dnf repoquery print one line per package version. It contains literal tabs, because dnf5 expands only
// \n. dnf 4 adds an extra newline.
const offerFormat = "%{name}\t%{epoch}:%{version}-%{release}\t%{arch}\t%{repoid}\\n"

// offered is one parsed line of offerFormat.
type offered struct{ name, version, arch, repository string }

// Offers returns the available versions of the named packages from the cached index. Unknown names are absent from the map.
// The map is nil if a repository has no cached index.
func (m Manager) Offers(ctx context.Context, names []string) (map[string]packages.Offer, error) {
	rows, err := m.repoquery(ctx, names...)
	if err != nil && strings.Contains(err.Error(), "no cache for") {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	native, err := m.Query(ctx, "rpm", "-q", "--qf", "%{ARCH}", "rpm")
	if err != nil { // rpm itself was installed by another package manager
		native, err = m.Query(ctx, "rpm", "--eval", "%{_target_cpu}")
	}
	if err != nil {
		return nil, err
	}
	offers := makeOffers(rows, names, strings.TrimSpace(native))
	if err := m.applyPriorities(ctx, offers, rows); err != nil {
		return nil, err
	}
	if err := m.addGroups(ctx, offers, names); err != nil {
		return nil, err
	}
	return offers, m.addProviders(ctx, offers, slices.DeleteFunc(slices.Clone(names), packages.IsGroup))
}

// browse returns the argv of a dnf command that reads the cached index. These commands ignore versionlock, so its
// exclusions are passed as --exclude.
func (m Manager) browse(words ...string) []string {
	argv := []string{"dnf", "-q", "-C", "--setopt=exit_on_lock=True", "--setopt=color=never"}
	for _, spec := range readLocks().excluded {
		argv = append(argv, "--exclude="+spec)
	}
	return m.enable(append(argv, words...))
}

func (m Manager) repoquery(ctx context.Context, words ...string) ([]offered, error) {
	text, err := m.query(ctx, append(m.browse("repoquery", "--available", "--qf", offerFormat), words...)...)
	return parseOffered(text), err
}

func parseOffered(output string) []offered {
	var rows []offered
	for line := range strings.Lines(output) {
		if fields := strings.Split(strings.TrimSpace(line), "\t"); len(fields) > 1 {
			fields = append(fields, "", "")
			rows = append(rows, offered{fields[0], withoutZero(fields[1]), fields[2], fields[3]})
		}
	}
	return rows
}

// makeOffers returns the offers for names. A name without an architecture matches native or noarch, or any architecture if
// native is "". dnf also lists packages that merely provide a name, so only the requested names are kept.
func makeOffers(rows []offered, names []string, native string) map[string]packages.Offer {
	byName := map[string][]offered{}
	for _, row := range rows {
		byName[row.name] = append(byName[row.name], row)
	}
	offers := map[string]packages.Offer{}
	for _, name := range names {
		base, arch := SplitName(name)
		if len(byName[base]) > 0 {
			offers[name] = makeOffer(byName[base], arch, native)
		}
	}
	return offers
}

func makeOffer(rows []offered, arch, native string) packages.Offer {
	var o packages.Offer
	for _, row := range rows {
		isWanted := row.arch == "" || row.arch == arch || arch == "" && (native == "" || row.arch == native || row.arch == "noarch")
		switch {
		case isWanted && !slices.Contains(o.Versions, row.version):
			o.Versions = append(o.Versions, row.version)
			if row.arch != "" {
				if o.Arch == nil {
					o.Arch = map[string]string{}
				}
				o.Arch[row.version] = row.arch
			}
		case !isWanted && row.arch == "i686" && native == "x86_64": // the only foreign architecture that x86_64 can run
			o.Provides = []string{JoinName(row.name, row.arch)}
		}
	}
	slices.SortFunc(o.Versions, func(a, b string) int { return rpm.Compare(b, a) })
	if len(o.Versions) > 0 {
		o.Candidate, o.Provides = o.Versions[0], nil
	}
	return o
}

// applyPriorities queries dnf for the candidate version of each package that is in several repositories, because a
// higher-priority repository wins even with a lower version.
func (m Manager) applyPriorities(ctx context.Context, offers map[string]packages.Offer, rows []offered) error {
	first, isContested := map[string]string{}, map[string]bool{}
	for _, row := range rows {
		if _, ok := first[row.name]; !ok {
			first[row.name] = row.repository
		}
		isContested[row.name] = isContested[row.name] || first[row.name] != row.repository
	}
	var names []string
	for name := range offers {
		if base, _ := SplitName(name); isContested[base] {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	text, err := m.query(ctx, append(m.browse("list", "--available"), names...)...)
	if err != nil && !strings.Contains(strings.ToLower(err.Error()), "no match") {
		return err
	}
	listed := parseList(text)
	for _, name := range names {
		o := offers[name]
		base, _ := SplitName(name)
		o.Candidate = "" // dnf 4 lists nothing when the installed version is the best one
		for _, version := range o.Versions {
			if slices.Contains(listed, offered{name: base, version: version, arch: o.Arch[version]}) {
				o.Candidate = version
				break
			}
		}
		offers[name] = o
	}
	return nil
}

// parseList parses the output of dnf list: NAME.ARCH, version and repository of each package. dnf 4 wraps the line after a
// long field.
func parseList(output string) []offered {
	var rows []offered
	words := strings.Fields(output)
	for i := 0; i+1 < len(words); i++ {
		if name, arch := SplitName(words[i]); arch != "" {
			rows = append(rows, offered{name: name, version: withoutZero(words[i+1]), arch: arch})
			i += 2
		}
	}
	return rows
}

// addProviders adds an offer for each unknown name that other packages provide.
func (m Manager) addProviders(ctx context.Context, offers map[string]packages.Offer, names []string) error {
	unknown := slices.DeleteFunc(slices.Clone(names), func(name string) bool { _, ok := offers[name]; return ok })
	if len(unknown) > 1 { // usually nothing provides any of them, which one query can confirm
		if rows, err := m.repoquery(ctx, "--whatprovides="+strings.Join(unknown, ",")); len(rows) == 0 {
			return err
		}
	}
	for _, name := range unknown {
		rows, err := m.repoquery(ctx, "--whatprovides="+name)
		if err != nil {
			return err
		}
		var providers []string
		for _, row := range rows {
			providers = append(providers, row.name)
		}
		if slices.Sort(providers); len(providers) > 0 {
			offers[name] = packages.Offer{Provides: slices.Compact(providers)}
		}
	}
	return nil
}

// Inspect returns the name, version and architecture of an .rpm file.
func (m Manager) Inspect(ctx context.Context, path string) (packages.Package, error) {
	text, err := m.Query(ctx, "rpm", "-qp", "--nosignature", "--nomanifest", "--qf", queryFormat, path)
	if err != nil {
		return packages.Package{}, err
	}
	for _, entries := range ParseTable(text) {
		return entries[0], nil
	}
	return packages.Package{}, fmt.Errorf("%s holds no package", path)
}

// AddsSource reports whether an .rpm file may add a repository: its files or scripts mention yum.repos.d.
func (m Manager) AddsSource(ctx context.Context, path string) bool {
	text, err := m.Query(ctx, "rpm", "-qp", "--nosignature", "--nomanifest", "--list", "--scripts", path)
	return err != nil || strings.Contains(text, "yum.repos.d")
}
