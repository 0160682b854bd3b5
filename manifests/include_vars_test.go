package manifests_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// describe returns the names of the resources in their order, in brackets where they
// are not for this machine.
func (f folder) describe(given ...manifests.Given) (text string, problems, warnings model.Problems) {
	src := manifests.Source{Path: "m.yaml", Dir: "/srv", Identity: "/srv/m.yaml", Bytes: []byte(f["m.yaml"])}
	src.Include, src.Vars = f.read, given
	m, problems, warnings := manifests.Load(src, execType())
	if m == nil {
		return "", problems, warnings
	}
	var names []string
	for _, r := range m.Resources {
		name := r.Name + r.Description
		if r.Off != nil {
			name = "(" + name + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, " "), problems, warnings
}

// twice includes v.yaml with two values of site.
const twice = `
include:
  - {file: v.yaml, vars: {site: blue}}
  - {file: v.yaml, vars: {site: green}}
`

func TestValuesAtAnInclude(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name string
		folder
		given []manifests.Given
		want  string
	}{
		{"make the resources of a file several times", folder{
			"m.yaml": twice,
			"v.yaml": "- exec: [{'${var.site}': {description: '=${var.site}'}}]\n",
		}, nil, "blue=blue green=green"},
		{"decide conditions", folder{
			"m.yaml": twice,
			"v.yaml": "- exec: [{'${var.site}': {command: /bin/true, when: 'var.site == \"blue\"'}}]\n",
		}, nil, "blue (green)"},
		{"win over everything inside, and nothing outside sees them", folder{
			"m.yaml": twice + `
vars: {site: red}
hierarchy: [all]
resources: [exec: [{"${var.site}": }]]
`,
			"v.yaml": `
vars: {site: {type: string, default: white}}
overrides: {all: {}}
resources: [exec: [{"${var.site}": }]]
`,
		}, []manifests.Given{{Key: "site", Text: "given"}}, "blue green given"},
		{"are visible in what the file includes", folder{
			"m.yaml": twice,
			"v.yaml": "include: {file: w.yaml, vars: {port: 80}}\n",
			"w.yaml": "- exec: [{'${var.site}-${var.port}': }]\n",
		}, nil, "blue-80 green-80"},
		{"change the defaults that depend on them", folder{
			"m.yaml": twice,
			"v.yaml": `
vars: {name: "${var.root}!", root: "/srv/${var.site}", other: 1}
resources: [exec: [{"${var.name}${var.other}": }]]
`,
		}, []manifests.Given{{Key: "other", Text: "2"}}, "/srv/blue!2 /srv/green!2"},
		{"leave a default that is given from outside alone", folder{
			"m.yaml": twice,
			"v.yaml": `
vars: {root: "/srv/${var.site}"}
resources: [exec: [{"${var.root} ${var.site}": }]]
`,
		}, []manifests.Given{{Key: "root", Text: "/opt"}}, "/opt blue /opt green"},
		{"can be values of the manifest, or of the file that includes", folder{
			"m.yaml": `
vars: {stage: test}
include: {file: v.yaml, vars: {site: "${var.stage}1"}}
`,
			"v.yaml": "include: {file: w.yaml, vars: {site: '${var.site}2'}}\n",
			"w.yaml": "- exec: [{'${var.site}': }]\n",
		}, nil, "test12"},
		{"count once when they are the same", folder{
			"m.yaml": `
vars: {main: blue}
include:
  - {file: v.yaml, vars: {site: blue}}
  - {file: v.yaml, vars: {site: "${var.main}"}}
`,
			"v.yaml": "- exec: [{'${var.site}': }]\n",
		}, nil, "blue"},
		{"leave a file that names none of them alone", folder{
			"m.yaml":      twice + "  - common.yaml\n",
			"v.yaml":      "include: common.yaml\nresources: [exec: [{'${var.site}': }]]\n",
			"common.yaml": "- exec: [{common: }]\n",
		}, nil, "common blue green"},
		{"have the type that the file declares", folder{
			"m.yaml": "include: {file: v.yaml, vars: {ports: [80, 81]}}\n",
			"v.yaml": "vars: {ports: {type: list, required: true}}\nresources: [exec: [{'${each.value}': {for_each: '${var.ports}'}}]]\n",
		}, nil, "80 81"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, problems, warnings := tt.describe(tt.given...)
			if len(problems)+len(warnings) > 0 || got != tt.want {
				t.Errorf("got  %s\nwant %s\n%v%v", got, tt.want, problems, warnings)
			}
		})
	}
}

