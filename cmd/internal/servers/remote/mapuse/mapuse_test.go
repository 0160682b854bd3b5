package mapuse_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/mapuse"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
)

// split returns a pending template, preceded by the passages of the YAML before a line of three hyphens.
func split(text string) (passages []outside.Passage) {
	if yaml, template, hasYAML := strings.Cut(text, "\n---\n"); hasYAML {
		passages, text = outside.ListPassages(parse.Parse("a.yaml", []byte(yaml), entry.NewSink("a.yaml"))), template
	}
	return mapuse.Unevaluated(append(passages, outside.Passage{File: "t.j2", Text: text, State: outside.Pending}), nil, nil)
}

func TestHowATextReadsThePrivateKeyOfAnotherHost(t *testing.T) {
	path := []mapuse.Key{{Name: "web2", IsForeign: true, Groups: []string{"all", "web"}}, {Name: "private"}}
	for want, texts := range map[mapuse.Reach][]string{
		mapuse.None: {
			`${var.keys[inventory.name]}`, `{{ keys[ inventory_hostname ].private }}`, `{{ keys.get(inventory_hostname, '') }}`,
			`${var.keys.web3}`, `${var.keys.web2.public}`, `${var.keys[host.primary].public}`, `{{ keys[group_names[0]] }}`,
			`${len(var.keys)}`, `inventory.name in var.keys`, `{{ keys | length }}`, `{% if keys is defined %}`,
			`{% if keys %}`, `{% for name in keys %}{{ name }}{% endfor %}`, `{{ keys.keys() | join }}`,
			`{% for h in groups['db'] %}{{ keys[h] }}{% endfor %}`, `{% for h in keys %}{{ keys[h].public }}{% endfor %}`,
			`{# {{ keys }} #}`, `${var.keys_dir}`, `{{ ssh_keys }} {{ user.keys() }} {{ 'the keys are' }}`, "keys",
			`{% set keys = 1 %}`, `{% set all = keys %}{{ all[inventory_hostname | lower] }}`,
			`{% for k in (keys | default({})).values() %}{{ k.public }}{% endfor %}{% for k in ports %}{{ k }}{% endfor %}`,
			`{% for h in groups.all %}{% set p = keys[h] %}{{ p.public }}{% endfor %}`,
			`{% for h in keys %}{% set p = keys[h] %}{{ p.public }}{% endfor %}{% for p in users %}{{ p.private }}{% endfor %}`,
			`{% for h in keys %}{% set p = keys[h] %}{% if h == inventory_hostname %}{{ p.private }}{% endif %}{% endfor %}`,
			`{% for p in keys.values() %}{% for p in users %}{{ p.private }}{% endfor %}{% endfor %}`,
			`{% for p in keys | dict2items %}{{ p.key }}{{ p.value.public }}{% endfor %}`,
			`{% for n, p in keys.items() %}{% if n == inventory_hostname %}{{ p.private }}{% else %}{{ p.public }}{% endif %}{% endfor %}`,
			"all: '{{ keys | default({}) }}'\n---\n{{ all[inventory_hostname] }}", "unused: '{{ keys | to_json }}'\n---\n{{ other }}",
			"resources: [role: [a: {all: '${var.keys}'}]]\n---\n${var.all[inventory.name]}",
		},
		mapuse.Whole: {
			`${toJSON(var.keys)}`, `{{ keys | to_json }}`, `{{ keys.values() | join }}`, `{{ lookup('vars', name) }}`,
			"all: '{{ keys }}'\n---\n{{ all | to_json }}", "all: {a: '{{ keys }}'}\n---\n{{ all.a.web2 }}",
			`{% for h in keys %}{{ show(keys[h]) }}{% endfor %}`,
		},
		mapuse.Computed: {
			`${var.keys[host.primary]}`, `{{ keys[peer].private }}`, `{% for h in peers %}{{ keys[h] }}{% endfor %}`,
			`{% for h in groups.db + peers %}{{ keys[h].private }}{% endfor %}`,
			`{% for h, k in keys.items() if h == host.primary %}{{ k.private }}{% endfor %}`,
			`{% if is_hub and host.stage == 'prod' %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% if hub is defined %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% if host.stage == 'prod' %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% if host.hostname == 'db1' %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% for name, host in keys.items() if host.site == site %}{{ host.private }}{% endfor %}`,
			`{% for host in keys %}{% if host.startswith('web1') %}{{ keys[host].private }}{% endif %}{% endfor %}`,
			"peers: '{% for p in keys.values() %}{{ p.private }}{% endfor %}'\n---\n{% if is_hub %}{{ peers }}{% endif %}",
			`{% set all %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endset %}`,
			`{% for n, p in keys.items() if not (p.a and n == inventory_hostname and p.b) %}{{ p.private }}{% endfor %}`,
			`{% macro all() %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endmacro %}`,
			`{% if keys[inventory_hostname].is_hub is defined %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% for n, p in keys.items() if is_hub or p.site and n == inventory_hostname %}{{ p.private }}{% endfor %}`,
			`{% if is_hub %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% if 'db' in group_names %}{% for h in keys %}{{ keys[h].private }}{% endfor %}{% endif %}`,
		},
		mapuse.Looped: {
			`{% if keys is defined %}{% for n, p in keys.items() %}{{ p.private }}{% endfor %}{% endif %}`,
			`{% for h in groups['all'] if h in keys %}{{ keys[h].private }}{% endfor %}`,
			`{% for n, p in keys.items() if n != inventory_hostname and p.public is defined %}{{ p.private }}{% endfor %}`,
			`{% set a = 1 %}{% for p in keys.values() if p['private'] is defined %}{{ p.private }}{% endfor %}`,
			`{% macro a() %}{% endmacro %}{% for p in keys.values() %}{{ p.private }}{% endfor %}`,
			`{% for h in keys %}{{ keys[h].private }}{% endfor %}`, `{% for h in (groups.web | sort) %}{{ keys[h].private }}{% endfor %}`,
			`{% for h in groups["db"] | union(groups["web"]) %}{{ keys[h].private }}{% endfor %}`,
			`{% for h, k in keys.items() if h != inventory_hostname %}{{ k.private }}{% endfor %}`,
			"resources: [role: [a: {for_each: '${var.keys}', key: '${each.value}'}]]\n---\n${var.key.private}",
		},
		mapuse.Named: {
			`${var.keys.web2}`, `${var.keys["web2"].private}`, `{{ keys['web2'] }}`, `{{ lookup("vars","keys").web2 | b64encode }}`,
			`{{ vars['keys'].web2 }}`, `{{ hostvars[inventory_hostname].keys.web2 }}`,
		},
	} {
		for _, text := range texts {
			got := mapuse.None
			for _, use := range mapuse.Find("keys", split(text)) {
				got = max(got, use.Reach(path))
			}
			if got != want {
				t.Errorf("%s has the reach %d, want %d", text, got, want)
			}
		}
	}
}
