package payload

import (
	"maps"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
)

// lookUpEach returns the variable keys, which looks up NAME.EXTENSION for each of the two hosts.
func lookUpEach(extension string) string {
	const text = `keys: {web1: "{{ lookup('file', 'web1.EXT') }}", db1: "{{ lookup('file', 'db1.EXT') }}"}` + "\n"
	return strings.ReplaceAll(text, "EXT", extension)
}

func TestAHostGetsOnlyTheFilesOfItsMapEntries(t *testing.T) {
	const (
		own, both = "web1.key", "db1.key web1.key"
		values    = "group_vars/all.yml"
		declared  = "vars: {keys: {type: map}}\n"
		peers     = "{{ keys[inventory_hostname].key }}{% for k in keys.values() %}{{ k.pub }}{% endfor %}"
		pairs     = `keys:
  web1: {key: "{{ lookup('file', 'web1.key') }}", pub: "{{ lookup('file', 'web1.pub') }}"}
  db1: {key: "{{ lookup('file', 'db1.key') }}", pub: "{{ lookup('file', 'db1.pub') }}"}`
		indirect = `keys: {web1: "{{ a }}", db1: "{{ b }}"}
a: "{{ lookup('file', 'web1.key') }}"
b: "{{ lookup('file', 'db1.key') }}"`
		inManifest = `vars:
  keys: {default: {web1: '${jinja.lookup("file", "web1.key")}', db1: '${jinja.lookup("file", "db1.key")}'}}
`
	)
	readsOwn := writes("${var.keys[inventory.name]}")
	byGroup := strings.NewReplacer("web1:", "web:", "db1:", "db:").Replace(lookUpEach("key"))
	for _, c := range []struct {
		name    string
		project files
		sent    string
	}{
		{"a template reads the host's entry", files{}, own},
		{"an expression reads it", files{"settle.yaml": declared + readsOwn}, own},
		{"a fact selects it", files{"out.j2": "{{ keys[ansible_hostname] }}"}, own},
		{"the keys are groups", files{values: byGroup, "out.j2": "{{ keys[group_names[0]] }}"}, own},
		{"git ignores the files", files{".gitignore": "*.key", "web1.key": "a", "db1.key": "b"}, own},
		{"the entries read other variables", files{values: indirect}, own},
		{"the map is in a vault", files{values: seal(lookUpEach("key"), password)}, own},
		{"the map is in the manifest", files{values: "", "settle.yaml": inManifest + readsOwn}, own},
		{"the host lists the names", files{"out.j2": "{{ keys | list }}{{ keys[inventory_hostname] }}"}, own},
		{"the run changes the hostname", files{
			"settle.yaml": declared + rendersJinja + "  - hostname: [new: {}]\n",
			"out.j2":      "{{ ansible_hostname }}{{ keys[inventory_hostname] }}",
		}, own},
		{"the manifest is invalid on the host", files{"out.j2": "{{ keys[ansible_hostname] }}{{ 1 / 0 }}"}, own},
		{"the host reads all public keys", files{
			values: pairs, "out.j2": peers, ".gitignore": "*.pub", "web1.pub": "a", "db1.pub": "b",
		}, "db1.pub web1.key web1.pub"},
		{"the host reads another entry", files{"out.j2": "{{ keys.db1 }}"}, both},
		{"the host loops over the map", files{"out.j2": "{% for k in keys.values() %}{{ k }}{% endfor %}"}, both},
		{"an entry is named behind a declared fact", files{
			"settle.yaml": ownFact + declared + rendersJinja,
			"out.j2":      "{{ keys[inventory_hostname] }}{% if host.stage %}{{ keys.db1 }}{% endif %}",
		}, both},
	} {
		t.Run(c.name, func(t *testing.T) {
			project := files{
				"settle.yaml": declared + rendersJinja, "out.j2": "{{ keys[inventory_hostname] }}",
				values: lookUpEach("key"), "web1.key": privateKey, "db1.key": privateKey,
			}
			maps.Copy(project, c.project)
			got := listFiles(prepareHost(t, openValid(t, project), 0).Request)
			if got = strings.ReplaceAll(got, "out.j2 ", ""); got != c.sent {
				t.Errorf("the host gets %q, want %q", got, c.sent)
			}
		})
	}
}

func TestAHostCanDecryptOnlyTheFilesOfItsMapEntries(t *testing.T) {
	own, other := seal("the-web", password), seal("the-db", password)
	for name, code := range map[string]string{
		"by name":       "keys[inventory_hostname]",
		"by a fact":     "keys[ansible_hostname]",
		"behind a fact": "keys[inventory_hostname] if ansible_hostname == 'web1' else ''",
	} {
		t.Run(name, func(t *testing.T) {
			v := prepareHost(t, openValid(t, files{
				"settle.yaml":        "vars: {own: ''}\n" + writes("${var.own}"),
				"group_vars/all.yml": lookUpEach("vault") + `own: "{{ ` + code + ` }}"`,
				"web1.vault":         own, "db1.vault": other,
			}), 0)
			decrypt := func(data string) string { return string(v.Decrypt(site.Digest([]byte(data))).Text) }
			if got := decrypt(own) + decrypt(other); got != "the-web" {
				t.Errorf("the host gets %q", got)
			}
		})
	}
}
