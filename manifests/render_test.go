package manifests_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// essence is what a manifest says, whatever it is written like.
type essence struct {
	Manifest  model.Manifest
	Resources []model.Resource
	About     []model.About
	Guarded   []bool
}

func essenceOf(m *model.Manifest) essence {
	e := essence{Manifest: *m}
	e.Manifest.Resources, e.Manifest.Hash, e.Manifest.Identity, e.Manifest.Path = nil, "", "", ""
	e.Manifest.SecretValues, e.Manifest.Secrets, e.Manifest.Settings = nil, nil, nil
	e.Manifest.Digests = model.ManifestDigests{}
	e.Manifest.FileLoops, e.Manifest.CommandIDTemplates = nil, nil // a rendered manifest has no loops or variables
	if len(m.Order) == 0 {
		e.Manifest.Order = nil
	}
	for _, r := range m.Resources {
		about := model.About{}
		if r.Type != "probe" {
			about = r.Spec.About()
		}
		about.Files.Inputs = nil          // a validator that is written as ./check starts elsewhere, and a warning says so
		about.Shown.Surroundings.Cwd = "" // it is rendered as an absolute path
		e.About = append(e.About, about)
		e.Guarded = append(e.Guarded, r.IsGuarded())
		if r.Exec != nil {
			r.Exec = new(*r.Exec)
			r.Exec.Creates, r.Exec.Inputs, r.Exec.BoundInputs = nil, nil, nil
			r.Exec.Effects.IsBoundToCheckout = false // cwd is rendered as an absolute path
		}
		r.Origin.IsLoopItem, r.Origin.LoopValue = false, ""
		r.Origin.Template, r.Origin.Facts = "", nil     // values and paths are rendered
		r.OmittedMatches, r.OnRequestMatches = nil, nil // a rendered manifest has no patterns
		r.Spec, r.Pos, r.Origin.Values, r.Objects.Claims, r.Prune.Settings = nil, model.Pos{}, nil, nil, nil
		r.Digests.Evaluated, r.Digests.Unevaluated = model.Digest{}, model.Digest{}
		// The directory of an included file is rendered as a cwd, which counts as used.
		r.Objects.Uses = slices.DeleteFunc(slices.Clone(r.Objects.Uses), func(path string) bool { return path == about.Shown.Cwd })
		r.Hooks.Review, r.Hooks.ListScripts = nil, nil // functions are never equal
		r.Guards = nil
		r.Objects.Reads = slices.Clone(r.Objects.Reads)
		for i := range r.Objects.Reads {
			r.Objects.Reads[i].Match = nil // functions are never equal; Pattern says the same
		}
		if r.Off != nil {
			r.Off = &model.Off{Reason: "off"}
		}
		if len(r.Upstream) == 0 {
			r.Upstream = nil
		}
		e.Resources = append(e.Resources, r)
	}
	return e
}

// again loads what Render makes of a source, and compares the two.
func again(t *testing.T, src manifests.Source) string {
	t.Helper()
	all := append(types(), fillingType)
	m, problems, _ := manifests.Load(src, all)
	text, rendered, _ := manifests.Render(src, all)
	if m == nil || text == nil {
		if (m == nil) != (text == nil) || cmp.Diff(problems, rendered) != "" {
			t.Errorf("it loads: %v, it renders: %v\n%v\n%v", m != nil, text != nil, problems, rendered)
		}
		return ""
	}
	back := manifests.Source{Path: "back.yaml", Dir: src.Dir, Bytes: text}
	n, problems, _ := manifests.Load(back, all)
	if strings.Contains(string(text), value.Redacted) {
		if !strings.Contains(problems.Error(), "settle render redacted this value") {
			t.Errorf("it loads without its secrets: %v\n%s", problems, text)
		}
		return string(text)
	}
	if n == nil {
		t.Errorf("what it renders does not load:\n%s\n%s", problems.Error(), text)
		return ""
	}
	if diff := cmp.Diff(essenceOf(m), essenceOf(n)); diff != "" {
		t.Errorf("what it renders says something else (-as written +rendered):\n%s\n%s", diff, text)
	}
	twice, _, _ := manifests.Render(back, all)
	if diff := cmp.Diff(string(text), string(twice)); diff != "" {
		t.Errorf("rendered twice it is another text:\n%s", diff)
	}
	inJSON := manifests.Source{Path: "back.json", Dir: src.Dir, Bytes: manifests.JSON(text)}
	twice, problems, _ = manifests.Render(inJSON, all)
	if diff := cmp.Diff(string(inJSON.Bytes), string(manifests.JSON(twice))); diff != "" || !json.Valid(inJSON.Bytes) {
		t.Errorf("as JSON it is another text:\n%s\n%v\n%s", diff, problems, inJSON.Bytes)
	}
	return string(text)
}

func TestRenderedManifestLoadsToTheSame(t *testing.T) {
	t.Parallel()
	all := files(t, "ok")
	for name, text := range files(t, "doubtful") {
		all["doubtful-"+name] = text
	}
	examples, err := filepath.Glob("examples/*.yaml")
	if err != nil || len(examples) < 5 {
		t.Fatal(examples, err)
	}
	for _, path := range examples {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all[path] = string(data)
	}
	for name, text := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src := source(text)
			again(t, src)
		})
	}
}

