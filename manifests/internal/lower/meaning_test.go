package lower_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

// The tests of this package go through the whole loader, which opens the type folders and repeats Lower for their outputs.

func TestOmittedPropertyDemandsItsDefault(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"types/nfs/type.yaml":       "resources: [service: [nfs]]",
		"types/hardening/type.yaml": "resources: [service: [nfs: {ensure: stopped}]]",
		"types/boot/type.yaml":      "resources: [service: [nfs: {ensure: any, enable: true}]]",
	}, []loadtest.Row{
		{
			Name:     "the default comes first",
			Manifest: "resources: [boot: [main], nfs: [main], hardening: [main]]",
			Problems: []string{
				`m.yaml:1:52: service#nfs: ensure: at types/hardening/type.yaml:1 for hardening#main at m.yaml:1 it is "stopped", ` +
					`but "running" by default at types/nfs/type.yaml:1 for nfs#main at m.yaml:1; …or write ensure: any where it does not matter`,
			},
		},
		{
			Name:     "the default comes last",
			Manifest: "resources: [hardening: [main], nfs: [main]]",
			Problems: []string{`…it is "running" by default, but "stopped" at types/hardening/type.yaml:1 …`},
		},
		{
			Name:     "any accepts the default",
			Manifest: "resources: [nfs: [main], boot: [main]]",
			Rendered: map[string]string{"service#nfs ensure": "running", "service#nfs enable": "true"},
		},
	})
}

func TestExactListTakesNoOtherItem(t *testing.T) {
	t.Parallel()
	const tooMany = "…user#www-data: groups: only_groups makes the list at types/strict/type.yaml:1 … but the list at types/webmail/type.yaml:1 …"
	loadtest.Run(t, loadtest.Files{
		"types/logs/type.yaml":    "resources: [user: [www-data: {groups: adm}]]",
		"types/webmail/type.yaml": "resources: [user: [www-data: {groups: [mail, adm, ssl-cert]}]]",
		"types/strict/type.yaml":  "resources: [user: [www-data: {groups: [adm, mail], only_groups: true}]]",
	}, []loadtest.Row{
		{
			Name: "other lists are joined", Manifest: "[logs: [main], webmail: [main]]",
			Rendered: map[string]string{"user#www-data groups": "[adm mail ssl-cert]"},
		},
		{Name: "the exact list has all items", Manifest: "[logs: [main], strict: [main]]"},
		{Name: "the exact list comes first", Manifest: "[strict: [main], logs: [main], webmail: [main]]", Problems: []string{tooMany}},
		{Name: "the exact list comes last", Manifest: "[webmail: [main], strict: [main]]", Problems: []string{tooMany}},
	})
}

func TestPropertiesOfAnInstanceMerge(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"types/php/type.yaml": `identity: []
vars:
  extensions: {default: [cli], adds: true, demand: true, exact_if: only}
  only: false
  enabled: {default: true, demand: true}
resources: [file: [/extensions: {content: '${join(sort(var.extensions), ",")}'}]]
`,
		"types/wiki/type.yaml": "resources: [php: [main: {extensions: [gd, intl]}]]",
		"types/shop/type.yaml": "resources: [php: [main: {extensions: [zip, gd]}]]",
		"types/wrong/type.yaml": `vars:
  a: {type: int, demand: true}
  b: {type: int, adds: true}
  c: {type: list, exact_if: b}
  d: {type: list, adds: true, exact_if: b}
  map: {adds: 1, demand: high}
resources: []
`,
	}, []loadtest.Row{
		{
			Name:     "a demanded default list is joined with the others",
			Manifest: "resources: [php: [main], wiki: [a], shop: [b]]",
			Rendered: map[string]string{"file#/extensions content": "cli,gd,intl,zip"},
		},
		{
			Name:     "a value conflicts with a demanded default",
			Manifest: "resources: [php: [main: {enabled: false}], wiki: [a]]",
			Problems: []string{"…php#main: enabled: the value at m.yaml:1 is not the default, which types/wiki/type.yaml:1 for wiki#a at m.yaml:1 asks for; …"},
		},
		{
			Name:     "an exact list takes no other item",
			Manifest: "resources: [php: [main: {extensions: [gd], only: true}], wiki: [a]]",
			Problems: []string{"…php#main: extensions: only makes the list at m.yaml:1 the whole list, …"},
		},
		{
			Name:     "the keys are validated, except in a map that is a default",
			Manifest: "[wrong: [a]]",
			Problems: []string{
				"types/wrong/type.yaml:2:6: vars: a has demand, but no default…",
				"types/wrong/type.yaml:3:6: vars: b has adds, but is not a list; …",
				"types/wrong/type.yaml:4:6: vars: c has exact_if without adds; …",
				`types/wrong/type.yaml:5:6: vars: exact_if: the type has no boolean property "b"; …`,
			},
		},
	})
}
