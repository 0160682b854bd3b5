package importer

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// files are the texts of a site, by path.
type files map[string]string

// convertPlay converts a site with one local play, which has some keywords, in a new working directory.
func convertPlay(t *testing.T, keywords string, others files) *Project {
	t.Helper()
	t.Chdir(t.TempDir())
	write := func(path, text string) {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("site.yml", "- {hosts: localhost, "+keywords+"}")
	for path, text := range others {
		write(path, text)
	}
	p, err := Convert(t.Context(), Options{Path: "site.yml", Manifest: "settle.yaml", Ansible: "2.14"})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// checkDecision checks that the first decision of a site has a text, or for "" that there is none. It reports whether there is one.
func checkDecision(t *testing.T, p *Project, want string) bool {
	t.Helper()
	for _, d := range p.drafts {
		for _, s := range slices.Concat(d.steps, d.handlers) {
			if s.question == "" {
				continue
			}
			if want == "" || !strings.Contains(s.question, want) {
				t.Errorf("the decision is %q, want %q", s.question, want)
			}
			return true
		}
	}
	if want != "" {
		t.Errorf("no decision, want %q", want)
	}
	return want != ""
}

// checkMessages loads a written project, and checks the messages of its fail tasks. So they show what a task sees.
func checkMessages(t *testing.T, p *Project, want string) {
	t.Helper()
	if err := p.Write(); err != nil {
		t.Fatal(err)
	}
	var messages []string
	for _, problem := range p.load(t.Context(), p.listTrials()[0], nil) {
		messages = append(messages, inInstance().ReplaceAllString(problem.Message, ""))
	}
	if got := strings.Join(messages, ", "); got != want {
		t.Errorf("the tasks see %q, want %q", got, want)
	}
}

func decode(t *testing.T, text string) (v map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func TestKeywordsBecomeProperties(t *testing.T) {
	const anyCode = `returns: "{{ range(256) | list }}", ignore_failure: true`
	for _, c := range []struct{ keywords, properties, decision string }{
		{keywords: "failed_when: false, notify: h", properties: anyCode + ", notify: h"},
		{keywords: "failed_when: no", properties: anyCode},
		{keywords: "ignore_errors: true, notify: h", properties: "ignore_failure: true, notify: h"},
		{keywords: "register: r, failed_when: r.rc != 2", properties: "returns: [2]"},
		{keywords: "register: r, failed_when: r.rc > 1", properties: "returns: [0, 1]"},
		{keywords: "register: r, failed_when: r.rc >= 2", properties: "returns: [0, 1]"},
		{keywords: `register: r, failed_when: "r.rc not in [0, 9]"`, properties: "returns: [0, 9]"},
		{keywords: "register: r, failed_when: r.stderr", decision: "failed_when tests more"},
		{keywords: "changed_when: false, notify: h", properties: "unchanged: true"},
		{keywords: "register: r, changed_when: r.stdout, notify: h", decision: "changed_when decides about a handler"},
		{keywords: "register: r, until: r is succeeded", properties: "tries: 4, try_sleep: 5s"},
		{keywords: "register: r, until: r.rc == 0, retries: 1, delay: 2, failed_when: false", properties: "tries: 2, try_sleep: 2s, ignore_failure: true"},
		{keywords: "register: r, until: r.rc == 0, failed_when: r.rc != 0", properties: "tries: 4, try_sleep: 5s, returns: [0]"},
		{keywords: "register: r, until: r.rc == 0, failed_when: false, notify: h", decision: "an exit code that its failed_when accepts"},
		{keywords: "register: r, until: r.rc == 0, failed_when: r.rc > 1", decision: "an exit code that its failed_when accepts"},
		{keywords: "register: r, until: r.stdout", decision: "tries again only after a failure"},
		{keywords: "no_log: true, timeout: 9", properties: "sensitive: true, timeout: 9s"},
		{keywords: `no_log: "{{ ansible_check_mode }}"`},
		{keywords: `tags: "b, a,b"`, properties: "tags: [a, b]"},
		{keywords: "tags: never", properties: `tags: never, when: "false"`},
		{keywords: "become: true, become_user: ana", properties: "user: ana"},
		{keywords: "become: false, become_user: ana"},
		{keywords: "environment: {A: yes, B: 1}", properties: `environment: {A: "True", B: "1"}`},
		{keywords: "run_once: false"},
		{keywords: "run_once: true", decision: "it has run_once"},
		{keywords: "delegate_to: db", decision: "it has delegate_to"},
		{keywords: "async: 60", decision: "it has async"},
		{keywords: "check_mode: true", decision: "with check_mode"},
	} {
		t.Run(c.keywords, func(t *testing.T) {
			p := convertPlay(t, "tasks: [{command: make, "+c.keywords+"}], handlers: [{name: h, command: reload}]", nil)
			if checkDecision(t, p, c.decision) {
				return
			}
			got := decode(t, encode(mapOf(p.drafts[0].steps[0].entries[0].properties, 0)))
			if want := decode(t, "{command: make, "+c.properties+"}"); !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestAShellTaskRunsAsInAnsible(t *testing.T) {
	const plain, named = "provider: shell", "shell: [/bin/sh, -c]"
	for _, c := range []struct{ text, command, property string }{
		{text: `"make {{ 1 | abs }} >log && make install"`, property: plain},
		{text: `"ps ax | grep x"`, property: named},
		{text: `"stop; start"`, property: named},
		{text: `"dump | gzip >f"`, property: named},
		{text: `"cd x; make; echo $?"`, property: named},
		{text: `"make &>log"`, property: named},
		{text: `"{{ 'stop; start' }}"`, property: named},
		{text: `"#!/bin/bash\nstop; start"`, command: `"stop; start"`, property: named},
	} {
		t.Run(c.text, func(t *testing.T) {
			p := convertPlay(t, "tasks: [{shell: {cmd: "+c.text+"}}]", nil)
			if c.command == "" {
				c.command = c.text
			}
			got := decode(t, encode(mapOf(p.drafts[0].steps[0].entries[0].properties, 0)))
			if want := decode(t, "{command: "+c.command+", "+c.property+"}"); !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestLoopsGiveTheItemsOfAnsible(t *testing.T) {
	const vars = "vars: {two: [a, b], deep: [a, [b, c]], one: a, map: {k: v}, users: [{name: ana, ids: [1, 2]}]}"
	for _, c := range []struct{ loop, read, want, decision string }{
		{loop: `loop: "{{ deep }}"`, read: "item | length", want: "=1, =2"},
		{loop: `with_items: "{{ deep }}"`, read: "item", want: "=a, =b, =c"},
		{loop: `with_items: ["{{ two }}", c]`, read: "item", want: "=a, =b, =c"},
		{loop: `with_items: "{{ one }}"`, read: "item", want: "=a"},
		{loop: "with_flattened: [[[a], b]]", read: "item", want: "=a, =b"},
		{loop: `with_dict: "{{ map }}"`, read: "item.key ~ item.value", want: "=kv"},
		{loop: `with_nested: ["{{ two }}", [1]]`, read: "item | join", want: "=a1, =b1"},
		{loop: `with_subelements: ["{{ users }}", ids]`, read: "item.0.name ~ item.1", want: "=ana1, =ana2"},
		{loop: "loop: [a, b], loop_control: {loop_var: x, index_var: i, label: l}", read: "x ~ i", want: "=a0, =b1"},
		{loop: "loop: [a], loop_control: {pause: 1}", read: "item", decision: "nothing like pause"},
		{loop: "with_sequence: count=2", read: "item", decision: "no with_sequence"},
	} {
		t.Run(c.loop, func(t *testing.T) {
			p := convertPlay(t, vars+`, tasks: [{fail: {msg: "={{ `+c.read+` }}"}, `+c.loop+"}]", nil)
			if !checkDecision(t, p, c.decision) {
				checkMessages(t, p, c.want)
			}
		})
	}
}

func TestVariablesHaveTheValuesOfAnsible(t *testing.T) {
	const (
		set      = `{set_fact: {dir: "/{{ app }}"}}`
		show     = `{fail: {msg: "{{ dir }}"}}`
		setFirst = "vars: {app: shop}, pre_tasks: [" + set + "], "
		other    = "computed from another value of app"
	)
	for _, c := range []struct {
		name, play     string
		files          files
		want, decision string
	}{
		{name: "a role reads a set_fact", play: setFirst + "roles: [reader]", want: "/shop"},
		{name: "a parameter changes its source", play: setFirst + "roles: [{role: reader, app: blog}]", decision: other},
		{name: "a parameter repeats its source", play: setFirst + "roles: [{role: reader, app: shop}]", want: "/shop"},
		{name: "another parameter", play: setFirst + "roles: [{role: reader, port: 1}]", want: "/shop"},
		{name: "the vars of a task change it", play: setFirst + "tasks: [{block: [" + show + "], vars: {app: blog}}]", decision: other},
		{name: "a loop changes it", play: setFirst + "tasks: [{include_role: {name: reader}, loop: [a], loop_control: {loop_var: app}}]", decision: other},
		{name: "through another variable", play: `vars: {app: "{{ id }}", id: 1}, pre_tasks: [` + set + "], roles: [{role: reader, id: 2}]", decision: "another value of id"},
		{name: "only the setter has the parameter", play: "vars: {app: shop}, roles: [{role: setter, app: blog}, reader]", decision: other},
		{name: "both have the parameter", play: "roles: [{role: setter, app: blog}, {role: reader, app: blog}]", want: "/blog"},
		{name: "the item of a for is no source", play: `tasks: [{set_fact: {dir: "{% for item in [1] %}/{{ item }}{% endfor %}"}}, {fail: {msg: "{{ dir }}"}, loop: [a]}]`, want: "/1"},
		{
			name: "each use of a role sets its own", play: "roles: [{role: both, app: a}, {role: both, app: b}]",
			files: files{"roles/both/tasks/main.yml": "[" + set + ", " + show + "]"}, want: "/a, /b",
		},
		{
			name: "a default of the setter", play: "roles: [setter, reader]",
			files: files{"roles/setter/defaults/main.yml": "app: a"}, want: "/a",
		},
		{
			name: "each role has its own default", play: "roles: [setter, reader]",
			files: files{"roles/setter/defaults/main.yml": "app: a", "roles/reader/defaults/main.yml": "app: b"}, decision: other,
		},
		{
			name: "group_vars win over both defaults", play: "roles: [setter, reader]",
			files: files{"roles/setter/defaults/main.yml": "app: a", "roles/reader/defaults/main.yml": "app: b", "group_vars/all.yml": "app: c"}, want: "/c",
		},
		{
			name: "the reader includes another value", play: setFirst + "roles: [late]",
			files: files{"roles/late/tasks/main.yml": "[{include_vars: more.yml}, " + show + "]", "roles/late/vars/more.yml": "app: b"}, decision: other,
		},
		{
			name: "the path of a role", play: "roles: [setter, reader]",
			files: files{"roles/setter/defaults/main.yml": `app: "{{ role_path }}"`}, decision: "another value of role_path",
		},
		{
			name:     "the source is registered again",
			play:     `tasks: [{command: id, register: app}, {set_fact: {dir: "{{ app.stdout }}"}}, {command: uname, register: app}, ` + show + "]",
			decision: other,
		},
		{name: "the source is registered once", play: `tasks: [{command: id, register: app}, {set_fact: {dir: "{{ app.stdout }}"}}, ` + show + "]"},
		{name: "the last set_fact counts", play: "tasks: [{set_fact: {dir: a}}, {set_fact: {dir: b}}, {set_fact: {dir: c}, when: 1 > 2}, " + show + "]", want: "b"},
		{name: "a set_fact after a read", play: "tasks: [{set_fact: {dir: a}}, " + show + ", {set_fact: {dir: b}}]", decision: "after a task has read it"},
		{name: "a set_fact in a loop", play: "tasks: [{set_fact: {dir: a}, loop: [1]}]", decision: "in a loop"},
		{name: "a set_fact over a variable", play: "vars: {dir: a}, tasks: [{set_fact: {dir: b}}]", decision: "replaces the value"},
		{name: "a fallback", play: "tasks: [{set_fact: {dir: b}, when: dir is not defined}, " + show + "]", want: "b"},
		{name: "a fallback for a variable of the play", play: "vars: {dir: a}, tasks: [{set_fact: {dir: b}, when: dir is not defined}, " + show + "]", want: "a"},
		{
			name: "a fallback in a play for the inventory", play: `tasks: [{set_fact: {dir: "{{ dir | default('b') }}"}}, ` + show + "]",
			files: files{"group_vars/all.yml": "dir: a"}, decision: "only where that has no value",
		},
		{name: "the vars of a role win in another role", play: "vars: {dir: play}, roles: [owner, reader]", want: "role"},
		{name: "and in the play", play: "vars: {dir: play}, tasks: [{import_role: {name: owner}}, " + show + "]", want: "role"},
		{name: "not those of an include_role", play: "vars: {dir: play}, tasks: [{include_role: {name: owner}}, " + show + "]", want: "play"},
		{name: "they win over vars_files", play: "vars_files: [more.yml], roles: [owner, reader]", files: files{"more.yml": "dir: file"}, decision: "role owner win over the vars_files"},
		{name: "vars_files agree with them", play: "vars_files: [more.yml], roles: [owner, reader]", files: files{"more.yml": "dir: role"}, want: "role"},
		{name: "the vars of an item of roles reach the play", play: "vars: {dir: play}, roles: [reader, {role: idle, vars: {dir: b}}]", files: files{"roles/idle/tasks/main.yml": "[]"}, decision: "before ansible-core 2.15"},
		{name: "and another use of the role", play: "vars: {dir: play}, roles: [{role: reader, port: 1}, {role: reader, vars: {dir: b}}]", decision: "before ansible-core 2.15"},
		{name: "each use has its own", play: "roles: [{role: reader, dir: a}, {role: reader, vars: {dir: b}}]", want: "a, b"},
		{name: "they agree with the play", play: "vars: {dir: b}, roles: [{role: reader, port: 1}, {role: reader, vars: {dir: b}}]", want: "b"},
		{name: "a parameter stays with its role", play: "vars: {dir: play}, roles: [reader, {role: reader, dir: b}]", want: "b, play"},
		{name: "vars_files win over vars", play: "vars: {dir: play}, vars_files: [more.yml], roles: [reader]", files: files{"more.yml": "dir: file"}, want: "file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			site := files{"roles/reader/tasks/main.yml": "[" + show + "]", "roles/setter/tasks/main.yml": "[" + set + "]", "roles/owner/vars/main.yml": "dir: role"}
			maps.Copy(site, c.files)
			if p := convertPlay(t, c.play, site); !checkDecision(t, p, c.decision) {
				checkMessages(t, p, c.want)
			}
		})
	}
}

func TestRegisteredCommands(t *testing.T) {
	const check = "{command: test -e a, register: r}, "
	for _, c := range []struct{ tasks, types, decision string }{
		{tasks: check + "{command: make, when: r.rc == 0}", types: "fact exec"},
		{tasks: check + "{command: make, when: r.rc == 0 and false}", types: "fact exec"},
		{tasks: check + `{command: "make {{ r.stdout }}"}`, types: "fact exec"},
		{tasks: check + `{command: make, loop: "{{ r.stdout_lines }}"}`, types: "fact exec"},
		{tasks: "{block: [" + check + "{command: make, when: r.rc == 0}], when: 1 < 2}", types: "fact exec"},
		{tasks: check + "{assert: {that: r.stdout}}", types: "fact fail"},

		// The reader may be off, and the failure of the command still has to end the run.
		{tasks: check + "{command: make, when: [1 > 2, r.rc == 0]}", types: "fact fail exec"},
		{tasks: check + "{command: make, when: 1 > 2 and r.rc == 0}", types: "fact fail exec"},
		{tasks: check + `{command: "make {{ r.stdout }}", when: 1 > 2}`, types: "fact fail exec"},
		{tasks: check + `{command: "make {{ r.stdout if 1 > 2 else 1 }}"}`, types: "fact fail exec"},
		{tasks: check + `{set_fact: {unread: "{{ r.stdout }}"}}`, types: "fact fail"},
		{tasks: check + check + "{command: make, when: r.rc == 0}", types: "fact fail fact exec"},
		{tasks: "{command: test -e a, register: r, failed_when: false}, {command: make, when: [1 > 2, r.rc == 0]}", types: "fact exec"},

		{tasks: check + "{debug: {var: r}}", types: "exec"},
		{tasks: "{command: build, register: r}, {command: make, when: r is changed}", types: "exec exec"},
		{tasks: "{command: build, register: r, failed_when: false}, {command: make, when: r is changed}", types: "exec exec"},
		{tasks: "{command: build, register: r, ignore_errors: true}, {command: make, when: r is changed}", decision: "also if that fails"},
		{tasks: "{command: build, register: r, check_mode: false}, {command: make, when: r.rc == 0}", types: "fact exec"},
		{tasks: "{command: build, register: r, changed_when: false}, {command: make, when: r.rc == 0}", decision: "if that command changes nothing"},
		{tasks: "{shell: cat a >b, register: r}, {command: make, when: r.rc == 0}", decision: "if that command changes nothing"},
		{tasks: check + "{command: make, when: r is changed}", decision: "it has only its exit code and its output"},
	} {
		t.Run(c.tasks, func(t *testing.T) {
			p := convertPlay(t, "tasks: ["+c.tasks+"]", nil)
			if checkDecision(t, p, c.decision) {
				return
			}
			var types []string
			for _, s := range p.drafts[0].steps {
				for _, e := range s.listEntries() {
					types = append(types, e.typ)
				}
			}
			if got := strings.Join(types, " "); got != c.types {
				t.Errorf("got %s, want %s", got, c.types)
			}
		})
	}
}
