package payload

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

const gathered = "# settle gather writes this file\nshop: {db1: {hostname: the-db}}\n"

func withYAMLHosts(_ *testing.T, o *Options) {
	o.Sources = []string{"hosts.yaml"}
	o.Private = append(o.Private, "hosts.yaml")
}

func TestWhatIsRefusedBeforeTheManifestIsLoaded(t *testing.T) {
	inHome := func(t *testing.T, _ *Options) {
		t.Helper()
		dir, err := os.Getwd()
		must(t, err)
		t.Setenv("HOME", dir+"/ana")
	}
	for _, c := range []struct {
		name    string
		project files
		option  option
		code    int
		want    string
	}{
		{"a missing manifest", files{}, nil, exit.Unreadable, "no such file"},
		{"a missing file under vars_from", files{"settle.yaml": "", "hosts.yaml": "hosts: {web1: {vars_from: lost.yaml}}"}, withYAMLHosts, exit.Unreadable, "vars_from of web1: lost.yaml"},
		{"a manifest that .settleignore lists", files{"settle.yaml": "", ".settleignore": "*.yaml"}, nil, exit.Invalid, ".settleignore names it"},
		{"a directory that contains the home directory", files{"settle.yaml": "", "ana/.ssh/config": ""}, inHome, exit.Usage, "with your home directory"},
		{"not with a .settleignore", files{"settle.yaml": "", "ana/.ssh/config": "", ".settleignore": ""}, inHome, exit.OK, ""},
		{"not a home without .ssh, as in a pipeline", files{"settle.yaml": "", "ana/notes": ""}, inHome, exit.OK, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, refused := open(t, c.project, c.option)
			if exit.Code(exit.Ending{Refused: refused}) != c.code || !strings.Contains(fmt.Sprint(refused), c.want) {
				t.Errorf("got %v, want %d %q", refused, c.code, c.want)
			}
		})
	}
}

func TestSettleFirstValidatesTheManifestOnTheAdminsMachine(t *testing.T) {
	relative := files{"settle.yaml": declares("file", "out: {path: out, content: a}")}
	doubtful := files{"settle.yaml": declares("exec", "a: {command: 'true', refreshonly: true}")}
	copiesPassword := files{"settle.yaml": declares("file", "/out: {ensure: directory, source: etc, recurse: true}"), "etc/.vault_pass": "abc"}
	readsFact := "name: shop\n" + writes("${inventory.hosts.db1.facts.hostname}")
	for _, c := range []struct {
		name    string
		project files
		option  option
		want    string
	}{
		{"a mistake of all hosts appears once", files{"settle.yaml": writes("${var.lost}")}, nil, "lost"},
		{"each host is loaded with its own values", files{"settle.yaml": "vars: {a: {required: true}}\n" + writes("${var.a}"), "host_vars/web1.yml": "a: 1"}, nil, "required and not given"},
		{"settle refuses to manage a relative path", relative, nil, "--allow-relative"},
		{"unless you give --allow-relative", relative, func(_ *testing.T, o *Options) { o.AllowRelative = true }, ""},
		{"a local run may manage it", relative, func(_ *testing.T, o *Options) { o.IsLocal = true }, ""},
		{"a warning passes", doubtful, nil, ""},
		{"--strict refuses a warning", doubtful, func(_ *testing.T, o *Options) { o.Strict = true }, "refresh"},
		{"an absolute path refers to a file on the host", files{"settle.yaml": "include: /etc/site.yaml\n"}, nil, ""},
		{"a file that is never sent is an error", files{"settle.yaml": declares("file", "/out: {source: inventory}")}, nil, "the hosts do not get this file"},
		{"a copied directory with a possible password is an error", copiesPassword, nil, "may hold the password"},
		{"facts of other hosts work with the inventory file", files{"settle.yaml": readsFact, "inventory.facts.yaml": gathered}, nil, ""},
		{"a fact that was not gathered fails only its resources", files{"settle.yaml": readsFact}, nil, ""},
		{"settle refuses facts of other hosts with --ssh", files{"settle.yaml": readsFact}, withSSH, "other hosts"},
		{"with --ssh, a facts file shows that a template reads them", files{"settle.yaml": "name: shop\nhosts: inventory\n", "inventory.facts.yaml": gathered}, withSSH, "other hosts"},
		{"the facts file is never sent", files{"settle.yaml": declares("file", "/out: {source: inventory.facts.yaml}"), "inventory.facts.yaml": gathered}, nil, "the hosts do not get this file"},
		{"a stopped host is not loaded", files{"settle.yaml": "vars: {a: {required: true}}\n", "inventory": "web1 a=1\ndb1 ansible_connection=docker\n"}, nil, ""},
		{"a local run sends no file, so it misses none", copiesPassword, func(_ *testing.T, o *Options) { o.IsLocal = true }, ""},
		{"a broken facts file stops all hosts", files{"settle.yaml": writes("a"), "inventory.facts.yaml": gathered + "=======\n"}, nil, "merge conflict"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p, refused := open(t, c.project, c.option)
			if refused != nil {
				t.Fatal(refused)
			}
			problems, refused := p.Check(t.Context())
			wantOne(t, problems, c.want)
			if (refused != nil) != (c.want != "") {
				t.Errorf("the refusal is %v", refused)
			}
		})
	}
}

