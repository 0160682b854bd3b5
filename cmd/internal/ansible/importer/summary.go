package importer

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// idleModules change nothing on a host, so the summary does not count them as tasks.
var idleModules = strings.Fields(`set_fact include_vars assert fail debug meta stat setup gather_facts ping pause role include include_tasks import_tasks
	include_role import_role slurp find getent package_facts service_facts wait_for wait_for_connection`)

// isChanging reports whether the task can change a host.
func (s *step) isChanging() bool {
	isQuery := func(e *entry) bool { return e.typ == model.FactType && !e.prepares }
	return !slices.Contains(idleModules, s.task.Module) && !slices.ContainsFunc(s.entries, isQuery)
}

// tally counts tasks for one row of the summary.
type tally struct{ tasks, converted, decisions, followers int }

func (t *tally) add(d *draft) {
	for _, s := range slices.Concat(d.steps, d.handlers) {
		changes := s.isChanging()
		if changes {
			t.tasks++
		}
		switch {
		case s.isForeign:
		case s.isFollower:
			t.followers++
		case s.question != "":
			t.decisions++
		case changes:
			t.converted++
		}
	}
}

func (t *tally) String() string {
	text := fmt.Sprintf("%d of %d\t%d", t.converted, t.tasks, t.decisions)
	if t.followers > 0 {
		text += fmt.Sprintf(", and %d that follow", t.followers)
	}
	return text
}

// counterparts maps a substring of a Galaxy role's name to settle's built-in equivalent.
var counterparts = [][2]string{
	{"nginx", "the role site"},
	{"certbot", "the role letsencrypt"},
	{"letsencrypt", "the role letsencrypt"},
	{"docker", "the role docker"},
	{"postgres", "the role postgres"},
	{"php", "the role php"},
	{"wireguard", "the role wireguard"},
	{"restic", "the role backup"},
	{"borg", "the role backup"},
	{"security", "the role baseline"},
	{"unattended", "the role baseline"},
	{"fail2ban", "the role baseline"},
	{"firewall", "the types ufw and ufw_rule"},
	{"ufw", "the types ufw and ufw_rule"},
	{"mysql", "the types mysql_database and mysql_user"},
	{"mariadb", "the types mysql_database and mysql_user"},
	{"pip", "the type pip"},
	{"swap", "the type mount"},
	{"timezone", "the type timezone"},
	{"locale", "the type locale"},
	{"sysctl", "the type sysctl"},
}

// findCounterpart suggests settle's built-in equivalent for a Galaxy role, or returns "".
func findCounterpart(d *draft) string {
	if !d.IsPublic || d.Name != d.Role || !strings.Contains(d.Role, ".") && !strings.HasPrefix(d.Role, "ansible-") {
		return ""
	}
	for _, c := range counterparts {
		if strings.Contains(strings.ToLower(d.Role), c[0]) {
			return "settle has " + c[1]
		}
	}
	return ""
}

// Summary returns the table of generated types and the next commands to run. Call it after Write.
func (p *Project) Summary() string {
	var table strings.Builder
	var total tally
	w := tabwriter.NewWriter(&table, 0, 0, 3, ' ', 0)
	row := func(cells ...string) { _, _ = fmt.Fprintln(w, strings.Join(cells, "\t")) } // a strings.Builder cannot fail
	row("type", "changing tasks converted", "decisions", "")
	for _, d := range p.drafts {
		var t tally
		if t.add(d); d.isKept {
			row(d.name, "-", "-", "kept from an earlier import")
		} else if total.add(d); t != (tally{}) || d.Play == nil {
			row(d.name, t.String(), findCounterpart(d))
		}
	}
	row("in all", total.String(), "")
	_ = w.Flush() // a strings.Builder cannot fail
	var b strings.Builder
	for line := range strings.Lines(table.String()) {
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	for _, remark := range p.remarks {
		b.WriteString("note: " + remark + "\n")
	}
	return b.String() + p.describeNext(total)
}

func (p *Project) describeNext(total tally) string {
	argument, count := "", len(slices.DeleteFunc(slices.Clone(p.drafts), func(d *draft) bool { return d.isKept }))
	if p.ManifestPath() != "settle.yaml" {
		argument = " " + shelltext.Quote(p.ManifestPath())
	}
	text := fmt.Sprintf("made %s and %s, for ansible-core %s\n", p.ManifestPath(), model.CountNoun(count, "type"), p.Ansible)
	if p.hasManifest {
		w := &page{}
		p.renderRole(w)
		text = fmt.Sprintf("made %s; add this under resources in %s:\n%s", model.CountNoun(count, "type"), p.ManifestPath(), w.String())
	}
	plan := "settle plan" + argument
	if !p.isLocal() && (p.becomesRoot || p.becomesOther) && !p.site.LoginBecomes {
		plan += " --sudo"
	}
	if total.decisions > 0 {
		return text + "next: settle validate" + argument + " lists the decisions; after them, " + plan + "\n"
	}
	return text + "next: " + plan + "\n"
}
