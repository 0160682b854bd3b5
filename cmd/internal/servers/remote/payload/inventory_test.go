package payload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
)

func joinValues(list []manifests.ValueFile) (text string) {
	for _, file := range list {
		text += string(file.Bytes) + "\n"
	}
	return text
}

func TestVariablesOfAnAnsibleInventoryThatAHostGets(t *testing.T) {
	const values = "alpha: the-alpha\nbeta: the-beta\nboth: '{{ alpha }} {{ beta }}'\nkey_live: the-live\nansible_become_password: the-sudo\n" +
		`picked: "{{ lookup('vars', 'key_' ~ 'live') }}"`
	for _, c := range []struct {
		name, manifest, template string
		want, note               string
	}{
		{name: "those that the manifest's files mention", manifest: "vars: {alpha: ''}\n", want: "alpha"},
		{name: "those to which they refer", manifest: "vars: {both: ''}\n", want: "alpha beta"},
		{name: "a name beside a minus", manifest: rendersJinja, template: "{# 1-beta #}", want: "beta"},
		{name: "those that it looks up", manifest: "vars: {picked: ''}\n" + writes("${var.picked}"), want: "live"},
		{name: "all if a lookup may depend on a fact of your own", manifest: ownFact + rendersJinja, template: "{{ lookup('vars', 'key_' ~ host.stage) }}", want: "alpha beta live", note: "all of its clear variables"},
		{name: "a lookup in a comment does not count", manifest: ownFact + rendersJinja, template: "{{ host.stage }} {# lookup('vars', x) #}"},
		{name: "with an include on the host, all but Ansible's passwords", manifest: "include: /etc/site.yaml\n", want: "alpha beta live", note: "all of its clear variables"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := prepareHost(t, openValid(t, files{"settle.yaml": c.manifest, "out.j2": c.template, "group_vars/all.yml": values}), 0)
			if got := listMarked(joinValues(v.VarFiles)); got != c.want {
				t.Errorf("the host gets %q, want %q", got, c.want)
			}
			wantOne(t, v.Notes(), c.note)
		})
	}
}

func TestListAndGraphShowTheFirstHost(t *testing.T) {
	p := openValid(t, files{"settle.yaml": "vars: {a: ''}\n", "hosts.yaml": "hosts: {web1: {vars_from: a.yaml}, db1: {vars: {a: the-db}}}", "a.yaml": "a: the-web"}, withYAMLHosts)
	var in manifests.Inputs
	p.Supply(&in)
	if got := listMarked(joinValues(in.VarFiles)); got != "web" || in.Inventory().Name != "web1" {
		t.Errorf("got %q of %s", got, in.Inventory().Name)
	}
}

func TestValuesOfAnotherHost(t *testing.T) {
	const unnamed = "no file of the manifest names"
	for _, c := range []struct {
		name, text, variable string
		more                 files
		want                 string
	}{
		{name: "a host receives a value that the manifest reads", text: "hostvars zone", variable: "zone", want: "the-zone"},
		{name: "none that no file names", text: "hostvars", variable: "zone", want: unnamed},
		{name: "none if no file reads other hosts", text: "zone", variable: "zone", want: unnamed},
		{name: "the groups of a host need no name", text: "hostvars", variable: "group_names", want: "db"},
		{name: "a fact with a computed name is not set", text: "hostvars", variable: "ansible_eth0", want: "{}"},
		{name: "a variable that the host lacks is not set", text: "hostvars other", variable: "other", want: "{}"},
		{name: "a gathered fact", text: "hostvars", variable: outside.FactVariable + "hostname", more: files{"inventory.facts.yaml": gathered}, want: "the-db"},
		{name: "no secret variable", text: "hostvars", variable: "token", want: "is secret"},
		{name: "no password of Ansible", text: "hostvars ansible_password", variable: "ansible_password", want: "is secret"},
		{name: "no encrypted value", text: "hostvars zone", variable: "zone", more: files{"host_vars/db1.yml.age": "zone: the-hidden"}, want: "is in host_vars/db1.yml.age"},
		{name: "a clear value that overrides an encrypted one", text: "hostvars zone", variable: "zone", more: files{"group_vars/all.yml.age": "zone: the-hidden"}, want: "the-zone"},
		{name: "no value that a closed file may hold", text: "hostvars other", variable: "other", more: files{"host_vars/db1/a.yml.age": "-> ../../a.own.age", "a.own.age": "b: 1"}, want: "may be in"},
		{name: "a value that looks up a file of all hosts", text: "hostvars motd", variable: "motd", more: files{"text": "the-text, and more"}, want: "the-text"},
		{name: "none that looks up a private key", text: "hostvars motd", variable: "motd", more: files{"text": privateKey}, want: "it holds a private key"},
	} {
		t.Run(c.name, func(t *testing.T) {
			project := files{
				"settle.yaml":       "name: shop\nvars: {token: {secret: true, default: none-yet}}\n" + writes(c.text),
				"group_vars/db.yml": "zone: the-zone\ntoken: the-token\nansible_password: the-password\nmotd: \"{{ lookup('file', 'text') }}\"\n",
			}
			maps.Copy(project, c.more)
			answer := prepareHost(t, openValid(t, project), 0).Answer(wire.Question{Name: c.variable, Hosts: []string{"db1"}})
			got := cmp.Or(answer.Values[0].YAML+answer.Values[0].Problem, "{}")
			if !strings.Contains(got, c.want) || listMarked(got) != listMarked(c.want) {
				t.Errorf("got %+v, want %q", answer.Values, c.want)
			}
		})
	}
}

