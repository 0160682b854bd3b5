package decode_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

// The rules in this file also hold for a resource that waits for a fact, whose properties are only partly known.

func TestRefreshedResourceWithAGuardNeedsOnRefresh(t *testing.T) {
	t.Parallel()
	const advice = "so it needs on_refresh; add on_refresh: check to let the guards decide after a refresh too, or on_refresh: run…"
	loadtest.Run(t, loadtest.Files{
		"types/reloader/type.yaml": `description: reloads
resources:
  - exec: [reload: {command: "true", refreshonly: true, onlyif: "true"}]
`,
	}, []loadtest.Row{
		{
			Name: "commands, except with refreshonly",
			Manifest: `vars: {none: []}
facts:
  name: {file: name, require: exec#build}
resources:
  - exec:
      - build: {command: "true", notify: [exec#notified, exec#decided]}
      - "item:${each.value}": {command: "true", for_each: "${var.none}"}
      - subscribed: {command: "true", subscribe: exec#build, unless: "false"}
      - notified: {command: "true", onlyif: "true"}
      - late-guard: {command: "true", subscribe: exec#build, onlyif: "test -n ${host.name}"}
      - late-publisher: {command: "true", subscribe: "exec#item:${host.name}", onlyif: "true"}
      - no-items: {command: "true", subscribe: "exec#item:*", onlyif: "true"}
      - decided: {command: "true", onlyif: "true", on_refresh: run}
      - created: {command: "true", subscribe: exec#build, creates: out}
      - required: {command: "true", require: exec#build, onlyif: "true"}
  - reloader:
      - a: {subscribe: exec#build}
      - b: {subscribe: exec#build, on_refresh: check}
`,
			Problems: []string{
				"m.yaml:8:70: exec#subscribed: unless: exec#build refreshes this resource, which has a guard, " + advice,
				"…exec#notified: onlyif: exec#build refreshes …" + advice,
				"…exec#late-guard: onlyif: exec#build refreshes …" + advice,
				"…exec#late-publisher: onlyif: …" + advice,
				"…exec#no-items: onlyif: the resource has subscribe and a guard, " + advice,
			},
		},
		{
			Name: "other types",
			Manifest: `resources:
  - exec: [a: {command: "true", notify: file#b}]
  - file: [b: {path: b, content: b, onlyif: "true"}]
  - service:
      - c: {subscribe: exec#a, onlyif: "false"}
      - d: {restart_on: exec#a, unless: "true"}
      - e: {subscribe: exec#a, onlyif: "false", on_refresh: check}
`,
			Problems: []string{
				"…file#b: onlyif: exec#a refreshes this resource, which has a guard, " + advice,
				"…service#c: onlyif: exec#a refreshes this resource…",
				"…service#d: unless: exec#a refreshes this resource…",
			},
		},
		{
			Name: "a manifest in CCM's format gets a warning",
			Manifest: `ccm:
  resources:
    - exec:
        - a: {command: /bin/true}
        - b: {command: /bin/true, subscribe: [exec#a], onlyif: /bin/true}
`,
			Warnings: []string{"…exec#b: subscribe: a refresh runs the command whatever creates and guards say; …"},
		},
	})
}

func TestUnsetShellVariableWithTheNameOfAVariable(t *testing.T) {
	t.Parallel()
	const m = "vars: {old: \"1.1\", text: \"$${old}\", code: \"old=1\"}\n" +
		"facts:\n" +
		"  version: {file: version, require: exec#build}\n" +
		"resources:\n" +
		"  - exec:\n" +
		"      - build: {command: touch version}\n" +
		"      - clean: {provider: shell, command: \"echo rel/${old}\"}\n" +
		"      - guard: {provider: shell, command: \"echo ${var.old}\", onlyif: \"test -d rel/${old}\"}\n" +
		"      - quoted: {command: \"bash -euo pipefail -c 'echo ${old}'\"}\n" +
		"      - other-user: {provider: shell, command: \"echo ${old}\", user: nobody}\n" +
		"      - waiting: {provider: shell, command: \"echo ${host.version} ${old}\"}\n" +
		"      - declared: {provider: shell, command: \"echo ${old}\", environment: {old: \"1.0\"}}\n" +
		"      - late: {provider: shell, command: \"echo ${old}\", environment: {old: \"${host.version}\"}}\n" +
		"      - value: {provider: shell, command: \"echo ${var.text}\"}\n" +
		"      - raw: {provider: shell, command: \"${raw.var.code}; echo ${old}\"}\n" +
		"      - node: {shell: [node, -e], command: \"const old = 1; console.log(`${old}`)\"}\n"
	const unset = "…nothing sets the shell variable in ${old}; write ${var.old} for the manifest's variable, or ${old:?} for the shell's…"
	loadtest.Run(t, nil, []loadtest.Row{
		{
			Name: "it is refused", Manifest: m,
			Problems: []string{
				"…exec#clean: command: " + unset,
				"…exec#guard: onlyif: " + unset,
				"…exec#quoted: command: " + unset,
				"…exec#other-user: command: " + unset,
				"…exec#waiting: command: " + unset,
			},
		},
		{
			Name: "settle's environment sets it, unless the command does not inherit that", Manifest: m, Environ: []string{"old=1"},
			Problems: []string{"…exec#other-user: command: " + unset},
		},
	})
}
