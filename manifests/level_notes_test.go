package manifests_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// listLevelNotes loads a manifest with the variables env and key, and returns its notes, one on each line. An alert begins
// with "!".
func listLevelNotes(t *testing.T, keys string, files map[string]string, in manifests.Inputs) string {
	t.Helper()
	src := source("vars: {env: {enum: [test, production], default: production}, key: none, zone: {enum: [1, 2], default: 1}}\n" + keys + "\nresources: [probe: [x: {any: '${var.key:-none}'}]]\n")
	src.Inputs = in
	src.List = func(string) (names []string, err error) {
		for _, path := range slices.Sorted(maps.Keys(files)) {
			if name, ok := strings.CutPrefix(path, "env/"); ok {
				names = append(names, name)
			}
		}
		return names, nil
	}
	_, problems, warnings := manifests.Load(withFiles(src, files), []model.Type{fillingType})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var lines []string
	for _, w := range warnings {
		if !w.Note {
			t.Errorf("%s fails --strict", w)
		}
		line := w.String()
		if w.IsAlert {
			line = "!" + line
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func TestLevelThatVarsFromOverridesGetsNote(t *testing.T) {
	t.Parallel()
	const (
		keys     = "vars_from: shared.yaml\nhierarchy: ['${var.env}']\n"
		fromFile = keys + "overrides_from: env"
		note     = `!m.yaml:2:12: vars_from: key comes from shared.yaml, which overrides the value for "production" in FILE; move the value from shared.yaml to the levels that need it`
	)
	for _, tt := range []struct {
		name, keys, shared string
		in                 manifests.Inputs
		ignored            string // the file that the note names, or "" for no note
	}{
		{name: "the level's file", keys: fromFile, shared: "key: shared", ignored: "env/production.yaml"},
		{name: "a level in the manifest", keys: keys + "overrides: {production: {key: own}}", shared: "key: shared", ignored: "m.yaml"},
		{name: "null", keys: fromFile, shared: "key:", ignored: "env/production.yaml"},
		{name: "equal values", keys: fromFile, shared: "key: own"},
		{name: "another variable", keys: fromFile, shared: "zone: 2"},
		{name: "another level", keys: fromFile, shared: "key: shared", in: manifests.Inputs{Vars: []manifests.Given{{Key: "env", Text: "test"}}}},
		{name: "--var overrides both", keys: fromFile, shared: "key: shared", in: manifests.Inputs{Vars: []manifests.Given{{Key: "key", Text: "given"}}}},
		{name: "--var-file names the same file", keys: fromFile, shared: "key: shared", in: manifests.Inputs{VarFiles: []manifests.ValueFile{{Path: "shared.yaml", Bytes: []byte("key: shared")}}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			want := ""
			if tt.ignored != "" {
				want = strings.Replace(note, "FILE", tt.ignored, 1)
			}
			if got := listLevelNotes(t, tt.keys, map[string]string{"shared.yaml": tt.shared, "env/production.yaml": "key: own"}, tt.in); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestLevelOutsideEnumGetsNote(t *testing.T) {
	t.Parallel()
	const enum = "; rename it, or extend the enum: env is one of test, production"
	for _, tt := range []struct{ name, hierarchy, file, more, want string }{
		{"a plain file", `'${var.env}'`, "prod.yaml", "", `m.yaml:3:17: overrides_from: no value of the enum selects "env/prod.yaml"` + enum},
		{"an encrypted file", `'${var.env}'`, "prod.yaml.age", "", `m.yaml:3:17: overrides_from: no value of the enum selects "env/prod.yaml.age"` + enum},
		{"two enums", `'${var.env}/${var.zone}', '${var.env}'`, "test/3.yaml", "", `m.yaml:3:17: overrides_from: no value of the enum selects "env/test/3.yaml"` + enum + ", and zone is one of 1, 2"},
		{"a level in the manifest", `'env:${var.env}'`, "env:test.yaml", "overrides: {env:prod: {}}", `m.yaml:4:13: overrides: no value of the enum selects the level "env:prod"` + enum},
		{"another value of the enums", `'${var.env}/${var.zone}'`, "test/2.yaml", "", ""},
		{"a fixed level", `'${var.env}', common`, "common.yaml", "", ""},
		{"a variable without an enum", `'${var.env}', '${var.key}'`, "prod.yaml", "", ""},
		{"the default of the expression", `'${var.env:-other}'`, "other.yaml", "", ""},
		{"a computed level", `'${upper(var.env)}'`, "TEST.yaml", "", ""},
		{"a file under vars_from", `'${var.env}'`, "all.yaml", "vars_from: ./env/all.yaml", ""},
		{"a list of recipients", `'${var.env}'`, "test.yaml.age.recipients", "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			keys := "hierarchy: {merge: first, order: [" + tt.hierarchy + "]}\noverrides_from: env\n" + tt.more
			if got := listLevelNotes(t, keys, map[string]string{"env/" + tt.file: "{}"}, manifests.Inputs{}); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
