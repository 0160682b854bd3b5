//go:build unix

package docs

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// A reader creates the keys of secrets.md, the application of application.md, and then adds the environments of roles.md.
func TestEnvironmentsGetTheirOwnSecrets(t *testing.T) {
	tier.RequireLong(t, "it computes for seconds")
	t.Parallel()
	w, err := newDocWorld(makeRoot(t))
	if err != nil {
		t.Fatal(err)
	}
	defer w.limit()()
	typeBlock := func(b *docBlock) {
		t.Helper()
		var err error
		if name, isFile := b.mark("file"); isFile {
			err = w.put(name, b.text)
		} else {
			err = w.console(b)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	typeBlock(findBlock(t, "secrets.md", "sort keys/*.pub"))
	typeBlock(&docBlock{text: "$ mkdir -p ~/.ssh && cp ~/demo-key ~/.ssh/id_ed25519\n"})
	typeBlock(findBlock(t, "servers/application.md", "settle type add app"))
	typeBlock(findBlock(t, "servers/application.md", "vars_from:"))
	manifest := "name: shop\ninclude: [shop.yaml]\nvars:\n"
	for line := range strings.Lines(findBlock(t, "servers/roles.md", "overrides_from: env").text) {
		if key, _, _ := strings.Cut(line, ":"); slices.Contains([]string{"  env", "hierarchy", "overrides_from"}, key) {
			manifest += line
		}
	}
	if err := w.put("settle.yaml", manifest); err != nil {
		t.Fatal(err)
	}
	typeBlock(&docBlock{text: `$ mkdir env
$ settle secret set env/production.yaml.age session_key --generate
…
$ settle validate -q --var env=production # exit 65
shop.yaml:…: vars_from: session_key comes from shop-secrets.yaml.age, which overrides the value for "production" in env/production.yaml.age; …
1 problem
$ rm -r env
`})
	typeBlock(findBlock(t, "servers/roles.md", "mv -n shop-secrets.yaml.age"))
	for _, env := range []string{"test", "production"} {
		typeBlock(&docBlock{text: strings.ReplaceAll(`$ settle validate -q --strict --var env=ENV
$ settle render -q --var env=ENV | grep -E '^  (session_key|database_password):'
  session_key: "ENV (env/ENV.yaml.age:…)"
  database_password: "ENV (env/ENV.yaml.age:…)"
`, "ENV", env)})
	}
}

// findBlock returns the first block of a page that contains part.
func findBlock(t *testing.T, page, part string) *docBlock {
	t.Helper()
	blocks, err := parsePage(readFile(t, top, "cmd/settle/docs/"+page))
	at := slices.IndexFunc(blocks, func(b docBlock) bool { return strings.Contains(b.text, part) })
	if err != nil || at < 0 {
		t.Fatalf("%s has no block with %q: %v", page, part, err)
	}
	return &blocks[at]
}