func TestWhatAHostKnowsOfTheInventory(t *testing.T) {
	project := files{"settle.yaml": writes("groups"), "group_vars/all.yml": seal("a: 1", password)}
	v := prepareHost(t, openValid(t, project, withoutPassword), 0)
	if got := fmt.Sprint(v.Inventory.ClosedVaults); got != "[group_vars/all.yml]" {
		t.Errorf("the closed vaults are %s", got)
	}
	if got := v.Answer(wire.Question{}).Groups; len(got) != len(v.Inventory.GroupNames) || len(got) == 0 {
		t.Errorf("the groups are %v", got)
	}
}

func TestAFactThatWasNotGatheredIsListedOnce(t *testing.T) {
	p := openValid(t, files{"settle.yaml": writes("${inventory.hosts.db2.facts.hostname}"), "inventory": twoHosts + "db2\n"})
	wantOne(t, p.ListMissingFacts(), "settle gather")
}

func TestHostsThatAreStopped(t *testing.T) {
	closed := seal("alpha: 1", password)
	withVar := func(_ *testing.T, o *Options) { o.Inputs.Vars = []manifests.Given{{Key: "alpha", Text: "2"}} }
	withFile := func(_ *testing.T, o *Options) {
		o.Inputs.VarFiles = []manifests.ValueFile{{Path: "given.yaml", Bytes: []byte("alpha: 2")}}
	}
	for _, c := range []struct {
		name, file, text string
		option           option
		want             string
	}{
		{"a closed vault might override a variable", "group_vars/web.yml", closed, nil, "group_vars/web.yml: it may hold alpha"},
		{"--var outranks the vault", "group_vars/web.yml", closed, withVar, "<nil>"},
		{"--var-file outranks the vault", "group_vars/web.yml", closed, withFile, "<nil>"},
		{"a login setting cannot come from an .age file", "group_vars/web.yml.age", "ansible_user: ana", nil, "group_vars/web.yml.age sets a part of the login"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := openValid(t, files{"settle.yaml": "vars: {alpha: 0}\n", c.file: c.text}, withoutPassword, c.option)
			p.StopForVaults()
			if got := fmt.Sprint(p.selected[0].Stopped); !strings.HasPrefix(got, c.want) {
				t.Errorf("web1: got %s, want %s", got, c.want)
			}
			if got := p.selected[1].Stopped; got != nil {
				t.Errorf("db1: got %v", got)
			}
		})
	}
}

func TestAClosedVaultStopsATemplateWithAFallback(t *testing.T) {
	for template, isStopped := range map[string]bool{
		"{{ alpha | default('changeme') }}":                   true,
		"{% if alpha is defined %}{{ alpha }}{% endif %}":     true,
		"{{ 'none' if alpha is not defined else alpha }}":     true,
		"# the default, as defined by {{ 'settle' | upper }}": false,
	} {
		t.Run(template, func(t *testing.T) {
			project := files{"settle.yaml": rendersJinja, "out.j2": template, "group_vars/web.yml": seal("alpha: 1", password)}
			p := openValid(t, project, withoutPassword)
			p.StopForVaults()
			if got := p.selected[0].Stopped; (got != nil) != isStopped {
				t.Errorf("web1: got %v", got)
			}
			if got := p.selected[1].Stopped; got != nil {
				t.Errorf("db1: got %v", got)
			}
		})
	}
}

