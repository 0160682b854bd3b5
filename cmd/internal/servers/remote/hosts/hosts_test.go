package hosts

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
)

// describe returns a line for each host: its name, login and groups.
func describe(list []Host) string {
	var lines []string
	for _, h := range list {
		lines = append(lines, fmt.Sprintf("%s=%s@%s:%s %s", h.Name, h.User, h.Address, h.Port, strings.TrimPrefix(strings.Join(h.Groups[1:], ","), "ungrouped")))
	}
	return strings.Join(lines, "\n")
}

const site = `mail=@mail: 
web01=admin@web01:2200 eu,web
web02=admin@web02:2200 eu,web
db=root@10.0.0.5:22 eu,db`

func TestFormats(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ text, want string }{
		"lines": {
			"\uFEFF# ours\r\nweb1  # the first\r\n\r\n  ana@db:2222\r\nweb1\r\n::1\r\n[fe80::1%eth0]:22\r\nn[8:12:2][a:a]",
			"web1=@web1: \nana@db:2222=ana@db:2222 \n::1=@::1: \n[fe80::1%eth0]:22=@fe80::1%eth0:22 \nn8a=@n8a: \nn10a=@n10a: \nn12a=@n12a: ",
		},
		"utf16":      {"\xff\xfea\x00\r\x00\n\x00b\x00", "a=@a: \nb=@b: "},
		"ports.ini":  {"c\nc:23\n[web]\na:2222\nb:1\nb:2\n[eu]\na ansible_user=ana\n", "c=@c: \nc:23=@c:23 \na:2222=ana@a:2222 eu,web\nb:1=@b:1 web\nb:2=@b:2 web"},
		"lines.yaml": {"a\nb\n", "a=@a: \nb=@b: "},
		"list.yaml":  {"- a\n- b: {port: 23}\n", "a=@a: \nb=@b:23 "},
		"hosts.json": {`{"hosts": ["a"], "user": "ana"}`, "a=ana@a: "},
		"hosts.ini": {`mail
[web] ; front
web[01:02] note="a # b"
[db]
db ansible_host=10.0.0.5 ansible_ssh_user='root' ansible_port=22 # old
[eu:vars]
ansible_user = admin
ansible_port=2100
[web:vars]
ansible_port="2200"
[eu:children]
web
db
`, site},
		"inventory": {`all:
  hosts: {mail: }
  children:
    eu:
      vars: {ansible_user: admin, ansible_port: 2100, password: !vault abc}
      children:
        web:
          hosts:
            web[01:02]:
          vars: {ansible_port: 2200}
        db:
          hosts:
            db: {ansible_host: 10.0.0.5, ansible_user: root, ansible_port: 22}
`, site},
		"hosts.yaml": {`hosts: [mail]
groups:
  eu: {user: admin, port: 2100, hosts: ["web[01:02]", db]}
  web: {port: 2200, hosts: "web[01:02]"}
  db:
    - db: {address: 10.0.0.5, user: root, port: 22}
`, site},
	} {
		inv, err := Read(Options{}, File{Path: name, Data: []byte(c.text)})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		inv.FindLogins(inv.Hosts)
		if diff := cmp.Diff(c.want, describe(inv.Hosts)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestMistakes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"# none\n":                            "h: the file names no host",
		"a\nb c\n":                            "h:2:1: a word after b is not NAME=VALUE; write one host on each line",
		"[web\na\n":                           `h:1:1: "[web" is not the header of a group`,
		"[web:var]\n":                         `h:1:1: unknown kind of section "var"`,
		"a x='\n":                             "h:1:1: a quote is not closed",
		"a[3:1]\n":                            "the range [3:1] is empty",
		"a[1:999][1:999]\n":                   "more than 10,000 hosts",
		"x\n[a:children]\nb\n[b:children]\na": `the group "a" contains itself`,
		"#!/usr/bin/python\n":                 "this is a dynamic inventory",
		"plugin: aws_ec2\n":                   "this is a dynamic inventory",
		"[web]\na\n[prod:children]\nwbe\n":    `h:4:1: the group "wbe" has no section; did you mean "web"?`,
		"a\n[db:vars]\nx=1\n":                 `h:2:1: the group "db" has no section; add [db]`,
		`{"_meta": {}, "web": {"host": []}}`:  "unknown key",
		"web: [a]\n":                          "groups go under groups",
		"hots: [a]\n":                         `h:1:1: unknown key "hots"; did you mean "hosts"?`,
		"hosts:\n  a: {workers: 2}\n":         `h:2:7: unknown key "workers"; values go under vars`,
		"hosts:\n  a: {vars: pw=x}\n":         "h:2:13: want a map, got a string",
		"hosts: [a]\nhosts: [b]\n":            "h:2:1: ",
		"hosts: [a\n":                         "h:1:",
		"web:\n  hosts: {a: }\n  var: {}":     `h:3:3: unknown key "var"; did you mean "vars"?`,
	} {
		if _, err := Read(Options{}, File{Path: "h", Data: []byte(text)}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestSudoIsAnyBooleanOfYAML(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"true": "true", "TRUE": "true", "yes": "true", "False": "false", "off": "false", "root": ""} {
		var l Login
		if err := l.set(model.Pos{}, "sudo", text); l.Sudo != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", text, l.Sudo, err, want)
		}
	}
}

func TestNamesThatMustNotReachSSH(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", "-v", "-oProxyCommand=x:y", "a@-v", "-l@a", "a;b", "$(a)", "`a`@b", "a b", "a\nb", "a:0", "a:ssh", "@a", "a@", "[-v]", "::1%$(a)"} {
		if _, err := FromNames("--ssh", []string{name}); !errors.As(err, new(*NameError)) {
			t.Errorf("%q: %v", name, err)
		}
	}
	for _, text := range []string{"-v\n", "hosts: {a: {address: -v}}", "hosts: [a]\nport: x"} {
		if _, err := Read(Options{}, File{Path: "h", Data: []byte(text)}); !errors.As(err, new(*NameError)) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestLimit(t *testing.T) {
	t.Parallel()
	inv, err := Read(Options{}, File{Path: "h", Data: []byte("[web]\nweb[1:3]\n[eu]\nweb1\nana@db:23\n[empty]\n")})
	if err != nil {
		t.Fatal(err)
	}
	for limit, want := range map[string]string{
		"web": "web1 web2 web3", "db, web3": "web3 ana@db:23", "web,!web2": "web1 web3", "!web": "ana@db:23", "web,&eu": "web1",
		"w*3": "web3", "web[1:2]": "web2 web3", "all,!eu": "web2 web3",
		"web:!web[1:2]": "web1", "eu:&web": "web1", "web2:db": "web2 ana@db:23", "!ana@db:23": "web1 web2 web3",
		"web[0]": "web1", "web[-1]": "web3", "web[1:]": "web2 web3", "w*b[1]": "web2", "we*[2:9]": "web1 web2 web3", "web[!2]": "web1 web3", "~w.b(1|3)": "web1 web3",
		"web[3]": "web[3]: web has 3 hosts, and positions count from 0", "ungrouped": "it selects no host", "web1 web3": "web1 web3",
		"empty": "it selects no host", "web,!wbe2": `no host or group is called "wbe2"; did you mean "web2"?`,
	} {
		selected, err := inv.Limit(strings.Split(limit, ","))
		var got []string
		for _, h := range selected {
			got = append(got, h.Name)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %s", limit, got, want)
		}
	}
}

func TestAHostGetsOnlyItsValues(t *testing.T) {
	t.Parallel()
	const own = `
      <<: *common
      port: 8080
      version: "1.10"
      list: [a b, -3, true]
      url: http://x/?a=1,b=[2]
      text: |
        é "two"
        lines
`
	inv, err := Read(Options{}, File{Path: "site/h.yaml", Data: []byte("vars: &common {env: test}\ngroups:\n  db: {hosts: b, vars: {other: 1}}\n  web: {hosts: a, vars_from: web.age}\nhosts:\n  a:\n    vars:" + own)})
	if err != nil {
		t.Fatal(err)
	}
	values := inv.Hosts[1].ListValues(func(string) bool { return false })
	if len(values) != 3 || values[1].Path != "site/web.age" || values[1].Text != nil || strings.Contains(string(values[0].Text)+string(values[2].Text), "other") {
		t.Fatalf("values: %v", values)
	}
	var got, want map[string]any
	var tree yaml.Node
	if err := errors.Join(yaml.Unmarshal(values[2].Text, &got), yaml.Unmarshal(values[2].Text, &tree),
		yaml.Unmarshal([]byte(strings.Replace(own, "<<: *common", "env: test", 1)), &want)); err != nil {
		t.Fatalf("%v in\n%s", err, values[2].Text)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if port := tree.Content[0].Content[1]; port.Line != 9 || port.Column != 13 {
		t.Errorf("%s stands at %d:%d", port.Value, port.Line, port.Column)
	}
}