func TestRender(t *testing.T) {
	t.Parallel()
	src := source(`name: ${var.stage}-web
vars: {stage: live, sites: [a, "b c"], key: {secret: true, default: hunter22}, words: [x, y z]}
parallel: ${env.COUNT}
secrets: [COUNT2]
defaults: {exec: {cwd: "/srv/${self.name}", timeout: 5m}}
x-any: {}
resources:
  - exec:
      - site ${each.key}:
          for_each: ${var.sites}
          command: echo ${each.value} '$${var.x}' $HOME
          tags: ["${each.value}", no, "1.10"]
          environment: ["A=${each.value}", B=~]
      - echo ${var.stage} it's: {provider: shell, onlyif: "test ${var.words.1} = x\n"}
      - name: command
        command: ["${var.key}", x]
        returns: [0, 3]
        unchanged: [3]
        require: exec#site 1
      - hush: {command: "echo ${var.stage}", sensitive: true, description: "see ${var.stage}"}
  - probe:
      - p: {any: {n: 1, t: "1", v: "${var.sites}", null: ~}, text: "a\n  b\n", bool: true, map: {}, lines: [], int: -5}
`)
	src.Bytes = []byte(strings.Replace(string(src.Bytes), "echo ${var.stage} it's", `"echo ${var.stage} it"`, 1))
	all := append(types(), fillingType)
	text, problems, _ := manifests.Render(src, all)
	const want = `name: live-web
parallel: 3
secrets:
  - COUNT2
resources:
  - exec:
      - site 0:
          command: echo a '$${var.x}' '$HOME'
          cwd: /srv/site 0
          environment:
            A: a
            B: "~"
          tags:
            - a
            - no
            - "1.10"
          timeout: 5m
`
	if !strings.HasPrefix(string(text), want) || strings.Contains(string(text), "hunter22") {
		t.Errorf("%v\n%s\n%s", problems, text, cmp.Diff(want, string(text)))
	}
	src.Bytes = []byte(strings.NewReplacer("secret: true, ", "type: string, ", "sensitive: true, ", "").Replace(string(src.Bytes)))
	again(t, src)
}

// Resources of included files stay where they are.
func TestRenderInlinesIncludes(t *testing.T) {
	t.Parallel()
	src := source("include: [d/a.yaml, b.yaml]\nresources: [exec: [{x: {command: /bin/true}}]]\n")
	src.Include = folder{
		"d/a.yaml": "vars: {in: a}\nresources:\n- exec: [{a: {command: \"./run ${var.in}\"}}, {b: {command: ./run, cwd: e, creates: x}}, {c: {command: ./run, user: nobody}}]\n- file: [{f: {path: f, source: s, validate: ./check %}}, {g: {path: /g, content: x}}]\n",
		"b.yaml":   "- exec: [{d: {command: /bin/true}}]\n",
	}.read
	text := again(t, src)
	if text == "" {
		t.Fatal("it does not load")
	}
	for _, want := range []string{"path: /srv/d/f\n", "source: /srv/d/s\n", "cwd: /srv/d\n", "cwd: /srv/d/e\n", "creates: x\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	_, _, warnings := manifests.Render(src, types())
	if len(warnings) != 1 || !strings.HasPrefix(warnings[0].String(), "d/a.yaml:4:11: its commands start in the directory of this file") {
		t.Errorf("warnings: %v", warnings)
	}
}

func TestRenderReplacesInvalidUTF8(t *testing.T) {
	t.Parallel()
	src := source("- exec: [{x: {command: \"echo ${env.ODD}\"}}]\n")
	src.Environ = []string{"ODD=a\xffb"}
	text, problems, warnings := manifests.Render(src, types())
	if !strings.Contains(string(text), "command: \"echo 'a\uFFFDb'\"") && !strings.Contains(string(text), "command: \"echo a\uFFFDb\"") || len(warnings) != 1 {
		t.Errorf("%s\n%v %v", text, problems, warnings)
	}
}

// Whatever a value holds, it is in the rendered text as data.
func FuzzRender(f *testing.F) {
	for _, v := range []string{"a", "a: b", "- x", "'", "\"", "a\nb", " a\n", "a\n\n", "\t", "yes", "~", "null", "1", "0755", "é\u2028\u0085\ufeff", "${env.HOME}", "$${var.v}", "a #b", "{{x}}", "!", "*a", "#", "x:", "", "\r", "a\r\nb", "\x7f\u0080", "a\n b\n  c", "::", "$HOME;", "$$HOME", "${PATH}", "~/a", "/a:~/b", "[", "%"} {
		f.Add(v, "shell")
		f.Add("x"+v+"x", "posix")
	}
	f.Fuzz(func(t *testing.T, v, provider string) {
		if strings.ToValidUTF8(v, "") != v {
			t.Skip()
		}
		if provider != "shell" {
			provider = "posix"
		}
		src := source(`vars: {v: ""}
resources:
- exec:
  - "/bin/echo ${var.v}": {provider: ` + provider + `}
  - b: {provider: ` + provider + `, command: "echo x${var.v}", stdin: "${var.v}", description: "${var.v}", environment: {K: "x${var.v}", L: "${var.v}"}, onlyif: ["test '${var.v}'"]}
- probe:
  - p: {text: "${var.v}", any: {k: ["${var.v}"]}, map: {k: "${var.v}"}, command: "x${var.v}", command2: x}
`)
		src.Bytes = []byte(strings.Replace(string(src.Bytes), ", command2: x", "", 1))
		src.Vars = []manifests.Given{{Key: "v", Text: v}}
		again(t, src)
	})
}

func TestRenderKeepsBothGuards(t *testing.T) {
	t.Parallel()
	text := again(t, source("- file: [/a: {content: x, onlyif: test -e b, unless: test -e c}]"))
	m, problems, _ := manifests.Load(source(text), types())
	if m == nil {
		t.Fatal(problems)
	}
	if r := &m.Resources[0]; !r.HasGuard("onlyif", "test -e b") || !r.HasGuard("unless", "test -e c") {
		t.Errorf("a guard is lost:\n%s", text)
	}
}