func TestANameInAFlagHasToBeInTheManifest(t *testing.T) {
	want := exit.Refuse(exit.Usage, "no such resource")
	p, _ := open(t, files{"settle.yaml": writes("a")})
	p.CheckSelection = func(*model.Manifest) *exit.Refusal { return want }
	if _, got := p.Check(t.Context()); got != want {
		t.Errorf("got %v", got)
	}
}

func listFiles(r *wire.Request) string {
	var names []string
	for _, e := range r.Site.Entries {
		if !e.Type.IsDir() && !slices.Contains([]string{"settle.yaml", ".gitignore"}, e.Name) {
			names = append(names, e.Name)
		}
	}
	return strings.Join(slices.Sorted(slices.Values(names)), " ")
}

func TestFilesThatAHostGets(t *testing.T) {
	runs := declares("exec", "a: {command: ./run}")
	for _, c := range []struct {
		name    string
		project files
		sent    string
		note    string
	}{
		{"settle copies the project, without the inventory", files{"settle.yaml": writes("a"), "notes": "two words"}, "notes", ""},
		{"not the facts file", files{"settle.yaml": writes("a"), "inventory.facts.yaml": gathered, "other.facts.yaml": gathered}, "", ""},
		{"not the inventory of an ansible.cfg under hosts", files{"settle.yaml": "hosts: ansible.cfg\n", "ansible.cfg": "[defaults]\ninventory = all/live\n", "all/live": "web1"}, "", ""},
		{"not an inventory with a usual name", files{"settle.yaml": writes("a"), "hosts.ini": "web1"}, "", ""},
		{"not an inventory with another name that contains variables", files{"settle.yaml": writes("a"), "staging": "[web]\nweb1 a=b\n"}, "", ""},
		{"a list of words and a script are no inventories", files{"settle.yaml": writes("a"), "words": "apple\npear\n", "script": "export A=b\n"}, "script words", ""},
		{"a private key only if the manifest uses it", files{"settle.yaml": declares("file", "/key: {source: a.key}"), "a.key": privateKey, "b.key": privateKey}, "a.key", ""},
		{"a key that a fact selects only on that host", files{"settle.yaml": declares("file", `/key: {source: "${host.hostname}.key"}`), "web1.key": privateKey, "db1.key": privateKey}, "web1.key", ""},
		{
			"no key that only a disabled resource looks up",
			files{"settle.yaml": declares("file", "/out: {jinja: out.j2, when: false}"), "out.j2": "{{ lookup('file', 'a.key') }}", "a.key": privateKey},
			"out.j2", "",
		},
		{"a note names the files that a command's directory lacks", files{"settle.yaml": runs, ".gitignore": "cache", "cache": ""}, "", "cache: the hosts do not get this file, because git ignores it; name it under inputs"},
		{"no file or directory with a leading dot", files{"settle.yaml": writes("a"), ".env": "", "a/.npmrc": "", ".aws/key": "", ".settlerc": ""}, ".settlerc", ""},
		{"a note names such a file", files{"settle.yaml": runs, ".env": ""}, "", ".env: the hosts do not get this file, because its name begins with a dot, and git does not track it"},
		{"such a file if the manifest names it", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: .env}"), ".env": ""}, ".env", ""},
		{"such a file in a copied directory", files{"settle.yaml": declares("file", "/out: {ensure: directory, source: www, recurse: true}"), "www/.htaccess": ""}, "www/.htaccess", ""},
		{"such files in a directory under inputs", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: [a]}"), ".env": "", "a/.rc": "", "a/.config/b": ""}, "a/.config/b a/.rc", ".env: the hosts do not get"},
		{"such files below a final **", files{"settle.yaml": declares("exec", `a: {command: ./run, inputs: ["a/**"]}`), "a/.rc": "", "a/.config/b": ""}, "a/.config/b a/.rc", ""},
		{"unless inputs exclude them", files{"settle.yaml": declares("exec", `a: {command: ./run, inputs: [a, "!**/.*"]}`), "a/b": "", "a/.rc": "", "a/.config/b": ""}, "a/b", "a/.rc: the hosts do not get"},
		{"or they are ignored, or keys", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: [a]}"), ".gitignore": "tokens", "a/.config/b": "", "a/.config/tokens/c": "", "a/.config/id": privateKey}, "a/.config/b", ""},
		{"no such file for inputs: .", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: [.]}"), ".env": "", "a/.rc": ""}, "", ".env, a/.rc: the hosts do not get"},
		{"the directory of an included file", files{"settle.yaml": "include: .deploy/a.yaml\n", ".deploy/a.yaml": writes("a"), ".deploy/run": "", ".deploy/.env": ""}, ".deploy/a.yaml .deploy/run", ""},
		{"the files of a web server and of docker", files{"settle.yaml": runs, ".dockerignore": "", "www/.htaccess": "", "www/.well-known/a": ""}, ".dockerignore www/.htaccess www/.well-known/a", ""},
		{"such a directory with ! in .settleignore", files{"settle.yaml": writes("a"), ".settleignore": "!.bin", ".bin/a": ""}, ".bin/a .settleignore", ""},
		{"no note on another directory", files{"settle.yaml": declares("exec", "a: {command: ./run, cwd: bin}"), "bin/run": "", "a.key": privateKey}, "bin/run", ""},
		{"no note on a disabled command", files{"settle.yaml": declares("exec", "a: {command: ./run, when: false}"), "a.key": privateKey}, "", ""},
		{"no note on the keys of other hosts", files{"settle.yaml": declares("exec", "a: {command: ./run, inputs: [a.key]}"), "a.key": privateKey, "b.key": privateKey}, "a.key", ""},
		{"a note names what a copied directory lacks", files{"settle.yaml": "hosts: etc/list\n" + declares("file", "/out: {ensure: directory, source: etc, recurse: true}"), "etc/list": "web1"}, "", "move it out of the directory that is copied"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := prepareHost(t, openValid(t, c.project), 0)
			if got := listFiles(v.Request); got != c.sent {
				t.Errorf("the host gets %q, want %q", got, c.sent)
			}
			wantOne(t, v.Notes(), c.note)
		})
	}
}

