package importer

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// The rows in testdata/import/table compare these modules with Ansible. A new parameter or state needs a row there.
func TestEachConvertedParameterHasARow(t *testing.T) {
	compared := "file copy template get_url unarchive lineinfile replace blockinfile ini_file user group authorized_key known_hosts command"
	used := listUsedParameters(t)
	for name := range strings.FieldsSeq(compared) {
		m := findModule(name)
		isUsed := func(parameter string) bool { return used[m.names+" "+parameter] }
		for written := range strings.FieldsSeq(m.parameters) {
			form := parameterForm().FindStringSubmatch(written)
			if form[4] != "-" && !slices.ContainsFunc(strings.Split(form[1], "|"), isUsed) {
				t.Errorf("no row has the parameter %s of %s", form[1], name)
			}
		}
		for written := range strings.FieldsSeq(m.states) {
			state, _, _ := strings.Cut(written, ">")
			if state != "*" && state != "present" && !isUsed("state="+state) {
				t.Errorf("no row has the state %s of %s", state, name)
			}
		}
	}
}

// listUsedParameters returns "MODULES PARAMETER" and "MODULES state=STATE" for the tasks of all rows.
func listUsedParameters(t *testing.T) map[string]bool {
	t.Helper()
	used := map[string]bool{}
	paths, _ := filepath.Glob("../../../../testdata/import/table/*.yaml") // the pattern is well formed
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var rows []struct{ Task map[string]any }
		if err := yaml.Unmarshal(data, &rows); err != nil {
			t.Fatal(err)
		}
		for _, row := range rows {
			for name, arguments := range row.Task {
				names := findModule(name).names
				pairs, _ := arguments.(map[string]any)
				for parameter := range pairs {
					used[names+" "+parameter] = true
				}
				if state, ok := pairs["state"].(string); ok {
					used[names+" state="+state] = true
				}
			}
		}
	}
	return used
}

// A row has one task without keywords. These rules read the tasks before it, its loop or its keywords.
func TestRulesThatLookBeyondTheParameters(t *testing.T) {
	const link = "file: {src: /srv/t, dest: /srv/l, state: link}"
	for _, c := range []struct{ tasks, decision, want string }{
		{tasks: "{group: {name: a}}, {user: {name: a}}", decision: "a group of its name exists"},
		{tasks: "{group: {name: a}}, {user: {name: a, group: a}}", want: "group: a"},
		{tasks: "{copy: {content: a, dest: /srv/t}}, {" + link + "}", want: "unless: test ! '(' -e /srv/l -a ! -L /srv/l ')'\n"},
		{tasks: "{copy: {content: a, dest: /srv/t}, when: false}, {" + link + "}", want: "unless: test ! '(' ! -e /srv/t -o"},
		{tasks: "{name: a, command: a}, {copy: {content: a, dest: /srv/x}}, {" + link + "}, {name: b, command: b}", want: "require: exec#a\n"},
		{tasks: "{" + link + ", ignore_errors: true}", want: "unless: test ! -e /srv/t -o"},
		{tasks: "{name: l, " + link + ", register: r}, {command: a, when: r is changed}", want: "subscribe: file#l\n"},
		{tasks: `{copy: {src: "{{ item }}", dest: /srv/sites}, loop: [a.conf]}`, want: "path: /srv/sites/{{ item | basename }}\n"},
		{tasks: "{copy: {src: a.conf, dest: /srv/sites}, loop: [1]}", decision: "may be a directory"},
		{tasks: "{copy: {src: a.conf, dest: /etc/nginx/sites-available/default}}", want: "path: /etc/nginx/sites-available/default\n"},
		{tasks: "{copy: {src: a.conf, dest: /srv/d/, owner: bin}}", want: "ensure: directory\n          owner: bin\n          same_parents: true\n          unless: test -d /srv/d\n"},
		{tasks: `{set_fact: {d: /srv/d/}}, {copy: {src: a.conf, dest: "{{ d }}"}}`, want: "parents: true\n"},
		{tasks: `{replace: {path: /srv/t, regexp: 'a\sb', replace: c}}`, decision: "can match a line break"},
		{tasks: `{replace: {path: /srv/t, regexp: 'a="[^"]*"', replace: c}}`, decision: "can match a line break"},
		{tasks: `{replace: {path: /srv/t, regexp: '^a[ \t]+\S.*$', replace: c}}`, want: "multiple: all\n"},
		{tasks: "{file: {src: ~/t, dest: /srv/l, state: link}}", decision: "src begins with ~"},
		{tasks: "{lineinfile: {path: /srv/t, line: a, state: absent, owner: bin}}, {file: {path: /srv/t, group: bin}}", want: "unless: test -e /srv/t\n"},
	} {
		t.Run(c.tasks, func(t *testing.T) {
			p := convertPlay(t, "tasks: ["+c.tasks+"]", files{"files/a.conf": "a"})
			if checkDecision(t, p, c.decision) {
				return
			}
			if text := p.render(p.byUnit[p.site.Plays[0]], false); !strings.Contains(text, c.want) {
				t.Errorf("want %q in:\n%s", c.want, text)
			}
		})
	}
}

func TestADeclaredPathNeedsNoPreparation(t *testing.T) {
	for _, task := range []string{
		"file: {path: /srv/d/f, owner: bin}",
		"lineinfile: {path: /srv/d/f, line: a, create: true}",
		"copy: {src: a.conf, dest: /srv/e/, owner: bin}",
	} {
		t.Run(task, func(t *testing.T) {
			const makers = "{copy: {content: a, dest: /srv/d/f}}, {file: {path: /srv/e, state: directory}}"
			p := convertPlay(t, "tasks: ["+makers+", {"+task+"}]", files{"files/a.conf": "a"})
			checkDecision(t, p, "")
			if entries := p.drafts[0].steps[2].entries; len(entries) != 1 {
				t.Errorf("want one entry, got:\n%s", p.render(p.drafts[0], false))
			}
		})
	}
}
