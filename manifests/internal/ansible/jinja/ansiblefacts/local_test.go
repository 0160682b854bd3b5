package ansiblefacts_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func TestLocalFactsAndPython(t *testing.T) {
	t.Parallel()
	answers := map[string]any{
		"python": map[string]string{"executable": "/usr/bin/python3", "version": "3.11"},
		"local": map[string]any{
			"app": `{"port": 80}`, "ini": "[general]\n# a comment\nMax Size = 1\nurl: http://x\n", "empty": "",
			"odd": "[a]\nb = %(c)s", "run": errors.New("it is a program"),
		},
	}
	for template, want := range map[string]string{
		"{{ ansible_local.app.port + 1 }} {{ ansible_local.ini }} {{ ansible_local.empty }}": "81 {'general': {'max size': '1', 'url': 'http://x'}} {}",
		"{{ ansible_local.other.x | d(1) }} {{ 'run' in ansible_local | d({}) }}":            "1 True",
		"{{ ansible_facts.ansible_local.app.port }} {{ ansible_facts.local is defined }}":    "80 False",
		"{{ ansible_python.version.major }} {{ ansible_python.version_info[:2] }}":           "3 [3, 11]",

		"{{ ansible_local.run.x | d(1) }}":                                 "error: it is a program",
		"{{ ansible_local.run is defined }}":                               "error: it is a program",
		"{{ 1 if ansible_local.get('run') else 2 }}":                       "error: it is a program",
		"{{ ansible_local }}":                                              "error: odd.fact",
		"{{ ansible_local | to_json }}":                                    "error: odd.fact",
		"{{ ansible_local.values() | select('mapping') | list | length }}": "error: odd.fact",
		"{{ ({'run': {}} | combine(ansible_local, recursive=true)).run }}": "error: it is a program",
		"{{ ansible_python.version.micro | d(0) }}":                        "error: version.micro",
	} {
		m := ansiblefacts.Machine{Ask: func(name string) any { return answers[name] }}
		got, failure := jinja.NewFile("t", template).Render(jinja.Context{Lookup: m.Lookup})
		cause, isError := strings.CutPrefix(want, "error: ")
		if isError != (failure != nil) || isError && !strings.Contains(failure.Message, cause) || !isError && got != want {
			t.Errorf("%s: got %q, %v, want %s", template, got, failure, want)
		}
	}
	m := ansiblefacts.Machine{Ask: func(name string) any { return answers[name] }, Interpreter: func() string { return "/opt/bin/python" }}
	if u, ok := m.Lookup("ansible_python").(*py.Undefined); !ok || !u.Lacking {
		t.Error("ansible_python describes the system's Python although another one is chosen")
	}
}
