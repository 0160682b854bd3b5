package payload

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

const refusesEntry = "refused"

// listKeyProjects returns a project for each way to keep the map keys secret. Each of three hosts has a private and a
// public key, such as the-db1 and the-pubdb1.
func listKeyProjects() map[string]files {
	lookups, sealed, inlined := files{".gitignore": "the-*"}, "keys:\n", "keys:\n"
	values := "keys:\n"
	for _, h := range []string{"web1", "web2", "db1"} {
		const entry = "  %s: {private: %s, public: %s}\n"
		const lookup = `"{{ lookup('file', 'the-%s') }}"`
		lookups["the-"+h], lookups["the-pub"+h] = "private of "+h, "public of "+h
		values += fmt.Sprintf(entry, h, fmt.Sprintf(lookup, h), fmt.Sprintf(lookup, "pub"+h))
		sealed += fmt.Sprintf(entry, h, "the-"+h, "the-pub"+h)
		inlined += fmt.Sprintf(entry, h, inline(seal("the-"+h, password)), inline(seal("the-pub"+h, password)))
	}
	lookups["group_vars/all.yml"] = values
	return map[string]files{
		"lookups": lookups, "encrypted": {"group_vars/all.yml.age": sealed}, "inline": {"group_vars/all.yml": inlined},
	}
}

