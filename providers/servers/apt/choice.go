package apt

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/packages"
)

// Offers returns the available versions of the named packages, using one apt-cache process. Unknown names are absent from
// the map. A virtual package has no versions, and needs a second process to find its providers. For NAME/SUITE, the offer
// is the single version in that suite.
func (m Manager) Offers(ctx context.Context, names []string) (map[string]packages.Offer, error) {
	hasSuite := func(name string) bool { return strings.Contains(name, "/") }
	offers, err := m.policies(ctx, slices.DeleteFunc(slices.Clone(names), hasSuite))
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !hasSuite(name) {
			continue
		}
		// Ignore the exit code, which only signals an unknown name.
		exit, err := m.Ask(ctx, m.Command([]string{"apt-cache", "show", "--no-all-versions", "--", name}))
		if err != nil {
			return nil, err
		}
		if p := parseControl(string(exit.Reply)); p.Name != "" && strings.HasPrefix(strings.Replace(name, ":", "/", 1), p.Name+"/") {
			offers[name] = packages.Offer{Candidate: p.Version, Versions: []string{p.Version}}
		}
	}
	return offers, m.deferPhased(ctx, offers)
}

// policies returns the offers for names without a suite.
func (m Manager) policies(ctx context.Context, names []string) (map[string]packages.Offer, error) {
	offers := map[string]packages.Offer{}
	plain, err := m.withoutNative(ctx, names)
	if err != nil || len(names) == 0 {
		return offers, err
	}
	text, err := m.Query(ctx, append([]string{"apt-cache", "policy", "--"}, plain...)...)
	if err != nil {
		return nil, err
	}
	known := ParsePolicy(text, plain)
	var virtual []string
	for i, name := range names {
		o, ok := known[plain[i]]
		if ok && len(o.Versions) == 0 {
			virtual = append(virtual, plain[i])
		}
		if ok {
			offers[name] = o
		}
	}
	if len(virtual) == 0 {
		return offers, nil
	}
	text, err = m.Query(ctx, append([]string{"apt-cache", "showpkg", "--"}, virtual...)...)
	for name, providers := range ParseProviders(text) {
		if o, ok := offers[name]; ok {
			o.Provides = providers
			offers[name] = o
		}
	}
	return offers, err
}

// deferPhased determines which phased updates are deferred on this host, by simulating a dist-upgrade. apt decides that
// from the machine id, and only in a full upgrade.
func (m Manager) deferPhased(ctx context.Context, offers map[string]packages.Offer) error {
	var upgrade []packages.Change
	asked := false
	for name, o := range offers {
		if !o.Deferred {
			continue
		}
		if !asked {
			exit, err := m.Ask(ctx, m.Command([]string{"apt-get", "-s", "-q", "-o", noPlannerLog, "--ignore-hold", "dist-upgrade"}, quiet...))
			if err != nil {
				return err
			}
			upgrade, asked = ParseSimulation(string(exit.Reply)), true
		}
		base, _ := SplitName(name)
		o.Deferred = !slices.ContainsFunc(upgrade, func(c packages.Change) bool { return (c.Name == name || c.Name == base) && c.New != "" })
		offers[name] = o
	}
	return nil
}

// withoutNative strips the native architecture from names, because apt-cache reports nginx:amd64 under the heading nginx.
func (m Manager) withoutNative(ctx context.Context, names []string) ([]string, error) {
	plain := slices.Clone(names)
	if !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, ":") }) {
		return plain, nil
	}
	native, err := m.Query(ctx, "dpkg", "--print-architecture")
	for i := range plain {
		plain[i] = strings.TrimSuffix(strings.TrimSuffix(plain[i], ":all"), ":"+strings.TrimSpace(native))
	}
	return plain, err
}

// Inspect returns the name, version and architecture of a .deb file.
func (m Manager) Inspect(ctx context.Context, path string) (packages.Package, error) {
	text, err := m.Query(ctx, "dpkg-deb", "--field", "--", path, "Package", "Version", "Architecture")
	p := parseControl(text)
	if err == nil && (p.Name == "" || p.Version == "") {
		err = fmt.Errorf("%s has no name or no version", path)
	}
	return p, err
}

// AddsSource reports whether a .deb file may add an apt source, through a sources file or its postinst script.
func (m Manager) AddsSource(ctx context.Context, path string) bool {
	files, err := m.Query(ctx, "dpkg-deb", "--contents", "--", path)
	script, _ := m.Query(ctx, "dpkg-deb", "--info", "--", path, "postinst") // the package may have no postinst
	return err != nil || strings.Contains(files+script, "sources.list") || strings.Contains(script, "add-apt-repository") || strings.Contains(script, "sourceparts")
}

// parseControl reads the first stanza of a control file.
func parseControl(text string) packages.Package {
	var p packages.Package
	stanza, _, _ := strings.Cut(text, "\n\n")
	for line := range strings.Lines(stanza) {
		switch key, value, _ := strings.Cut(strings.TrimRight(line, "\n"), ": "); key {
		case "Package":
			p.Name = value
		case "Version":
			p.Version = value
		case "Architecture":
			p.Arch = value
		}
	}
	return p
}
