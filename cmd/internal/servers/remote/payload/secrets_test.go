package payload

import (
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests/outside"
)

// askForAll has a host ask for the clear text of each file of a project and of some !vault values. It returns all answers.
func askForAll(t *testing.T, v visit, project files, values ...string) (answers string) {
	t.Helper()
	for name := range project {
		data, err := os.ReadFile(name)
		must(t, err)
		values = append(values, string(data))
	}
	for _, data := range values {
		answers += string(v.Decrypt(site.Digest([]byte(data))).Text) + "\n"
	}
	return answers
}

func TestDecryptedValuesThatAHostGets(t *testing.T) {
	const (
		head     = "vars: {a: '', b: '', c: '', keys: {}, users: []}\nvars_from: secrets.yaml.age\n"
		onlyHost = "the manifest depends on what only the host knows"
	)
	common := files{
		"secrets.yaml.age": "a: the-a\nb: the-b\nc: the-c\nkeys: {web1: the-web1, db1: the-db1, gone: the-gone}\nusers: [{name: the-ana, password: the-abc, role: the-admin}]\n",
		"tls.key.age":      "the-key",
		"unused.age":       "the-unused",
	}
	rename := "  - hostname: [new: {}]\n"
	for _, c := range []struct {
		name, manifest string
		more           files
		want, note     string
	}{
		{name: "only the values that its resources need", manifest: writes("${var.a}"), want: "a"},
		{name: "no value that another one overrides", manifest: writes("${var.a}"), more: files{"host_vars/web1.yml": "a: plain"}},
		{name: "no values for a disabled resource", manifest: declares("file", `/a: {content: "${var.a}"}`, `/b: {content: "${var.b}", when: false}`), want: "a"},
		{name: "a fact decides which resource is disabled", manifest: declares("file", `/a: {content: "${var.a}", when: host.hostname == "web1"}`, `/b: {content: "${var.b}", when: host.hostname == "db1"}`), want: "a"},
		{name: "a source with decrypt", manifest: declares("file", "/key: {source: tls.key.age, decrypt: true}"), want: "key"},
		{name: "no source of a disabled resource", manifest: declares("file", "/key: {source: tls.key.age, decrypt: true, when: false}")},
		{name: "no file of another host", manifest: writes("${var.a}"), more: files{"host_vars/web1.yml.age": "a: the-own", "host_vars/db1.yml.age": "a: the-other"}, want: "own"},
		{name: "of a map, no entry that names another host", manifest: writes("${var.keys[inventory.name]}"), want: "gone web1"},
		{name: "the entry of another host if it reads that entry", manifest: writes("${var.keys.db1}"), want: "db1 gone web1"},
		{
			name: "of a disabled loop, the strings in the resource names", want: "ana",
			manifest: declares("file", `"/home/${each.value.name}": {content: "${each.value.password}", for_each: "${var.users}", when: false}`),
		},
		{
			name: "of a disabled loop that filters by a secret, all values, with a note", want: "abc admin ana", note: "its resources that are off need some of them to load: users",
			manifest: declares("file", `"/home/${each.value.name}": {content: "${each.value.password}", for_each: "${filter(var.users, .role == 'the-' + 'admin')}", when: false}`),
		},
		{name: "with a fact of your own, every variable that its files mention", manifest: ownFact + writes("${var.a} ${host.stage}"), want: "a abc admin ana b c gone web1", note: onlyHost + ", such as a declared fact: b, c, keys and 1 more"},
		{name: "also then, no source of a disabled resource", manifest: ownFact + declares("file", `/a: {content: "${host.stage}"}`, "/key: {source: tls.key.age, decrypt: true, when: false}"), want: "a abc admin ana b c gone web1", note: onlyHost},
		{
			name: "a template sees the new host name too", manifest: rendersJinja + rename, want: "a abc admin ana b c gone web1", note: onlyHost,
			more: files{"out.j2": "{{ host.hostname }} {{ b if ansible_fqdn == 'new' else a }}"},
		},
		{name: "after a new host name with the same values, only those", manifest: writes("${var.a} ${host.hostname}") + rename, want: "a"},
		{
			name: "if other values apply to the new host name, every variable that its files mention", want: "a abc admin ana b c gone web1", note: onlyHost,
			manifest: declares("file", `/a: {content: "${var.a}", when: host.hostname == "web1"}`, `/b: {content: "${var.b}", when: host.hostname == "new"}`) + rename,
		},
		{name: "a template reads a fact that its host was asked for", manifest: rendersJinja, more: files{"out.j2": "{{ a if ansible_service_mgr == 'systemd' else 'none' }}"}, want: "a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			project := files{"settle.yaml": head + c.manifest}
			maps.Copy(project, common)
			maps.Copy(project, c.more)
			v := prepareHost(t, openValid(t, project), 0)
			if got := listMarked(askForAll(t, v, project)); got != c.want {
				t.Errorf("the host gets %q, want %q", got, c.want)
			}
			wantOne(t, v.Notes(), c.note)
		})
	}
}

