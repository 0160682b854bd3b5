package manifests_test

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// listingSource returns a manifest that uses ${var.token} and begins with head. other is the file other.yaml.
func listingSource(head, other string) manifests.Source {
	src := source(head + "\nresources: [probe: [x: {any: '${var.token}'}]]\n")
	src.Include = func(path string) ([]byte, error) {
		if filepath.Base(path) != "other.yaml" {
			return nil, fs.ErrNotExist
		}
		return []byte(other), nil
	}
	return src
}

func TestVariableUnderSecrets(t *testing.T) {
	t.Parallel()
	const listed, required = "secrets: [token]\n", "vars: {token: {required: true}}\n"
	for name, c := range map[string]struct {
		head, other, environ, flag, file string
	}{
		"a plain default":    {head: listed + "vars: {token: hunter22}"},
		"a declared default": {head: listed + "vars: {token: {default: hunter22}}"},
		"secret: false":      {head: listed + "vars: {token: {default: hunter22, secret: false}}"},
		"a list":             {head: listed + "vars: {token: [hunter22]}"},
		"a map":              {head: listed + "vars: {token: {key: hunter22}}"},
		"a computed default": {head: listed + "vars: {a: hunter, token: '${var.a}22'}"},
		"a single name":      {head: "secrets: token\nvars: {token: hunter22}"},
		"a computed name":    {head: "secrets: ['${var.a}ken']\nvars: {a: to, token: hunter22}"},
		"--var":              {head: listed + required, flag: "hunter22"},
		"--var-file":         {head: listed + required, file: "token: hunter22"},
		"SETTLE_VAR_":        {head: listed + required, environ: "SETTLE_VAR_token=hunter22"},
		"vars_from":          {head: listed + required + "vars_from: other.yaml", other: "token: hunter22"},
		"an Ansible file":    {head: listed + "vars_from: [{file: other.yaml, ansible: true}]", other: "token: hunter{{ 22 }}"},
		"an override":        {head: listed + required + "hierarchy: {order: [a]}\noverrides: {a: {token: hunter22}}"},

		"an include lists it":    {head: "include: other.yaml\nvars: {token: hunter22}", other: listed},
		"an include declares it": {head: listed + "include: other.yaml", other: "vars: {token: hunter22}"},
		"an include gets it": {
			head:  listed + "vars: {token: ''}\ninclude: [{file: other.yaml, vars: {token: hunter22}}]",
			other: "resources: [probe: [y: {any: '${var.token}'}]]",
		},

		"another environment variable": {head: listed + "vars: {token: '${env.OTHER}'}", environ: "OTHER=hunter22"},
		"a fallback":                   {head: listed + "vars: {token: '${env.token:-hunter22}'}"},
		"a flag over the environment":  {head: listed + "vars: {token: '${env.token}'}", flag: "hunter22"},

		"secret: true":    {head: listed + "vars: {token: {default: hunter22, secret: true}}"},
		"the environment": {head: listed + "vars: {token: '${env.token}'}", environ: "token=hunter22"},
		"or nothing":      {head: listed + "vars: {token: '${env.token:-}'}", environ: "token=hunter22"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src := listingSource(c.head, c.other)
			src.Environ = strings.Fields(c.environ)
			if c.flag != "" {
				src.Vars = []manifests.Given{{Key: "token", Text: c.flag}}
			}
			if c.file != "" {
				src.VarFiles = []manifests.ValueFile{{Path: "values.yaml", Bytes: []byte(c.file)}}
			}
			m, problems, warnings := manifests.Load(src, []model.Type{fillingType})
			if m == nil {
				t.Fatal(problems)
			}
			if !slices.Contains(m.SecretValues, "hunter22") {
				t.Errorf("the secrets are %q", m.SecretValues)
			}
			if len(warnings) > 0 {
				t.Errorf("the warnings are %v", warnings)
			}
		})
	}
}

func TestProblemsHideAVariableUnderSecrets(t *testing.T) {
	t.Parallel()
	for name, declaration := range map[string]string{
		"a wrong type":    "token: {type: int, default: hunter22}",
		"an enum":         "token: {default: hunter22, enum: [hunter23]}",
		"an escaped line": `token: {default: "hunter\x322", required: true}`,
		"invalid YAML":    "token: @hunter22",
	} {
		_, problems, _ := manifests.Load(listingSource("secrets: [token]\nvars:\n  "+declaration, ""), []model.Type{fillingType})
		if len(problems) == 0 {
			t.Errorf("%s: the manifest is valid", name)
		}
		for _, p := range problems {
			if shown := p.String() + p.Excerpt.Before + p.Excerpt.From; strings.Contains(shown, "hunter") {
				t.Errorf("%s: %s", name, shown)
			}
		}
	}
}
