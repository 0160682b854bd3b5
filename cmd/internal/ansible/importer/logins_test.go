package importer

import (
	"slices"
	"testing"
)

func TestLoginAfterAChangeIsADecision(t *testing.T) {
	const (
		change = "{command: load}"
		ping   = "{ping: }"
		login  = "it logs in again after a change"
	)
	for _, c := range []struct{ name, play, decision string }{
		{name: "ping", play: "tasks: [" + change + ", " + ping + "]", decision: login},
		{name: "its full name", play: "tasks: [" + change + ", {ansible.builtin.ping: }]", decision: login},
		{name: "reset_connection", play: "tasks: [" + change + ", {meta: reset_connection}]", decision: login},
		{name: "wait_for_connection", play: "tasks: [" + change + ", {wait_for_connection: }]", decision: login},
		{name: "another meta", play: "tasks: [" + change + ", {meta: noop}]"},
		{name: "before the first change", play: "tasks: [" + ping + ", {meta: reset_connection}, " + change + "]"},
		{name: "after tasks that only read", play: "tasks: [{command: id, register: r}, {assert: {that: r.stdout}}, " + ping + "]"},
		{name: "after a copy that needs a fact", play: "tasks: [{copy: {src: site.yml, dest: /srv/rules}}, " + ping + "]", decision: login},
		{name: "the change is in a role", play: "roles: [changer], tasks: [" + ping + "]", decision: login},
		{name: "the ping is in a role", play: "pre_tasks: [" + change + "], roles: [pinger]", decision: login},
		{name: "that role runs first", play: "roles: [pinger, changer]"},
		{name: "and again after the change", play: "roles: [pinger, changer, {role: pinger, port: 1}]", decision: login},
		{name: "the change is in an earlier play", play: "roles: [changer]}\n- {hosts: localhost, roles: [pinger]", decision: login},
		{name: "the change is for an earlier item", play: "tasks: [{include_tasks: both.yml, loop: [a, b]}]", decision: login},
		{name: "a handler", play: "tasks: [{command: load, notify: h}], handlers: [{name: h, meta: reset_connection}]", decision: login},
		{name: "a handler that no change has notified yet", play: "roles: [handlers, pinger]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			checkDecision(t, convertPlay(t, c.play, files{
				"roles/changer/tasks/main.yml": "[" + change + "]", "roles/pinger/tasks/main.yml": "[" + ping + "]",
				"roles/handlers/handlers/main.yml": "[{name: h, command: load}]", "both.yml": "[" + ping + ", " + change + "]",
			}), c.decision)
		})
	}
}

func TestLoginAfterAnUnreadIncludeIsADecision(t *testing.T) {
	p := convertPlay(t, `tasks: [{include_tasks: "{{ name }}"}, {ping: }]`, nil)
	if got := p.drafts[0].steps[1].question; got != loginQuestion {
		t.Errorf("the decision is %q", got)
	}
}

func TestLoginInARoleByItselfIsADecision(t *testing.T) {
	convertPlay(t, "tasks: []", files{"firewall/tasks/main.yml": "[{command: load}, {ping: }]"})
	p, err := Convert(t.Context(), Options{Path: "firewall", Manifest: "settle.yaml", Ansible: "2.14"})
	if err != nil {
		t.Fatal(err)
	}
	checkDecision(t, p, loginQuestion)
}

func TestCommandsThatAnUndoDoesNotRepeatHaveAComment(t *testing.T) {
	for play, want := range map[string]bool{
		"tasks: [{command: write, register: r}, {command: load, when: r.changed}]": true,
		"handlers: [{name: h, shell: load}]":                                       true,
		"handlers: [{name: h, service: {name: ssh, state: reloaded}}]":             false,
		"tasks: [{command: load}]":                                                 false,
	} {
		t.Run(play, func(t *testing.T) {
			d := convertPlay(t, play, nil).drafts[0]
			steps := slices.Concat(d.steps, d.handlers)
			if got := steps[len(steps)-1].remarks; slices.Contains(got, notRepeated) != want {
				t.Errorf("the comments are %q", got)
			}
		})
	}
}
