package pkg

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// need is the work that is due for one declared package.
type need struct {
	target
	installed string // version that is installed, "" for none
	wanted    string // version that is going to be installed, "" while it is not chosen
	install   bool   // in the wanted or the newest version
	remove    bool
	repair    bool
	hold      *bool // set or clear the mark
	held      bool  // it has the mark
	reason    string
}

// find returns the entries of the database that a declared name means: those of
// the written architecture, else of the native one or of all.
func find(m Manager, table packages.Table, name string) []packages.Package {
	base, arch := m.SplitName(name)
	arch = foreign(m, table, arch)
	var found []packages.Package
	for _, p := range table[base] {
		// The native one is unknown where the manager was not installed by itself: then every one counts.
		if foreign(m, table, p.Arch) == arch || arch == "" && len(table[m.Own]) == 0 {
			found = append(found, p)
		}
	}
	return found
}

// foreign returns an architecture, and "" for the native one, which a name without an
// architecture means. A package for all architectures stands for the native one.
func foreign(m Manager, table packages.Table, arch string) string {
	if own := table[m.Own]; arch == "all" || arch == "noarch" || len(own) > 0 && arch == own[0].Arch {
		return ""
	}
	return arch
}

// needs compares the declared packages with the database. The error says why the
// declared state must not be reached. offers is nil before the index is asked.
func (r *resource) needs(m Manager, table packages.Table, offers map[string]packages.Offer) ([]need, error) {
	var all []need
	for _, t := range r.targets {
		if offers == nil {
			t.suite = ""
		}
		n, err := r.need(m, t, find(m, table, t.name), offers[t.key()])
		if err != nil {
			return nil, err
		}
		if n.reason != "" {
			all = append(all, n)
		}
	}
	return all, nil
}

// need compares one package with its entries in the database. This is the table of the
// type: each case is a row of TestNeedFollowsTheTable.
func (r *resource) need(m Manager, t target, entries []packages.Package, offer packages.Offer) (need, error) {
	n := need{target: t}
	current := best(m, entries, t.version)
	if current.State >= packages.Broken {
		n.installed = current.Version
	}
	if r.removes() {
		n = n.decideRemoval(r.ensure, current)
		if n.remove && current.Held { // apt-get would refuse it, and dnf would not
			return n, fmt.Errorf("%s is held at %s (%s): run %s %s first", n.name, current.Version, m.HoldWith, m.UnholdWith, n.name)
		}
		return n, nil
	}
	isOther := t.version != "" && !m.Matches(current.Version, t.version)
	if t.isFile && !r.downgrade && m.Compare(current.Version, t.version) > 0 {
		isOther = false
	}
	follows := r.ensure == "latest" && !offer.Deferred || t.awaitsSuite(m, current)
	isOutdated := follows && offer.Candidate != "" && m.Compare(offer.Candidate, current.Version) > 0
	switch {
	case current.State == packages.Broken:
		n.repair, n.reason = true, t.name+": "+current.Detail
		// after the repair it is due all the same, and a plan has to show that too
		n.install = isOther || isOutdated
	case current.State != packages.Installed: // ConfigFiles too: only its configuration is left
		n.install, n.reason = true, t.name+" is not installed"
	case isOther, t.awaitsSuite(m, current) && offer.Candidate == "":
		n.install, n.reason = true, fmt.Sprintf("%s is %s", t.name, current.Version)
	case isOutdated:
		n.install, n.reason = true, fmt.Sprintf("%s %s is available", t.name, offer.Candidate)
	}
	err := r.decideHold(m, &n, current)
	return n, err
}

// explain returns the reason with the version that is going to be installed.
func (n need) explain(version string) string {
	switch {
	case n.repair:
		return n.reason
	case n.installed == "":
		return fmt.Sprintf("%s %s is not installed", n.name, version)
	}
	return fmt.Sprintf("%s is %s, %s is wanted", n.name, n.installed, version)
}

// best returns the entry that decides: of several installed versions the wanted
// one, else the highest. Kernels are installed side by side, and any of them counts.
func best(m Manager, entries []packages.Package, wanted string) packages.Package {
	var current packages.Package
	for _, p := range entries {
		switch {
		case p.State < current.State:
		case p.State > current.State, current.Name == "": // one that is missing may be held
			current = p
		case wanted != "" && m.Matches(current.Version, wanted):
		case wanted != "" && m.Matches(p.Version, wanted), m.Compare(p.Version, current.Version) > 0:
			current = p
		}
	}
	return current
}

// decideRemoval decides for absent and purged. A package of which only configuration
// files are left is absent, but not purged.
func (n need) decideRemoval(ensure string, current packages.Package) need {
	switch {
	case current.State >= packages.Broken:
		n.remove, n.reason = true, n.name+" is installed"
	case current.State == packages.ConfigFiles && ensure == "purged":
		n.remove, n.reason = true, n.name+" has configuration files left"
	}
	return n
}

