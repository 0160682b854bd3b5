package pkg

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/model/spelling"
)

// versionText matches what may stand for a version, patterns included.
var versionText = model.Pattern(`^[A-Za-z0-9._+:~^*?-]+$`)

// anyName matches the names that one of the managers takes. Which of them the machine has is
// not known when a manifest is loaded.
var anyName = model.Pattern(`^[A-Za-z0-9][A-Za-z0-9._+-]*(:[a-z0-9-]+)?$`)

// decode turns the properties of one resource into packages, and records every
// mistake in the body.
func (m *machine) decode(b *model.Body) model.Spec {
	r := &resource{
		machine: m, ref: b.Ref, ensure: b.Text("ensure"), removals: b.Bool("removals") || b.CCM && !b.Has("removals"),
		recommends: b.OptionalBool("recommends"), hold: b.OptionalBool("hold"), newConfig: b.Text("conffiles") == "new",
		lockTimeout: defaultLockTimeout, provider: b.Text("provider"), timeout: b.Duration("timeout"),
	}
	if b.Has("lock_timeout") {
		r.lockTimeout = b.Duration("lock_timeout")
	}
	for _, p := range b.Values["environment"].Pairs {
		r.environment = append(r.environment, p.Key+"="+p.Value.Text)
	}
	r.source = decodeSource(b, m.Download.Check)
	b.Needs(packages.Repository(""))
	b.Prune.After = indexDirectories
	r.decodeUpdate(b)
	r.decodeTargets(b)
	r.decodeEnsure(b)
	r.decodeForDnf(b)
	r.refuseContradictions(b)
	r.refuseOtherChoices(b)
	r.declare(b)
	return r
}

// decodeUpdate reads update, which is a word or the maximal age of the index.
func (r *resource) decodeUpdate(b *model.Body) {
	text := b.Text("update")
	switch text {
	case "", "auto":
	case "never":
		r.update.never = true
	default:
		age, err := model.ParseDuration(text)
		if err != nil {
			b.Refuse("update", fmt.Sprintf("update %q is neither auto, never nor a duration", text), "write auto, never or a duration such as 1d")
			return
		}
		r.update.maxAge = age
	}
}

// decodeTargets reads the names, and the versions that stand beside them.
func (r *resource) decodeTargets(b *model.Body) {
	values, property := b.Each("package"), "package"
	if !b.Has("package") && r.source != nil {
		return // the file says it
	}
	if !b.Has("package") {
		values, property = []model.Value{{Text: b.Name, Pos: b.Pos}}, ""
	}
	if len(values) == 0 {
		b.Refuse("package", "the list is empty", "leave it out, or name packages")
	}
	list := b.Values["package"].Shape == model.List
	for _, v := range values {
		name, version, versioned := strings.Cut(v.Text, "=")
		name, suite := cutSuite(name)
		switch {
		case isPackageFile(v.Text) && strings.ContainsAny(v.Text, "/_"):
			b.RefuseAt(v.Pos, property, fmt.Sprintf("%q is a file, not the name of a package in a repository", v.Text), "write it as source")
			continue
		case v.Text == "": // the loader reports a missing name
			continue
		case versioned && !list:
			b.RefuseAt(v.Pos, property, fmt.Sprintf("%q has a version beside the name", v.Text), "write the version with ensure")
			continue
		case versioned && !versionText().MatchString(version):
			b.RefuseAt(v.Pos, property, fmt.Sprintf("%q is not a version", version), "write the whole version, or a pattern such as 1.2.*")
			continue
		case !r.checkName(b, v.Pos, property, name):
			continue
		}
		r.targets = append(r.targets, target{name: name, version: version, suite: suite})
	}
}

// cutSuite splits NAME/SUITE. Any other text with a slash stays whole.
func cutSuite(text string) (name, suite string) {
	if name, suite, _ = strings.Cut(text, "/"); name != "" && suiteName().MatchString(suite) {
		return name, suite
	}
	return text, ""
}

// suiteName does not match a hyphen or a plus at the end, which apt-get takes for a command.
var suiteName = model.Pattern(`^[A-Za-z0-9]([A-Za-z0-9._/-]*[A-Za-z0-9])?$`)

// checkName refuses texts that a package manager would read as more than a name: apt-get
// installs every package that fits a pattern, and removes the package of a name with a hyphen
// at its end.
func (r *resource) checkName(b *model.Body, pos model.Pos, property, name string) bool {
	switch {
	case packages.IsGroup(name):
		return checkGroup(b, pos, property, name)
	case strings.HasSuffix(name, "-"):
		b.RefuseAt(pos, property, fmt.Sprintf("%q ends with a hyphen, which means remove to apt", name), "write ensure: absent")
	case strings.ContainsAny(name, "*?[]"):
		b.RefuseAt(pos, property, fmt.Sprintf("%q is a pattern", name), "name each package")
	case !anyName().MatchString(name):
		b.RefuseAt(pos, property, fmt.Sprintf("%q is not a package name", name), "set package where the resource has another name")
	case r.provider == "apt" && strings.ToLower(name) != name:
		b.RefuseAt(pos, property, fmt.Sprintf("%q is not a package name of apt", name), fmt.Sprintf("did you mean %q?", strings.ToLower(name)))
	case r.provider == "dnf" && strings.Contains(name, ":"):
		b.RefuseAt(pos, property, fmt.Sprintf("%q is not a package name of dnf", name), "write the architecture as NAME.ARCH")
	default:
		return true
	}
	return false
}

// decodeEnsure reads ensure. A version is kept at the package, so that the rest of the
// type knows versions in one place, and ensure is then present.
func (r *resource) decodeEnsure(b *model.Body) {
	switch r.ensure {
	case "":
		r.ensure = "present"
	case "present", "latest", "absent", "purged":
	default:
		r.decodeVersion(b)
	}
	r.downgrade = b.Bool("downgrade") || !b.Has("downgrade") && (r.hasVersion() || r.source != nil)
}

