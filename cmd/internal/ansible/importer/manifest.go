package importer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// isRole reports whether a single role is imported, without a playbook.
func (p *Project) isRole() bool { return p.byUnit[p.site.Plays[0]] == nil }

// isLocal reports whether the import targets only the local machine.
func (p *Project) isLocal() bool {
	if p.isRole() {
		return len(p.Hosts) == 0
	}
	return !slices.ContainsFunc(p.site.Plays, func(u *playbook.Unit) bool { return !u.Play.IsLocal })
}

// renderHead writes the top-level keys shared by the real manifest and the test loads.
func (p *Project) renderHead(w *page) {
	w.add("", "ansible: \""+p.Ansible+"\"  # \"2.19\" for ansible-core 2.19 and later, \"2.14\" for earlier versions")
	w.add("", "fail_fast: true  # as in Ansible, a failure ends the run on its host")
	var vars []string
	if p.needsManaged() {
		vars = append(vars, "ansible_managed: Ansible managed  # so that no file changes for its header")
	}
	for _, name := range []string{"inventory_hostname", "inventory_hostname_short"} {
		if p.readers[name] != nil && p.isLocal() && !p.isRole() {
			vars = append(vars, name+": localhost  # as in the play")
		}
	}
	if vars != nil {
		w.add("", "vars:\n  "+strings.Join(vars, "\n  "))
	}
}

// needsManaged reports whether the manifest must set ansible_managed, because settle's value would differ from Ansible's.
func (p *Project) needsManaged() bool {
	text := p.site.Config.Managed.Text
	return p.readers["ansible_managed"] != nil && (text == "" || strings.ContainsAny(text, "{%") || p.isLocal())
}

func (p *Project) renderManifest() string {
	w := &page{}
	w.comment("", "Imported from "+relate(p.site.Dir, p.site.Path)+". See: settle help from-ansible")
	w.comment("", p.remarks...)
	base := filepath.Base(p.site.Path)
	w.key("name", str(cmp.Or(strings.Trim(notInName().ReplaceAllString(strings.TrimSuffix(base, filepath.Ext(base)), "-"), "-."), "site")))
	p.renderHead(w)
	if !p.isLocal() {
		w.key("hosts", oneOrList(p.listHosts(), yaml.FlowStyle))
	}
	if files := p.readGroupValues(p.site.Plays); p.isLocal() && !p.isRole() && files != nil {
		var from draft
		for _, file := range files {
			from.addValues(str(relate(p.site.Dir, file.Path)), false)
		}
		w.key("vars_from", &yaml.Node{Kind: yaml.SequenceNode, Content: from.varsFrom})
	}
	w.add("", "\nresources:")
	if p.isRole() {
		p.renderRole(w)
		return w.String()
	}
	groups, names := listGroupsAndHosts(p.readInventory())
	for _, u := range p.site.Plays {
		name := p.byUnit[u].name
		if condition := translatePatterns(u.Play.Hosts, groups, names); condition == "" || p.isLocal() {
			w.add("  ", "- "+name+": [main]")
		} else {
			w.add("  ", "- "+name+":\n    - main:\n        "+encode(mapOf([]playbook.Pair{{Key: "when", Value: str(condition)}}, 0)))
		}
	}
	return w.String()
}

var notInName = model.Pattern(`[^\w.-]+`)

// renderRole writes the resources that use a single imported role and its dependencies.
func (p *Project) renderRole(w *page) {
	for _, t := range p.site.Plays[0].Tasks {
		if t.Uses != nil {
			w.add("  ", "- "+p.byUnit[t.Uses].name+": [main]")
		}
	}
}

// listHosts returns the inventory paths for the `hosts` key. Without an inventory it returns a nonexistent path, so that
// the manifest is not applied to the local machine by accident.
func (p *Project) listHosts() (paths []string) {
	for _, path := range p.Hosts {
		if way := relate(p.site.Dir, path); filepath.IsLocal(way) || !filepath.IsAbs(path) {
			path = way
		}
		paths = append(paths, path)
	}
	if paths != nil {
		return paths
	}
	if config := p.site.Config; len(config.Inventory) > 0 {
		return []string{relate(p.site.Dir, config.Path)}
	}
	for _, path := range p.site.ListInventories() {
		paths = append(paths, relate(p.site.Dir, path))
	}
	if paths == nil {
		return []string{"inventory"}
	}
	return paths
}

// readInventory reads the static inventory files, skipping inventory scripts. It returns nil if none can be read.
func (p *Project) readInventory() *hosts.Inventory {
	var files []hosts.File
	for _, source := range p.site.ListInventories() {
		paths := []string{source}
		if playbook.IsDir(source) {
			found, err := hosts.ScanDirectory(source, *p.site.Config)
			if err != nil { // plan and apply report it later
				continue
			}
			paths = found.Files
		}
		for _, path := range paths {
			data, _ := bounded.ReadFile(path, bounded.Text)
			if file := (hosts.File{Path: path, Data: data}); !file.IsProgram() {
				files = append(files, file)
			}
		}
	}
	if files == nil {
		return nil
	}
	o := hosts.Options{Ansible: outside.Ansible(p.Ansible), VarsDirs: p.site.ListValueDirs(), Config: *p.site.Config}
	if inventory, err := hosts.Read(o, files...); err == nil {
		return inventory
	}
	return nil
}

func listGroupsAndHosts(inventory *hosts.Inventory) (groups, names []string) {
	if inventory == nil {
		return nil, nil
	}
	for _, group := range inventory.Groups {
		groups = append(groups, group.Name)
	}
	for i := range inventory.Hosts {
		names = append(names, inventory.Hosts[i].ID)
	}
	return groups, names
}