// decideHold adds or removes a hold, and refuses to change a package
// that another program or person holds.
func (r *resource) decideHold(m Manager, n *need, current packages.Package) error {
	if r.hold == nil && current.Held && n.install && current.State >= packages.Broken {
		return fmt.Errorf("%s is held at %s (%s): set hold, or run %s %s", n.name, current.Version, m.HoldWith, m.UnholdWith, n.name)
	}
	if r.hold == nil && isKeptOut(m, current) {
		return fmt.Errorf("%s is held although it is not installed (%s): set hold, or run %s %s", n.name, m.HoldWith, m.UnholdWith, n.name)
	}
	if r.hold == nil || *r.hold == current.Held && !(current.Held && n.install) {
		return nil
	}
	n.hold, n.held = r.hold, current.Held
	if n.reason == "" {
		n.reason = n.name + map[bool]string{true: " is not held", false: " is held"}[*r.hold]
	}
	return nil
}

// virtualError says that a name stands for several packages. Another index does not
// change that.
type virtualError struct{ name string }

func (e *virtualError) Error() string { return e.name + " is a virtual package" }

// choose returns the version to install for a need: the package manager's own choice where that
// fits, else the newest that does. Only a version that is written out overrides a pin.
func choose(m Manager, n need, offer packages.Offer) (string, error) {
	if n.isFile {
		return n.version, nil
	}
	if offer.Candidate != "" && (n.version == "" || m.Matches(offer.Candidate, n.version)) {
		return offer.Candidate, nil
	}
	if packages.IsPattern(n.version) && len(offer.Barred) > 0 {
		offer.Versions = slices.DeleteFunc(slices.Clone(offer.Versions), func(v string) bool {
			return !m.Matches(v, n.version) || slices.Contains(offer.Barred, v)
		})
		if len(offer.Versions) == 0 {
			return "", fmt.Errorf("%s has no version %s of %s that its pins allow", m.Name, n.version, n.name)
		}
	}
	best := ""
	for _, v := range offer.Versions {
		if n.version != "" && m.Matches(v, n.version) && (best == "" || m.Compare(v, best) > 0) {
			best = v
		}
	}
	switch {
	case best != "":
		return best, nil
	case len(offer.Provides) > 0:
		return "", fmt.Errorf("%w: name one of %s", &virtualError{n.name}, model.ListPaths(offer.Provides))
	case n.isGroup():
		return "", fmt.Errorf("%s knows no group with the id %s", m.Name, n.name[1:])
	case len(offer.Versions) == 0:
		return "", fmt.Errorf("%s knows no package %s", m.Name, n.key())
	case n.version == "":
		return "", fmt.Errorf("%s has no candidate for %s", m.Name, n.name)
	}
	known := slices.Compact(slices.Clone(offer.Versions))
	message := fmt.Sprintf("%s knows no version %s of %s: %s", m.Name, n.version, n.name, strings.Join(known[:min(len(known), 5)], ", "))
	for _, v := range known {
		switch {
		case strings.HasPrefix(v, n.version+"-"):
			return "", fmt.Errorf("%s; write %s-* for any revision", message, n.version)
		case strings.HasPrefix(v, n.version+"."):
			return "", fmt.Errorf("%s; write %s.* for the newest of them", message, n.version)
		}
	}
	return "", fmt.Errorf("%s", message)
}

// judge refuses changes that contradict a declaration, and changes of packages that are not
// named, as far as the resource does not allow them. It judges the simulated transaction,
// because apt-get's own --no-remove refuses every removal, also that of a named package.
func (r *resource) judge(m Manager, changes []packages.Change, table packages.Table) error {
	// dnf removes the oldest kernel when it installs another one: the package stays.
	all := changes
	changes = slices.DeleteFunc(slices.Clone(all), func(c packages.Change) bool {
		return c.New == "" && slices.ContainsFunc(all, func(o packages.Change) bool { return o.Name == c.Name && o.New != "" })
	})
	contradiction := r.machine.contradicts(m, changes, table)
	if contradiction != nil && !r.isLeftover { // a leftover has no declaration to change
		return contradiction
	}
	var removed []string
	for _, c := range changes {
		mayGo := r.machine.isDeclaredRemoval(c) || c.New == "" && r.removesGroups()
		if r.names(m, c.Name) || mayGo && !slices.ContainsFunc(find(m, table, c.Name), isHeld) {
			continue
		}
		entries := find(m, table, c.Name)
		switch {
		case c.New == "":
			removed = append(removed, c.Name)
		case len(entries) > 0 && (entries[0].Held && entries[0].State >= packages.Broken || isKeptOut(m, entries[0])):
			return fmt.Errorf("would change %s, which is held", c.Name)
		case c.Old != "" && m.Compare(c.New, c.Old) < 0:
			return fmt.Errorf("would downgrade %s from %s to %s: name it, with a version", c.Name, c.Old, c.New)
		}
	}
	if len(removed) > 0 && !r.removals {
		return &removalError{removed}
	}
	return contradiction
}

// removalError says that a transaction would remove packages that are not named.
type removalError struct{ names []string }

func (e *removalError) Error() string {
	return fmt.Sprintf("would remove %s: set removals: true", strings.Join(e.names, ", "))
}

