package decode_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestWrongFactIsRefused(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, nil, []loadtest.Row{
		{
			Name: "its declaration, and a use before it can be read",
			Manifest: `name: app-${host.good}
hierarchy: ["role:${host.good}"]
facts:
  good: {command: "true"}
  both: {command: "true", file: x}
  none: {format: json}
  short: uname -r
  key: {file: key, generate: 2, default: x}
  typo: {comand: "true"}
  lost: {file: x, user: root, require: exec#nothing}
  a-b: {file: x}
resources:
  - file: [f: {path: f, content: "${host.god}", mode: "999"}]
`,
			Problems: []string{
				"m.yaml:1:7: name: host.good is declared under facts, and is not known yet when the name is read; use a variable, or a fact that settle knows itself",
				"m.yaml:2:13: hierarchy: host.good is declared under facts, and is not known yet when the hierarchy is read; use a variable, or a fact that settle knows itself",
				"m.yaml:5:33: fact#both: file: a fact has command or file, not both; drop one of them",
				"m.yaml:6:3: fact#none: a fact needs command or file",
				`m.yaml:7:10: facts: want command or file under "short", got "uname -r"; write short: {command: …} or short: {file: …}`,
				"m.yaml:8:30: fact#key: generate: a generated value has 4 to 4096 characters, not 2; 32 is usual",
				"m.yaml:8:42: fact#key: default: a generated value is a secret string that is never missing; drop default",
				`m.yaml:9:10: fact#typo: comand: unknown property "comand"; did you mean "command"?`,
				"m.yaml:10:25: fact#lost: user: user is for a fact with command; drop it",
				"m.yaml:10:40: fact#lost: require: no resource exec#nothing; declare it, or drop the reference; for another type, write TYPE#NAME",
				`m.yaml:11:3: facts: "a-b" cannot be the name of a fact; use letters, digits and _`,
				`m.yaml:13:34: file#f: content: ${host.god}: no fact is called "god"; did you mean "${host.good}"?`,
				`m.yaml:13:55: file#f: mode: "999" is not a mode; write three or four octal digits in quotes, as "0644"`,
			},
		},
		{
			Name: "it requires its own user",
			Manifest: `facts:
  v: {command: "true", require: exec#a}
resources:
  - exec: [a: {command: "echo ${host.v}"}]
`,
			Problems: []string{"m.yaml:2:33: fact#v: require: these wait for each other:…"},
		},
	})
}