// synonyms are the words of people and of other tools for ensure.
var synonyms = map[string]string{
	"install": "present", "installed": "present", "remove": "absent", "removed": "absent", "uninstalled": "absent",
	"upgrade": "latest", "upgraded": "latest", "newest": "latest", "hold": "present with hold: true", "held": "present with hold: true",
}

// decodeVersion reads an ensure that is a version.
func (r *resource) decodeVersion(b *model.Body) {
	version := r.ensure
	r.ensure = "present"
	switch {
	case !strings.ContainsAny(version, "0123456789"):
		near := cmp.Or(synonyms[version], spelling.Suggest(version, []string{"present", "latest", "absent", "purged"}), "present")
		b.Refuse("ensure", fmt.Sprintf("%q is neither a state nor a version", version), fmt.Sprintf("did you mean %s?", near))
	case !versionText().MatchString(version):
		b.Refuse("ensure", fmt.Sprintf("%q is not a version", version), "write the whole version, or a pattern such as 1.2.*; there are no comparisons")
	case len(r.targets) > 1:
		b.Refuse("ensure", "one version for several packages", "write NAME=VERSION in the list")
	case len(r.targets) == 1:
		r.targets[0].version = version
	}
}

// hasVersion reports whether a version is written for one of the packages.
func (r *resource) hasVersion() bool {
	return slices.ContainsFunc(r.targets, func(t target) bool { return t.version != "" })
}

// refuseContradictions refuses properties that exclude each other.
func (r *resource) refuseContradictions(b *model.Body) {
	if r.ensure == "purged" && r.provider == "dnf" {
		b.Refuse("ensure", "rpm knows no purge", "write ensure: absent")
	}
	if r.newConfig && r.provider == "dnf" {
		b.Refuse("conffiles", "rpm itself decides about changed configuration files", "leave it out")
	}
	if r.removes() {
		for _, property := range []string{"hold", "downgrade", "recommends", "conffiles"} {
			if b.Has(property) {
				b.Refuse(property, fmt.Sprintf("%s means nothing for a package that is %s", property, r.ensure), "leave it out")
			}
		}
		if r.hasVersion() {
			b.Refuse("package", "a package is removed whatever its version is", "write names without versions")
		}
	}
	if b.Has("downgrade") && r.ensure == "present" && !r.hasVersion() && r.source == nil {
		b.Refuse("downgrade", "present accepts every version, so nothing is downgraded", "leave it out, or write a version")
	}
}

// refuseOtherChoices refuses what cannot hold beside a source or a suite: each of them decides
// the version.
func (r *resource) refuseOtherChoices(b *model.Body) {
	hasSuite := slices.ContainsFunc(r.targets, func(t target) bool { return t.suite != "" })
	switch {
	case r.source != nil && r.removes():
		b.Refuse("source", "a package is removed by its name", "leave source out, and set package")
	case r.source != nil && b.Has("ensure") && b.Text("ensure") != "present":
		b.Refuse("ensure", "the source decides the version", "leave it out")
	case r.source != nil && (len(r.targets) > 1 || hasSuite || r.hasVersion()):
		b.Refuse("package", "a source holds one package in one version", "write one name, or leave package out")
	case hasSuite && r.provider == "dnf":
		b.Refuse("package", "dnf has no suites", "write the name alone")
	case hasSuite && r.removes():
		b.Refuse("package", "a package is removed whatever its suite is", "write the name alone")
	case slices.ContainsFunc(r.targets, func(t target) bool { return t.suite != "" && t.version != "" }):
		b.Refuse("package", "the suite decides the version", "write either the suite or the version")
	}
}

// declare refuses two different states of one package: each run would change the package
// twice, and never end with both satisfied. A resource that is off does not count, so that
// one manifest can have a resource for each kind of machine.
func (r *resource) declare(b *model.Body) {
	if b.Off {
		return
	}
	r.machine.resources = append(r.machine.resources, r)
	if r.source != nil {
		r.claimed = cmp.Or(b.Text("package"), b.Name)
		b.Provides(model.PackageObject(r.claimed))
		b.Objects.Installs = append(b.Objects.Installs, r.claimed)
		r.pin(target{name: r.claimed})
	}
	for _, t := range r.targets {
		mine := &declaration{b.Ref, b.Pos, cmp.Or(t.version, r.ensure), r.hold}
		other, found := r.machine.declared.LoadOrStore(t.name, mine)
		b.Provides(model.PackageObject(t.name)) // not Owns: several resources may declare the same
		b.Objects.Installs = append(b.Objects.Installs, t.name)
		r.pin(t)
		r.machine.noteName(t.name)
		if !found {
			continue
		}
		o := other.(*declaration)
		if property := o.contradiction(mine); property != "" {
			b.Refuse(property, fmt.Sprintf("package %s is declared otherwise by %s at %s:%d", t.name, o.ref, o.pos.File, o.pos.Line), "declare it in one place")
		}
		if o.hold == nil {
			o.hold = mine.hold
		}
	}
}

// pin reports the versions to which an upgrade may take a package. The resource would undo any other change.
func (r *resource) pin(t target) {
	switch {
	case r.machine.Pin == nil, t.isGroup():
	case r.removes(), r.hold != nil && *r.hold, r.source != nil && r.downgrade:
		r.machine.Pin(t.name, "")
	default:
		r.machine.Pin(t.name, cmp.Or(t.version, "*"))
	}
}

// indexDirectories hold the sources, keys and pins that decide what a package manager installs.
var indexDirectories = []string{"/etc/apt", "/etc/yum.repos.d"}
