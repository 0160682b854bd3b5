package hosts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Ansible reads these values with literal_eval of Python.
func TestValuesOfINI(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"80": "80", "-3": "-3", "0x10": "16", "0644": `"0644"`, "1.10": "1.1", "1e3": "1000.0", "1.2.3": `"1.2.3"`,
		"True": "true", "true": `"true"`, "yes": `"yes"`, "None": "null", "Tuesday": `"Tuesday"`, "": `""`,
		`'80'`: `"80"`, `"a\tb"`: `"a\tb"`, `'a\d'`: `"a\\d"`, "5 # five": "5", "a # b": `"a # b"`, "a,b": `"a,b"`,
		"1,2": "[1,2,]", "(1)": "1", `['a', 2]`: `["a",2,]`, "[a]": `"[a]"`, `{'a': [None]}`: `{"a": [null,],}`, "{{ a }}": `"{{ a }}"`, "[1": `"[1"`,
	} {
		if got := inline(readLiteral(text)); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}

// Each place sets its own variable and those of the places that win over it, so each variable shows one step of the precedence.
func TestPrecedence(t *testing.T) {
	t.Parallel()
	places := []string{
		"[all:vars]", "[parent:vars]", "[b:vars]", "[a:vars]", "inv/group_vars/all.yml", "group_vars/all", "inv/group_vars/parent.yaml",
		"inv/group_vars/b/1.yml", "inv/group_vars/b/2/x.json", "group_vars/parent.yml", "h", "inv/host_vars/h.yml", "host_vars/h.yml",
	}
	dir, inventory := t.TempDir(), "[a]\nh\n[b]\nh\n[parent:children]\na\nb\n[a:vars]\nansible_group_priority=2\n"
	for i, place := range places {
		var ini, flow []string
		for n := i; n < len(places); n++ {
			name := string(rune('a' + n))
			ini, flow = append(ini, name+"="+place), append(flow, `"`+name+`": "`+place+`"`)
		}
		switch path := filepath.Join(dir, place); {
		case place[0] == '[':
			inventory += place + "\n" + strings.Join(ini, "\n") + "\n"
		case place == "h":
			inventory += "[a]\nh " + strings.Join(ini, " ") + "\n"
		case os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte("{"+strings.Join(flow, ", ")+"}"), 0o600) != nil:
			t.Fatal("write", path)
		}
	}
	inv, err := Read(Options{VarsDirs: []string{filepath.Join(dir, "inv"), dir}}, File{Path: "hosts", Data: []byte(inventory)})
	if err != nil {
		t.Fatal(err)
	}
	for i, place := range places {
		if got := inv.NewReader().Values(string(rune('a'+i)), []string{"h"})[0]; got.YAML != `"`+place+`"` {
			t.Errorf("%v wins over %s", got, place)
		}
	}
}

func TestOrderOfAGroup(t *testing.T) {
	t.Parallel()
	inv, err := Read(Options{}, File{Path: "hosts", Data: []byte("lone\n[top:children]\nlate\nearly\n[early]\nb\na\n[late]\nc\nb\n[top]\nown\n")})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, g := range inv.Groups {
		got = append(got, g.Name+"="+strings.Join(g.Hosts, ","))
	}
	if want := "all=lone,own,b,a,c ungrouped=lone top=own,b,a,c early=b,a late=c,b"; strings.Join(got, " ") != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestLoginsThatStopAHost(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"ansible_host=-v": "begins with -",
		`ansible_host="{{ a }}" a="{{ b }}" b={{a}}`: "a depends on itself",
		`ansible_port="{{ 'x' }}"`:                   `"x" is not a port`,
		"ansible_user=[1]":                           "is not a string",
		`ansible_host="{{ ansible_eth0.address }}"`:  "is a fact of h",
	} {
		inv, err := Read(Options{}, File{Path: "hosts", Data: []byte("other\nh " + line)})
		if err != nil {
			t.Fatal(err)
		}
		inv.FindLogins(inv.Hosts)
		if stopped := inv.Hosts[1].Stopped; inv.Hosts[0].Stopped != nil || stopped == nil || !strings.Contains(stopped.Error(), want) {
			t.Errorf("%s: %v, want %s", line, stopped, want)
		}
	}
}