// transacts reports whether needs take a transaction, and not only a hold.
func transacts(needs []need) bool {
	return slices.ContainsFunc(needs, func(n need) bool { return n.install || n.remove || n.repair })
}

// listCauses returns needs as data.
func listCauses(needs []need) []model.Cause {
	causes := make([]model.Cause, len(needs))
	for i, n := range needs {
		c := model.Cause{Kind: model.CauseDiffers, Object: model.PackageObject(n.name)}
		switch {
		case n.remove:
			c.Kind = model.CauseUnwanted
		case n.repair:
			c.Kind = model.CauseUnfinished
		case n.install && n.installed == "":
			c.Kind = model.CauseMissing
		case n.install:
			c.Property, c.From, c.To = "version", n.installed, cmp.Or(n.wanted, n.version)
		default:
			c.Property, c.From, c.To = "hold", strconv.FormatBool(n.held), strconv.FormatBool(!n.held)
		}
		causes[i] = c
	}
	return causes
}

// isKeptOut reports whether a hold forbids the installation of a package.
func isKeptOut(m Manager, p packages.Package) bool {
	return m.HoldKeepsOut && p.Held && p.State == packages.Missing
}

func isHeld(p packages.Package) bool { return p.Held }

// contradicts returns an error for a change to a state that a resource of the manifest does
// not want: that resource would undo the change, and no run would end with both satisfied.
func (m *machine) contradicts(manager Manager, changes []packages.Change, table packages.Table) error {
	fullName := func(name string) [2]string {
		base, arch := manager.SplitName(name)
		return [2]string{base, foreign(manager, table, arch)}
	}
	versions := map[[2]string]string{}
	for _, c := range changes {
		versions[fullName(c.Name)] = c.New
	}
	var err error
	m.declared.Range(func(name, value any) bool {
		d := value.(*declaration)
		version, changes := versions[fullName(name.(string))]
		if !changes || d.accepts(manager, version) {
			return true
		}
		change := fmt.Sprintf("install %s %s", name, version)
		if version == "" {
			change = fmt.Sprintf("remove %s", name)
		}
		err = fmt.Errorf("would %s, which %s at %s:%d declares %s: change one of the declarations", change, d.ref, d.pos.File, d.pos.Line, d.ensure)
		return false
	})
	return err
}

// names reports whether the resource names a package, with or without its
// architecture.
func (r *resource) names(m Manager, name string) bool {
	base, _ := m.SplitName(name)
	return slices.ContainsFunc(r.targets, func(t target) bool {
		own, _ := m.SplitName(t.name)
		return own == base
	})
}

// reasons joins the reasons of needs, at most four of them.
func reasons(needs []need) string {
	var texts []string
	for i, n := range needs {
		if i == 4 {
			texts = append(texts, fmt.Sprintf("and %d more", len(needs)-i))
			break
		}
		texts = append(texts, n.reason)
	}
	return strings.Join(texts, "; ") // a text may have a comma itself
}

// brokenNames returns the names of the packages that are half-way.
func brokenNames(table packages.Table) []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if slices.ContainsFunc(table[name], func(p packages.Package) bool { return p.State == packages.Broken }) {
			names = append(names, name)
		}
	}
	return names
}

// equal reports whether two states of the database are the same. A program that says
// that it changed something is not believed: only a difference refreshes subscribers.
func equal(a, b packages.Table) bool {
	return maps.EqualFunc(a, b, func(x, y []packages.Package) bool { return slices.Equal(x, y) })
}

// listTraces returns the packages that a resource installs or removes. Their proof is the origin.
func (r *resource) listTraces(m Manager, needs []need) (traces []model.Trace) {
	for _, n := range needs {
		trace := model.Trace{Object: model.PackageObject(n.name), How: model.TraceCreated, Proof: r.origin(m)}
		if n.remove {
			trace.How = model.TraceGone
		}
		if (n.remove || n.install && n.installed == "") && (!n.isFile || n.name == r.claimed) {
			traces = append(traces, trace)
		}
	}
	return traces
}

// listSeen returns the traces of the wanted packages that a resource need not install.
func (r *resource) listSeen(m Manager, installed []model.Trace) (traces []model.Trace) {
	if r.removes() {
		return nil
	}
	for _, t := range r.targets {
		o := model.PackageObject(t.name)
		isNew := slices.ContainsFunc(installed, func(other model.Trace) bool { return other.Object == o })
		if !isNew && (!t.isFile || t.name == r.claimed) {
			traces = append(traces, model.Trace{Object: o, How: model.TraceSeen, Proof: r.origin(m)})
		}
	}
	return traces
}

// stableReason names the first package and its version.
func stableReason(m Manager, table packages.Table, targets ...target) string {
	if len(targets) == 0 {
		return ""
	}
	first := targets[0].name
	text := first + " is not installed"
	for _, p := range find(m, table, first) {
		if p.State == packages.Installed {
			text = first + " " + p.Version
		}
	}
	if n := len(targets) - 1; n > 0 {
		text = fmt.Sprintf("%s, and %d more", text, n)
	}
	return text
}