func TestWarningsOfTheInventory(t *testing.T) {
	const declares = "vars: {domain: a}\n"
	for _, c := range []struct {
		name, manifest, values string
		option                 option
		want                   string
		isWarning              bool
	}{
		{name: "a variable that settle reads", manifest: declares, values: "domain: b"},
		{name: "a login setting", manifest: declares, values: "ansible_ssh_user: ana"},
		{name: "ansible_password has no effect", manifest: declares, values: "ansible_password: abc", want: "from group_vars and host_vars; ssh asks on a terminal"},
		{name: "a misspelt variable", manifest: declares, values: "domian: b", want: `no variable is called domian; did you mean "domain"?`},
		{name: "not beside the right name", manifest: declares, values: "domain: a\ndomains: b"},
		{name: "not one that the manifest mentions", manifest: declares + "# domains\n", values: "domains: b"},
		{name: "a closed vault", manifest: declares, values: seal("a: 1", password), option: withoutPassword, want: "group_vars/all.yml", isWarning: true},
		{name: "--ssh gives no groups", manifest: declares + "hosts: inventory\n", option: withSSH, want: "select them with --limit", isWarning: true},
		{name: "ansible_become and options of ssh are read", manifest: declares, values: "ansible_become: true\nansible_ssh_common_args: -4"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := openValid(t, files{"settle.yaml": c.manifest, "group_vars/all.yml": c.values}, c.option).WarnOfInventory()
			wantOne(t, got, c.want)
			if len(got) > 0 && got[0].Note == c.isWarning {
				t.Errorf("it is a note: %t", got[0].Note)
			}
		})
	}
}

func TestTwoNamesForOneLogin(t *testing.T) {
	for _, c := range []struct{ name, inventory, want string }{
		{"each would prune the objects of the other", "a ansible_host=Web1\nb ansible_host=web1\n", "b and a have the same address"},
		{"another port is another login", "a ansible_host=web1\nb ansible_host=web1 ansible_port=2222\n", ""},
		{"a stopped host does not count", "a ansible_host=web1\nb ansible_host=web1 ansible_connection=docker\n", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantOne(t, openValid(t, files{"settle.yaml": "", "inventory": c.inventory}).FindDoubles(), c.want)
		})
	}
}

func TestTheLoginInSettlesYAML(t *testing.T) {
	p := openValid(t, files{"settle.yaml": "", "hosts.yaml": "hosts: {web1: {user: ana, port: 2222, vars_from: a.yaml.age}}", "a.yaml.age": "ansible_host: other"}, withYAMLHosts)
	if err := p.selected[0].Stopped; err != nil {
		t.Errorf("a variable is no login setting there, but: %v", err)
	}
	if got := prepareHost(t, p, 0).Inventory.Names; !slices.Contains(got, "ansible_port") || !slices.Contains(got, "ansible_user") {
		t.Errorf("a template can read only %q", got)
	}
}

func TestWithSSHAnsibleManagedIsThatOfTheManifest(t *testing.T) {
	p := openValid(t, files{"settle.yaml": ""}, withSSH, func(_ *testing.T, o *Options) {
		o.Inputs.AnsibleManaged = func(manifest string) outside.Managed { return outside.Managed{Text: "beside " + manifest} }
	})
	if got := prepareHost(t, p, 0).Inventory.Managed.Text; got != "beside settle.yaml" {
		t.Errorf("got %q", got)
	}
}

func TestHashBehaviourMergeReachesAHostWithoutValues(t *testing.T) {
	p := openValid(t, files{"settle.yaml": ""})
	p.selected[0].MergedBy = "ansible.cfg"
	if got := prepareHost(t, p, 0).VarFiles; len(got) != 1 || !got[0].MergesMaps {
		t.Errorf("got %+v", got)
	}
}

func TestAFileForAnOutdatedListOfRecipientsHasANote(t *testing.T) {
	var list string
	for range 2 {
		key, err := age.GenerateX25519Identity()
		must(t, err)
		list += key.Recipient().String() + "\n"
	}
	p := openValid(t, files{"settle.yaml": "", "group_vars/.recipients": list, "group_vars/all.yml.age": "a: 1"})
	wantOne(t, p.WarnOfInventory(), "rekey")
}
