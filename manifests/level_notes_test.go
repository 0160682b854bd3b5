package manifests_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// listLevelMessages loads a manifest with the variables env and key, and returns its errors and then its warnings.
func listLevelMessages(t *testing.T, keys string, files map[string]string, in manifests.Inputs) string {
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
	var lines []string
	for _, p := range problems {
		lines = append(lines, "error: "+p.String())
	}
	for _, w := range warnings {
		lines = append(lines, w.String())
	}
	return strings.Join(lines, "\n")
}

func TestLevelThatVarsFromOverridesIsRefused(t *testing.T) {
	t.Parallel()
	const (
		keys     = "vars_from: shared.yaml\nhierarchy: ['${var.env}']\n"
		fromFile = keys + "overrides_from: env"
		message  = `error: m.yaml:2:12: vars_from: key comes from shared.yaml, which overrides the value for "production" in FILE; move the value from shared.yaml to the levels that need it, or pass that file with --var-file`
	)
	for _, tt := range []struct {
		name, keys, shared string
		in                 manifests.Inputs
		ignored            string // the file that the error names, or "" for no error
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
				want = strings.Replace(message, "FILE", tt.ignored, 1)
			}
			if got := listLevelMessages(t, tt.keys, map[string]string{"shared.yaml": tt.shared, "env/production.yaml": "key: own"}, tt.in); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestFixedLevelThatVarsFromOverridesGetsNote(t *testing.T) {
	t.Parallel()
	const keys = "vars_from: shared.yaml\nhierarchy: [common]\noverrides: {common: {key: own}}"
	got := listLevelMessages(t, keys, map[string]string{"shared.yaml": "key: shared"}, manifests.Inputs{})
	if !strings.HasPrefix(got, "m.yaml:2:12: vars_from: key comes from shared.yaml") {
		t.Errorf("got %q, want a note", got)
	}
}

func TestFileOfALevelThatIsNotRead(t *testing.T) {
	t.Parallel()
	const at = "m.yaml:3:17: overrides_from: "
	for _, tt := range []struct{ name, hierarchy, file, more, want string }{
		{"another extension", `'${var.env}'`, "test.yml", "", "error: " + at + `"env/test.yml" is not read; name it test.yaml, or move it to another directory`},
		{"a similar name", `common`, "comon.yaml", "", at + `"env/comon.yaml" is not read; name it common.yaml`},
		{"a level outside the enum", `'${var.env}'`, "prod.yaml", "", ""},
		{"a file under vars_from", `'${var.env}'`, "all.yml", "vars_from: ./env/all.yml", ""},
		{"a list of recipients", `'${var.env}'`, "test.yaml.age.recipients", "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			keys := "hierarchy: {merge: first, order: [" + tt.hierarchy + "]}\noverrides_from: env\n" + tt.more
			if got := listLevelMessages(t, keys, map[string]string{"env/" + tt.file: "{}"}, manifests.Inputs{}); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