// listTermsOf splits a play's host patterns into terms, such as "web" and "!db".
func listTermsOf(patterns []string) (terms []string) {
	for _, pattern := range patterns {
		if strings.HasPrefix(pattern, "~") || strings.ContainsAny(pattern, "{[") {
			terms = append(terms, pattern)
			continue
		}
		terms = append(terms, strings.FieldsFunc(pattern, func(r rune) bool { return r == ',' || r == ':' || r == ' ' })...)
	}
	return terms
}

// isComputed reports whether a host pattern term uses Jinja or an index, so that no condition can express it.
func isComputed(term string) bool {
	return !strings.HasPrefix(term, "~") && strings.ContainsAny(term, "{[")
}

// translatePatterns converts a play's host patterns to a `when` condition. It returns "" for all hosts or a computed
// pattern.
func translatePatterns(patterns, groups, names []string) string {
	var some, all []string
	terms := listTermsOf(patterns)
	if slices.ContainsFunc(terms, isComputed) {
		return ""
	}
	for _, term := range terms {
		switch condition := translateTerm(strings.TrimLeft(term, "!&"), groups, names); term[0] {
		case '!':
			all = append(all, "not ("+condition+")")
		case '&':
			all = append(all, "("+condition+")")
		default:
			some = append(some, condition)
		}
	}
	switch {
	case len(some) == 0 || slices.Contains(some, "true"):
		return strings.Join(all, " and ")
	case len(all) == 0:
		return strings.Join(some, " or ")
	}
	return "(" + strings.Join(some, " or ") + ") and " + strings.Join(all, " and ")
}

func translateTerm(term string, groups, names []string) string {
	inGroup, isHost := fmt.Sprintf("%q in inventory.group_names", term), fmt.Sprintf("inventory.name == %q", term)
	pattern, isPattern := strings.CutPrefix(term, "~")
	switch {
	case term == "all" || term == "*":
		return "true"
	case isPattern:
		pattern = "^(?:" + pattern + ")"
	case strings.ContainsAny(term, "*?"):
		pattern = "^" + strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(term)) + "$"
	case slices.Contains(names, term):
		return isHost
	case slices.Contains(groups, term):
		return inGroup
	default:
		return inGroup + " or " + isHost
	}
	return fmt.Sprintf("inventory.name matches %q or any(inventory.group_names, {# matches %[1]q})", pattern)
}

// playRemarks maps unsupported play keywords to advice for the user.
var playRemarks = map[string]string{
	"serial":              "A play has serial. settle applies all plays of a host in one run: give the key hosts a batch.",
	"max_fail_percentage": "A play has max_fail_percentage: give the key hosts max_failures.",
	"any_errors_fatal":    "A play has any_errors_fatal: give the key hosts max_failures.",
	"force_handlers":      "A play has force_handlers. After a failure, settle runs the notified handlers in the next apply.",
	"remote_user":         "A play names its login. settle takes the login from the inventory or from ansible.cfg: set ansible_user there.",
	"port":                "A play names its port. settle takes it from the inventory or from ansible.cfg: set ansible_port there.",
}

// remarkOnPlays adds the manual decisions and remarks that concern whole plays.
func (p *Project) remarkOnPlays() {
	for _, d := range slices.DeleteFunc(slices.Clone(p.drafts), func(d *draft) bool { return d.Play == nil }) {
		tasks := d.steps
		d.steps = nil
		p.decideOnPlay(d)
		d.steps = append(d.steps, tasks...)
		for _, other := range d.Play.Others {
			p.addRemark(playRemarks[other.Key])
		}
	}
	if p.isLocal() {
		return
	}
	if len(p.site.ListInventories()) == 0 {
		p.addRemark("No inventory was found: name it under hosts in " + p.Manifest + ".")
	}
	if p.needsManaged() && p.site.Config.Managed.Text != "" {
		p.addRemark("The ansible_managed of ansible.cfg has fields that settle lacks, so the first apply changes the headers of files.")
	}
	if slices.ContainsFunc(p.site.Plays, func(u *playbook.Unit) bool { return !slices.Equal(u.Play.Hosts, p.site.Plays[0].Play.Hosts) }) {
		p.addRemark("Each host runs all of its plays without waiting for other hosts. If some hosts have to go first, give the key hosts an order.")
	}
}

func (p *Project) decideOnPlay(d *draft) {
	switch {
	case d.Play.IsLocal && !p.isLocal():
		p.decideInPlay(d, "hosts", "the play runs on your machine, and settle runs nothing there: use before and after of the key hosts, and drop the play")
	case findPair(d.Play.Others, "connection") != nil:
		p.decideInPlay(d, "connection", "the play has connection: local, and settle changes the hosts themselves: if that is meant, delete this, and see settle apply --as")
	case slices.ContainsFunc(listTermsOf(d.Play.Hosts), isComputed):
		p.decideInPlay(d, "hosts", "its hosts are computed, or chosen by their position: give the play a when in "+p.Manifest)
	}
	if findPair(d.Play.Others, "vars_prompt") != nil {
		p.decideInPlay(d, "vars_prompt", "a run asks no questions: declare the variables under vars in "+p.Manifest+", and give them with --var or in an encrypted file")
	}
}

func (p *Project) addRemark(text string) {
	if text != "" && !slices.Contains(p.remarks, text) {
		p.remarks = append(p.remarks, text)
	}
}
