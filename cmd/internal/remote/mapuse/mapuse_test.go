package mapuse_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/remote/mapuse"
)

func TestHowATextReadsThePrivateKeyOfAnotherHost(t *testing.T) {
	path := []mapuse.Key{{Name: "web2", IsForeign: true, Groups: []string{"all", "web"}}, {Name: "private"}}
	for want, texts := range map[mapuse.Reach][]string{
		mapuse.None: {
			`${var.keys[inventory.name]}`, `{{ keys[ inventory_hostname ].private }}`, `{{ keys.get(inventory_hostname, '') }}`,
			`${var.keys.web3}`, `${var.keys.web2.public}`, `${var.keys[host.primary].public}`, `{{ keys[group_names[0]] }}`,
			`${len(var.keys)}`, `when: inventory.name in var.keys`, `{{ keys | length }}`, `{% if keys is defined %}`,
			`{% if keys %}`, `{% for name in keys %}{{ name }}{% endfor %}`, `{{ keys.keys() | join }}`,
			`{% for h in groups['db'] %}{{ keys[h] }}{% endfor %}`, `{% for h in keys %}{{ keys[h].public }}{% endfor %}`,
			`{# {{ keys }} #}`, "# see var.keys", `${var.keys_dir}`, `{{ ssh_keys }} {{ user.keys() }} {{ 'keys' }}`, "keys",
			`{% set keys = 1 %}`,
		},
		mapuse.PassedOn: {
			"all: \"{{ keys }}\"\nown: \"{{ all[inventory_hostname] }}\"",
			`{% for k in keys.values() %}{{ k.public }}{% endfor %}`, "for_each: ${var.keys}\ncontent: ${each.value.public}",
			"- role: [a: {all: '${var.keys}'}]\n${var.all[inventory.name]}",
		},
		mapuse.Whole: {
			`${toJSON(var.keys)}`, `{{ keys | to_json }}`, `{{ keys.values() | join }}`, "content: ${var.keys}",
			"all: \"{{ keys }}\"\nown: \"{{ all | to_json }}\"",
		},
		mapuse.Computed: {
			`${var.keys[host.primary]}`, `{{ keys[peer].private }}`, `{% for h in peers %}{{ keys[h] }}{% endfor %}`,
		},
		mapuse.Looped: {
			`{% for h in keys %}{{ keys[h] }}{% endfor %}`, `{% for h in groups.web %}{{ keys[h].private }}{% endfor %}`,
			`{% for h, k in keys.items() %}{{ k.private }}{% endfor %}`, "for_each: ${var.keys}\ncontent: ${each.value}",
			`{% for pair in keys | dict2items %}`,
		},
		mapuse.Named: {`${var.keys.web2}`, `${var.keys["web2"].private}`, `'${var.keys[''web2'']}'`, `{{ keys['web2'] }}`},
	} {
		for _, text := range texts {
			got := mapuse.None
			for _, use := range mapuse.Find("keys", []string{text}) {
				got = max(got, use.Reach(path))
			}
			if got != want {
				t.Errorf("%s has the reach %d, want %d", text, got, want)
			}
		}
	}
}