func TestMistakesInValuesAtAnInclude(t *testing.T) {
	t.Parallel()
	const site = "- exec: [{'${var.site}': }]\n"
	for _, tt := range []struct {
		name string
		folder
		given []manifests.Given
		want  string // problems, or else warnings
	}{
		{"names that do not differ", folder{"m.yaml": twice, "v.yaml": "- exec: [{one: {command: 'echo ${var.site}'}}]\n"}, nil,
			"v.yaml:1:11: exec#one: the includes at m.yaml:3:12 and m.yaml:4:12 both make it; put a value that they give into the name, such as ${var.NAME}"},
		{"an alias that does not differ", folder{"m.yaml": twice, "v.yaml": "- exec: [{'${var.site}': {alias: one}}]\n"}, nil,
			"v.yaml:1:34: exec#green: alias: the includes at m.yaml:3:12 and m.yaml:4:12 both make it; put a value that they give into the name, such as ${var.NAME}"},
		{"a value from outside", folder{"m.yaml": twice, "v.yaml": site}, []manifests.Given{{Key: "site", Text: "x"}},
			"--var: vars: site has its value from the include at m.yaml:3:12; change it there, or write site: ${var.OTHER} there with a variable of the manifest"},
		{"an override", folder{"m.yaml": twice + "hierarchy: [all]\noverrides: {all: {site: x}}\n", "v.yaml": site}, nil,
			"m.yaml:6:19: overrides: site has its value from the include at m.yaml:3:12, which no level overrides"},
		{"another type", folder{"m.yaml": "include: {file: v.yaml, vars: {site: [1]}}\n", "v.yaml": "vars: {site: blue}\nresources: [exec: [{'${var.site}': }]]\n"}, nil,
			"m.yaml:1:38: vars: site: want a text, got a list"},
		{"outside of the enum", folder{"m.yaml": "include: {file: v.yaml, vars: {site: bleu}}\n", "v.yaml": "vars: {site: {enum: [blue]}}\nresources: [exec: [{'${var.site}': }]]\n"}, nil,
			"m.yaml:1:38: vars: site: \"bleu\" is not in its enum; did you mean \"blue\"?"},
		{"a name that the file does not have", folder{"m.yaml": "include: {file: v.yaml, vars: {sites: blue}}\n", "v.yaml": "vars: {site: red}\nresources: [exec: [{'${var.site}': }]]\n"}, nil,
			"m.yaml:1:32: include: v.yaml names no ${var.sites}; did you mean \"site\"?"},
		{"used outside", folder{"m.yaml": "include: {file: v.yaml, vars: {site: blue}}\nresources: [exec: [{'${var.site}': }]]\n", "v.yaml": "- exec: [{'${var.site}-': }]\n"}, nil,
			"m.yaml:2:21: name: ${var.site}: no variable \"site\" is declared; declare it: vars: {site: …}"},
		{"a default that depends on them, outside", folder{
			"m.yaml": "include: {file: v.yaml, vars: {site: blue}}\nresources: [exec: [{a: {description: '${var.root}'}}]]\n",
			"v.yaml": "vars: {root: '/${var.site}'}\nresources: [exec: [{'${var.root}': }]]\n"}, nil,
			"m.yaml:2:38: exec#a: description: ${var.root}: root depends on a value that the include at m.yaml:1:17 gives, so it exists only there; declare it in the manifest"},
		{"without file", folder{"m.yaml": "include: {vars: {site: blue}}\n"}, nil, "m.yaml:1:10: include: an entry without file; write {file: PATH, vars: {NAME: VALUE}}"},
		{"the path as a key", folder{"m.yaml": "include: [{v.yaml: {site: blue}}]\n"}, nil, "m.yaml:1:12: include: unknown key \"v.yaml\"; write {file: v.yaml, vars: {NAME: VALUE}}"},
		{"another word", folder{"m.yaml": "include: {path: v.yaml, vars: {}}\n"}, nil, "m.yaml:1:11: include: unknown key \"path\"; did you mean \"file\"?"},
		{"no map", folder{"m.yaml": "include: {file: v.yaml, vars: [site]}\n"}, nil, "m.yaml:1:31: include: want a map of variables, got a list; write {NAME: VALUE}"},
		{"a file that includes itself with others", folder{"m.yaml": "include: {file: v.yaml, vars: {n: 1}}\n", "v.yaml": "include: {file: v.yaml, vars: {n: 2}}\n"}, nil, "v.yaml:1:17: include: v.yaml includes itself"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			_, problems, warnings := tt.describe(tt.given...)
			if len(problems) == 0 {
				problems = warnings
			}
			if len(problems) != 1 || problems[0].String() != tt.want {
				t.Errorf("got  %v\nwant %s", problems, tt.want)
			}
		})
	}
}