func TestWhichEntriesOfOtherHostsAHostGets(t *testing.T) {
	const (
		head   = "vars: {keys: {type: map}, peer: db1}\n"
		late   = `/late: {jinja: late.j2, when: host.stage == "live"}`
		role   = "vars: {all: {type: map}, me: ''}\nresources: [file: [/role: {content: '${var.all[var.me].private}'}]]"
		public = "pubdb1 pubweb2"
		all    = "db1 pubdb1 pubweb2 web2"
		now    = "/now: {jinja: late.j2}"
		loop   = "{% for k in keys.values() %}{{ k.private }}{% endfor %}"
	)
	behindFact := func(text string) string { return "{% if host.stage == 'live' %}" + text + "{% endif %}" }
	besideFact := func(text string) string { return behindFact("live") + text }
	content := func(text string) string { return fmt.Sprintf("/out: {content: %q}", text) }
	for _, c := range []struct {
		name, resource, template string
		hasFact                  bool
		want                     string // besides the host's own entry
	}{
		{name: "its own entry", hasFact: true},
		{name: "the number of entries", resource: content("${len(var.keys)} ${host.stage}"), hasFact: true},
		{name: "a named entry", resource: content("${var.keys.db1.private}"), want: "db1"},
		{name: "a named entry beside a fact", resource: content("${host.stage}${var.keys.db1.private}"), hasFact: true, want: "db1"},
		{name: "a variable has the key", resource: content("${var.keys[var.peer].private}"), hasFact: true, want: "db1"},
		{name: "a fact has the key", resource: content("${var.keys[host.stage].private}"), hasFact: true, want: refusesEntry},
		{
			name: "a fact chooses among named entries", hasFact: true, want: "db1 web2",
			resource: content(`${{"a": var.keys["db1"].private, "b": var.keys["web2"].private}[host.stage]}`),
		},
		{name: "the map as a whole", resource: content("${toJSON(var.keys)}"), want: all},
		{name: "the map as a whole on another host", resource: `/out: {content: "${toJSON(var.keys)}", when: inventory.name == "db1"}`},
		{name: "a loop on another host", resource: now[:len(now)-1] + `, when: inventory.name == "db1"}`, template: loop, hasFact: true},
		{
			name: "a loop whose condition selects the host", hasFact: true,
			resource: `"/${each.key}": {for_each: "${var.keys}", when: each.key == inventory.name, content: "${host.stage}${each.value.private}"}`,
		},
		{
			name: "a second loop", want: public,
			resource: `"/${each.key}": {for_each: "${var.keys}", content: "${var.keys[each.key].public}"}` + "\n      - " +
				`"/x${each.value}": {for_each: [a, b], content: "${each.value}"}`,
		},
		{
			name: "a template without a fact", resource: now, hasFact: true, want: public,
			template: "{% for h in groups['all'] %}{% set p = keys[h] %}{{ p.public }}{% endfor %}{{ keys[inventory_hostname | lower] }}" +
				"{{ keys.values() | map(attribute='public') | join }}",
		},
		{
			name: "a loop over two groups beside a fact", resource: now, hasFact: true, want: public,
			template: besideFact("{% for h in groups.web | union(groups.db) if keys[h].public is defined %}{{ keys[h].public }}{% endfor %}"),
		},
		{name: "a lookup behind a fact", resource: now, template: behindFact("{{ lookup('vars', 'keys').db1 | b64encode }}"), hasFact: true, want: "db1 pubdb1"},
		{name: "a variable has the key beside a fact", resource: content("${host.stage}${var.keys[var.peer].public}"), hasFact: true, want: "pubdb1"},
		{
			name: "a template of a loop beside a fact", hasFact: true, want: public, template: besideFact("{{ each.value.public }}"),
			resource: `"/${each.key}": {for_each: "${var.keys}", jinja: late.j2}`,
		},
		{
			name: "a default template behind a fact", hasFact: true, want: "db1", template: behindFact("{{ keys.db1.private }}"),
			resource: content("") + "\n  - file: [defaults: {jinja: late.j2}, /late: {mode: '0600'}]",
		},
		{name: "a comment", resource: content("${host.stage}") + " # see var.keys.web2", hasFact: true},
		{name: "the map as a whole behind a fact", resource: late, template: behindFact("{{ keys | to_json }}"), hasFact: true, want: refusesEntry},
		{name: "a loop over the public keys", resource: `"/${each.key}": {for_each: "${var.keys}", content: "${each.value.public}"}`, want: public},
		{
			name: "such a loop beside a fact", resource: now, hasFact: true, want: public,
			template: besideFact("{% for k in keys.values() %}{{ k.public }}{% endfor %}"),
		},
		{name: "a loop behind a fact", resource: now, template: behindFact(loop), hasFact: true, want: refusesEntry},
		{
			name: "a loop in a resource that a fact enables", resource: now[:len(now)-1] + `, when: host.stage == "live"}`, hasFact: true,
			template: loop, want: refusesEntry,
		},
		{name: "the whole map in such a resource", resource: `/out: {content: "${toJSON(var.keys)}", when: host.stage == "live"}`, hasFact: true, want: refusesEntry},
		{name: "a named entry in such a resource", resource: `/out: {content: "${var.keys.db1.private}", when: host.stage == "live"}`, hasFact: true, want: "db1"},
		{name: "a variable has the key in such a resource", resource: `/out: {content: "${var.keys[var.peer].private}", when: host.stage == "live"}`, hasFact: true, want: "db1"},
		{name: "a template computes the key in such a resource", resource: late, template: "{{ keys[peer].private }}", hasFact: true, want: "db1"},
		{name: "the own entry in such a resource", resource: late, template: "{{ keys[inventory_hostname].private }}", hasFact: true},
		{
			name: "a role that a fact enables", hasFact: true, want: "db1",
			resource: content("") + "\n  - keyed: [a: {all: '${var.keys}', me: db1, when: host.stage == 'live'}]",
		},
		{
			name: "a for_each whose item a fact selects", hasFact: true, want: refusesEntry,
			resource: `"/${each.key}": {for_each: "${var.keys}", when: each.key == host.stage, content: "${each.value.private}"}`,
		},
		{
			name: "a for_each that a fact enables", hasFact: true, want: refusesEntry,
			resource: `"/${each.key}": {for_each: "${var.keys}", when: host.stage == "live", content: "${each.value.private}"}`,
		},
		{
			name: "a loop in a resource that the inventory enables", resource: now[:len(now)-1] + `, when: inventory.name == "web1"}`, hasFact: true,
			template: besideFact("{% for k in keys.values() %}{{ k.public }}{% endfor %}"), want: public,
		},
		{
			name: "a loop over a group", resource: now, hasFact: true, want: "web2",
			template: besideFact("{% for h in groups['web'] %}{{ keys[h].private }}{% endfor %}"),
		},
		{name: "a role gets the map and reads the own entry", resource: content("") + "\n  - keyed: [a: {all: '${var.keys}', me: '${inventory.name}'}]", hasFact: true},
	} {
		for kind, project := range listKeyProjects() {
			if kind == "inline" && c.name != "a named entry beside a fact" { // each value takes long to decrypt
				continue
			}
			t.Run(c.name+"/"+kind, func(t *testing.T) {
				resources := []string{`/own: {content: "${var.keys[inventory.name].private}"}`}
				if c.resource != "" {
					resources = append(resources, c.resource)
				}
				manifest := head
				if c.hasFact {
					manifest, resources = head+ownFact, append([]string{`/stage: {content: "${host.stage}"}`}, resources...)
				}
				maps.Copy(project, files{
					"settle.yaml": manifest + declares("file", resources...), "late.j2": c.template,
					"inventory": "[web]\nweb1\nweb2\n[db]\ndb1\n", "types/keyed/type.yaml": role,
				})
				if got := listSentEntries(t, project); got != c.want {
					t.Errorf("web1 gets %q, want %q", got, c.want)
				}
			})
		}
	}
}

// listSentEntries returns the marks of the other hosts' keys that web1 gets, or refusesEntry.
func listSentEntries(t *testing.T, project files) string {
	t.Helper()
	p, refused := open(t, project)
	if refused != nil {
		t.Fatal(refused)
	}
	if problems, refused := p.Check(t.Context()); refused != nil {
		wantOne(t, problems, "is not sent to web1, because no expression names that key")
		return refusesEntry
	}
	v := prepareHost(t, p, 0)
	var values []string
	if strings.Contains(project["group_vars/all.yml"], "!vault") {
		for _, text := range strings.Fields("web1 web2 db1 pubweb2 pubdb1") {
			values = append(values, seal("the-"+text, password))
		}
	}
	got := listMarked(listFiles(v.Request) + " " + askForAll(t, v, project, values...))
	return strings.Join(strings.Fields(strings.NewReplacer("pubweb1", "", "web1", "").Replace(got)), " ")
}