func TestTheRequestHasTheNamesAfterTheirExpressions(t *testing.T) {
	v := prepareHost(t, openValid(t, files{"settle.yaml": "vars: {a: live}\nname: shop-${var.a}\nrenamed_from: old-${var.a}\n"}), 0)
	if want := (wire.Project{Name: "shop-live", FormerName: "old-live"}); v.Project != want {
		t.Errorf("got %+v", v.Project)
	}
}

func TestAHostIsAskedOnlyForTheFactsThatItsFilesName(t *testing.T) {
	for template, want := range map[string]string{
		"the fips":                  "",
		"{{ ansible_fips }}":        "fips",
		"{{ ansible_facts.fips }}":  "fips",
		"{{ ansible_domain }} fips": "fqdn",
	} {
		isMentioned := func(text string) bool { return strings.Contains(template, text) }
		if got := strings.Join(listAnsibleFacts(isMentioned), " "); got != want {
			t.Errorf("%s: got %q, want %q", template, got, want)
		}
	}
}

func TestLocate(t *testing.T) {
	p := openValid(t, files{"settle.yaml": "", "a.yaml": "", "given.yaml": ""}, func(_ *testing.T, o *Options) {
		o.Path = "../site/settle.yaml"
		o.Inputs.VarFiles = []manifests.ValueFile{{Path: "given.yaml", Bytes: []byte("{}")}}
	})
	for file, want := range map[string]string{"a.yaml": "../site/a.yaml", "/etc/a.yaml": "/etc/a.yaml", "given.yaml": "given.yaml"} {
		if got := p.Locate(file); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}

func TestFilesOfARelease(t *testing.T) {
	for _, c := range []struct {
		name    string
		project files
		want    string // the files, the warnings and the error
	}{
		{"no inventory, and no values of one", files{"settle.yaml": "", "group_vars/all.yml": "a: 1"}, "[settle.yaml] [] <nil>"},
		{"a link that leads out stays behind", files{"settle.yaml": "", "out": "-> ../key"}, "[settle.yaml] [out: the hosts do not get this file, because it is a link"},
		{"a template finds no other host", files{"settle.yaml": rendersJinja, "out.j2": "{% for h in groups.all %}{{ hostvars[h].inventory_hostname }}{% endfor %}"}, "finds only itself"},
		{"the manifest must not be ignored", files{"settle.yaml": "", ".settleignore": "*.yaml"}, "[] [] .settleignore names the manifest"},
		{"settle-fleet refuses facts of other hosts", files{"settle.yaml": writes("${inventory.hosts.db1.facts.hostname}")}, "reads facts of other hosts"},
		{"also if only the facts file shows that", files{"settle.yaml": "name: shop\nhosts: inventory\n", "inventory.facts.yaml": gathered}, "reads facts of other hosts"},
	} {
		t.Run(c.name, func(t *testing.T) {
			listing, err := ListRelease(t.Context(), enter(t, c.project), [][]string{nil})
			var names []string
			for _, e := range listing.Entries {
				names = append(names, e.Name)
			}
			if got := fmt.Sprint(names, listing.Warnings, err); !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestAReleaseNeedsTheFileThatSetsAnsibleManaged(t *testing.T) {
	for config, isRefused := range map[string]bool{"ansible.cfg": false, "../ansible.cfg": true} {
		o := enter(t, files{"settle.yaml": "ansible: '2.19'\n" + rendersJinja, "out.j2": "{{ ansible_managed }}", config: ""})
		o.Inputs.AnsibleManaged = func(string) outside.Managed { return outside.Managed{Text: "ours", Place: config + ":2"} }
		if _, err := ListRelease(t.Context(), o, [][]string{nil}); (err != nil) != isRefused {
			t.Errorf("%s: got %v", config, err)
		}
	}
}

func TestHostsWithEqualValuesShareALoad(t *testing.T) {
	for text, want := range map[string]bool{"a": true, "${inventory.name}": false} {
		p := openValid(t, files{"settle.yaml": writes(text)})
		if isShared := p.checked["web1"] == p.checked["db1"]; isShared != want {
			t.Errorf("%s: the load is shared: %t", text, isShared)
		}
	}
}

func TestAHostAsksAboutTheCheckout(t *testing.T) {
	path := os.Getenv("PATH")
	p := openValid(t, files{"settle.yaml": ""}, func(t *testing.T, _ *Options) {
		t.Helper()
		t.Setenv("PATH", path)
		const script = "git init -q && git add . && git -c user.name=ana -c user.email=ana@example.test commit -qm first && echo >>settle.yaml"
		must(t, exec.Command("sh", "-c", script).Run())
	})
	v := prepareHost(t, p, 0)
	if got := v.Answer(wire.Question{Commit: v.Checkout.Commit}); got.HasCommit != model.Yes {
		t.Errorf("its own commit %q: got %v", v.Checkout.Commit, got.HasCommit)
	}
	if got := v.Answer(wire.Question{Edit: true}).Edited; got.File != "settle.yaml" || !got.IsTracked {
		t.Errorf("the edit is %+v", got)
	}
}