func TestAHostWhoseReadsCannotBeForeseen(t *testing.T) {
	const values = "used: the-used\nskipped: the-skipped\nunnamed: the-unnamed\nansible_become_password: the-sudo\n"
	for _, c := range []struct {
		name, manifest, template, want string
	}{
		{"it gets no variable that no file mentions", ownFact + rendersJinja, "{{ used if host.stage else skipped }}", "skipped used"},
		{"a template computes the name of a fact", rendersJinja, "{{ used if ansible_facts['service' ~ '_mgr'] | default('') else skipped }}", "skipped used"},
		{"with an include on the host it gets all but Ansible's passwords", "include: /etc/site.yaml\n", "", "skipped unnamed used"},
	} {
		t.Run(c.name, func(t *testing.T) {
			project := files{"settle.yaml": "vars: {used: '', skipped: ''}\n" + c.manifest, "out.j2": c.template, "group_vars/all.yml.age": values}
			v := prepareHost(t, openValid(t, project), 0)
			if got := listMarked(askForAll(t, v, project)); got != c.want {
				t.Errorf("the host gets %q, want %q", got, c.want)
			}
		})
	}
}

func TestVaultValues(t *testing.T) {
	used, off, unread := seal("the-used", password), seal("the-off", password), seal("the-unread", password)
	project := files{
		"settle.yaml":        "vars: {used: '', disabled: ''}\n" + declares("file", `/a: {content: "${var.used}"}`, `/b: {content: "${var.disabled}", when: false}`),
		"group_vars/all.yml": "used: " + inline(used) + "\ndisabled: " + inline(off) + "\nunread: " + inline(unread) + "\n",
	}
	v := prepareHost(t, openValid(t, project), 0)
	if got := listMarked(askForAll(t, v, project, used, off, unread)); got != "used" {
		t.Errorf("the host gets %q", got)
	}

	// A host can redact only the secrets that it has received. A message that quotes nothing of it may come first.
	v.Redact(&wire.Message{})
	line := wire.Message{Log: "the-used the-off the-unread the-plain"}
	v.Redact(&line)
	if got := listMarked(line.Log); got != "plain" {
		t.Errorf("the output shows %q", got)
	}
}

func TestTheAdminsMachineRedactsTheSecretsOfAFile(t *testing.T) {
	v := prepareHost(t, openValid(t, files{"settle.yaml": "vars: {a: ''}\nvars_from: a.yaml.age\n" + writes("${var.a}"), "a.yaml.age": "a: the-secret"}), 0)
	line := wire.Message{Log: "the-secret the-plain"}
	v.Redact(&line)
	if line.Log != "*** the-plain" {
		t.Errorf("got %q", line.Log)
	}
}

func TestWhyAHostGetsNoClearText(t *testing.T) {
	for _, c := range []struct{ name, file, text, want string }{
		{"the file is not of this host", "unused.age", "a", "only those of this host"},
		{"only the host has the key", "source.own.age", "a", "no key opens it"},
		{"the vault has another password", "source.vault", seal("a", "wrong"), "password"},
	} {
		t.Run(c.name, func(t *testing.T) {
			manifest := writes("a")
			if strings.HasPrefix(c.file, "source") {
				manifest = declares("file", "/out: {decrypt: true, source: "+c.file+"}")
			}
			v := prepareHost(t, openValid(t, files{"settle.yaml": manifest, c.file: c.text}), 0)
			data, err := os.ReadFile(c.file)
			must(t, err)
			if got := v.Decrypt(site.Digest(data)); got.Text != nil || !strings.Contains(got.Error, c.want) {
				t.Errorf("got %+v, want %q", got, c.want)
			}
		})
	}
}

func TestVaultValuesInAMapOfTheManifest(t *testing.T) {
	own, other := seal("the-own", password), seal("the-other", password)
	project := files{
		"settle.yaml": "vars: {keys: {}}\nvars_from: keys.yaml\n" + writes("${var.keys[inventory.name]}"),
		"keys.yaml":   "keys:\n  web1: " + inline(own) + "\n  db1: " + inline(other) + "\n",
	}
	v := prepareHost(t, openValid(t, project), 0)
	if got := string(v.Decrypt(site.Digest([]byte(other))).Text); got != outside.Withheld {
		t.Errorf("the entry of another host is %q", got)
	}
	if got := listMarked(askForAll(t, v, project, own)); got != "own" {
		t.Errorf("the host gets %q", got)
	}
}

func TestFactsSelectTheEncryptedFilesOfAHierarchy(t *testing.T) {
	project := files{
		"settle.yaml":        "vars: {a: none}\nhierarchy: ['${host.hostname}']\noverrides_from: data\n" + writes("${var.a}"),
		"data/web1.yaml.age": "a: the-own",
		"data/db1.yaml.age":  "a: the-other",
	}
	v := prepareHost(t, openValid(t, project), 0)
	if got := listMarked(askForAll(t, v, project)); got != "own" {
		t.Errorf("the host gets %q", got)
	}
	line := wire.Message{Log: "the-own"}
	v.Redact(&line)
	if line.Log != "***" {
		t.Errorf("the output shows %q", line.Log)
	}
}
