package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

const (
	module = "github.com/settle-cm/settle/"
	top    = "../.." // of the repository, seen from here
)

// edges says which of our packages each of our packages may import. The
// resources' own folders follow one rule, below. Every arrow points to model.
var edges = map[string][]string{
	"model":               {"model/shelltext"},
	"model/shelltext":     {},
	"model/budget":        {"model"},
	"model/meter":         {"model", "model/budget"},
	"model/graph":         {},
	"model/secret":        {},
	"model/ccm":           {"model", "model/budget", "model/meter", "model/spelling"},
	"model/condition":     {"model", "model/budget", "model/meter", "model/spelling", "model/value"},
	"model/spelling":      {},
	"model/value":         {"model", "model/spelling"},
	"model/engine":        {"model", "model/graph"},
	"model/disk":          {},
	"model/download":      {"model"},
	"model/packages":      {"model"},
	"model/units":         {},
	"model/program":       {"model", "model/value"},
	"manifests":           {"manifests/*", "manifests/internal/folders", "manifests/internal/lower", "model", "model/program", "model/budget", "model/secret", "model/value", "manifests/internal/inventory"},
	"manifests/entry":     {"model", "model/budget"},
	"manifests/parse":     {"manifests/entry", "model", "model/budget", "model/value"},
	"manifests/schema":    {"manifests/entry", "model", "model/spelling", "model/value"},
	"manifests/shape":     {"manifests/entry", "manifests/parse", "manifests/schema", "model", "model/shelltext"},
	"manifests/outside":   {"manifests/entry", "manifests/parse", "manifests/shape", "model", "model/budget", "model/spelling", "model/value"},
	"manifests/eval":      {"manifests/entry", "manifests/outside", "manifests/parse", "manifests/schema", "manifests/shape", "model", "model/budget", "model/ccm", "model/condition", "model/spelling", "model/value", "manifests/internal/*", "manifests/internal/templates"},
	"manifests/outline":   {"manifests/entry", "manifests/parse", "manifests/schema", "manifests/shape"},
	"manifests/decode":    {"manifests/entry", "manifests/eval", "manifests/outline", "manifests/parse", "manifests/schema", "model", "model/budget", "model/value", "manifests/shape"},
	"manifests/resolve":   {"manifests/entry", "model", "model/graph", "model/spelling", "manifests/internal/patterns", "model/budget"},
	"manifests/excerpt":   {"manifests/entry", "manifests/parse", "manifests/schema", "model", "model/secret"},
	"manifests/render":    {"manifests/entry", "manifests/internal/patterns", "manifests/parse", "manifests/schema", "model", "model/secret", "model/value"},
	"providers/proc":      {"model"},
	"providers/journal":   {"model", "providers/replace"},
	"providers/replace":   {"model"},
	"providers/files":     {"model", "model/disk"},
	"providers/helper":    {"model"},
	"providers/tokens":    {"resources/provision/contract"}, // the tokens that the contract speaks of
	"providers/facts":     {},
	"providers/inputs":    {"model"},
	"providers/openrc":    {"model", "model/units"},
	"providers/apt":       {"model", "model/packages", "providers/internal/sources"},
	"providers/dnf":       {"model", "model/packages", "providers/internal/sources"},
	"providers/posix":     {"model", "model/shelltext"},
	"providers/fetch":     {"model", "model/download"},
	"providers/unpack":    {"model"},
	"providers/system":    {"model"},
	"providers/systemd":   {"model", "model/units"},
	"providers/shell":     {"model", "model/budget", "model/shelltext"},
	"resources":           {"model", "model/budget", "model/disk", "model/packages", "model/program", "resources/*", "providers/*", "resources/internal/*"},
	"resources/*":         {"model", "model/disk", "model/download", "model/packages", "model/secret", "model/spelling", "model/units", "resources/internal/accounts", "resources/internal/kit"},
	"resources/provision": {"model", "model/budget", "model/disk", "model/secret", "model/spelling", "resources/provision/contract"},

	"resources/internal/*":               {"model", "model/disk", "model/download", "model/packages", "model/program", "model/spelling", "model/value", "resources/internal/*"},
	"providers/internal/sources":         {"model/packages"},
	"manifests/internal/templates":       {"manifests/entry", "manifests/outside", "manifests/internal/jinja", "manifests/internal/jinja/*", "manifests/parse", "model", "model/value", "model/budget", "manifests/internal/inventory"},
	"manifests/internal/inventory":       {"manifests/entry", "manifests/internal/jinja", "manifests/internal/jinja/*", "manifests/outside", "manifests/parse", "model", "model/budget", "model/spelling", "model/value"},
	"manifests/internal/jinja":           {"manifests/internal/jinja/filters", "manifests/internal/jinja/formats", "manifests/internal/jinja/python", "manifests/internal/jinja/secrets", "model", "model/spelling", "model/budget"},
	"manifests/internal/jinja/facts":     {"manifests/internal/jinja/python", "model/value"},
	"manifests/internal/jinja/addresses": {"manifests/internal/jinja/python"},
	"manifests/internal/jinja/filters":   {"manifests/internal/jinja/addresses", "manifests/internal/jinja/formats", "manifests/internal/jinja/python", "manifests/internal/jinja/regex", "model/spelling"},
	"manifests/internal/jinja/formats":   {"manifests/internal/jinja/python"},
	"manifests/internal/jinja/python":    {},
	"manifests/internal/jinja/regex":     {"manifests/internal/jinja/python"},
	"manifests/internal/jinja/secrets":   {"manifests/internal/jinja/python", "model/secret"},

	"resources/provision/contract": {"model", "model/spelling"},

	"manifests/internal/ccmeval": {"manifests/entry", "manifests/outside", "manifests/parse", "manifests/shape", "model", "model/budget", "model/ccm", "model/meter", "model/spelling", "model/value"},
	"manifests/internal/folders": {"manifests/entry", "manifests/eval", "manifests/outline", "manifests/parse", "manifests/schema", "manifests/shape", "model", "model/budget", "model/program", "model/value"},
	"manifests/internal/lower":   {"manifests/decode", "manifests/entry", "manifests/eval", "manifests/internal/folders", "manifests/internal/patterns", "manifests/parse", "model", "model/budget", "model/program", "model/value", "manifests/outline"},
	"cmd/internal/run/known":     {"cmd/internal/run/source", "manifests", "model", "resources"},

	"manifests/internal/derived":     {"model/value"},
	"manifests/internal/inserted":    {"manifests/shape", "model", "model/value"},
	"manifests/internal/levels":      {"manifests/entry", "manifests/outside", "manifests/parse", "manifests/schema", "manifests/shape", "model", "model/budget", "model/spelling", "model/value"},
	"manifests/internal/expressions": {"manifests/entry", "model/budget", "manifests/parse", "model", "model/spelling", "model/value"},
	"manifests/internal/patterns":    {"manifests/entry", "model", "model/budget", "model/value"},

	"cmd/internal/signals/abort":  {},
	"cmd/internal/remote/bundle":  {"model"},
	"cmd/internal/run/watchdog":   {},
	"cmd/internal/signals/early":  {},
	"cmd/internal/report/escape":  {},
	"cmd/internal/report/columns": {},
	"cmd/internal/encrypted":      {"model", "providers/replace"},
	"cmd/internal/exit":           {"model", "providers/proc"},
	"cmd/internal/run/prune":      {"model", "model/engine", "model/graph", "model/packages"},
	"cmd/internal/cli/restore":    {"cmd/internal/report/escape", "cmd/internal/exit", "model", "model/disk", "model/download", "providers/files", "providers/journal"},
	"cmd/internal/report/layout":  {},
	"cmd/internal/report/render":  {"cmd/internal/report/columns", "cmd/internal/report/escape", "cmd/internal/report/layout", "model", "model/download", "model/secret"},
	"cmd/internal/cli/cmdline":    {"model"},
	"cmd/internal/cli/manpage":    {"cmd/internal/cli/cmdline", "model"},
	"cmd/internal/cli/complete":   {"cmd/internal/report/escape", "cmd/internal/cli/cmdline", "cmd/internal/report/render", "model"},
	"cmd/internal/settletest":     {}, // for tests alone
	"cmd/internal/signals":        {"providers/proc"},
	"cmd/internal/run/tally":      {"cmd/internal/report/escape", "cmd/internal/report/render", "model", "providers/replace", "resources/provision"},
	"cmd/internal/cli/trial":      {"cmd/internal/report/escape", "cmd/internal/report/render", "model", "providers/*", "resources/exec", "resources/provision", "resources/provision/contract"},

	"cmd/internal/report/publish":  {"cmd/internal/report/escape", "cmd/internal/exit", "cmd/internal/report/render", "cmd/internal/report/terminal", "model", "model/engine", "providers/files", "providers/journal", "providers/replace"},
	"cmd/internal/run/source":      {"manifests", "model", "model/spelling", "providers/files"},
	"cmd/internal/cli/starter":     {"cmd/internal/run/source", "providers/replace", "model"},
	"cmd/internal/report/terminal": {"cmd/internal/report/columns", "cmd/internal/report/escape", "cmd/internal/report/render"},

	"cmd/internal/run/exposed":   {"model", "providers/files", "providers/proc"},
	"cmd/internal/run/forgotten": {"model", "providers/proc"},
	"cmd/internal/cli/manual":    {"cmd/internal/cli/manpage", "cmd/internal/run/source", "cmd/internal/cli/starter", "model"},
	"cmd/internal/cli/offers":    {"cmd/internal/run/known", "cmd/internal/cli/complete", "cmd/internal/report/publish", "cmd/internal/report/render", "manifests", "model", "providers/journal", "resources"},
	"cmd/internal/run/ownfacts":  {"model", "model/disk", "model/engine", "model/value", "providers/files"},
	"cmd/internal/run/picked":    {"cmd/internal/exit", "model", "model/spelling"},
	"cmd/internal/run/planfile":  {"cmd/internal/exit", "cmd/internal/run/source", "model", "providers/files", "providers/replace"},
	"cmd/internal/run/stores":    {"cmd/internal/exit", "providers/journal", "providers/proc"},
	"cmd/internal/cli/release":   {"model"},

	"cmd/internal/cli/secretfiles": {"cmd/internal/encrypted", "cmd/internal/exit", "cmd/internal/report/render", "cmd/internal/report/terminal", "manifests/entry", "manifests/outside", "model"},

	"cmd/internal/remote/wire":     {"cmd/internal/remote/bundle", "cmd/internal/report/render", "manifests", "model"},
	"cmd/internal/remote/hosts":    {"manifests", "manifests/entry", "manifests/parse", "model", "model/spelling"},
	"cmd/internal/remote/site":     {"cmd/internal/remote/bundle", "cmd/internal/remote/wire", "cmd/internal/run/watchdog", "manifests", "manifests/entry", "manifests/parse", "model"},
	"cmd/internal/remote/server":   {"cmd/internal/remote/bundle", "cmd/internal/encrypted", "cmd/internal/exit", "cmd/internal/run/source", "cmd/internal/remote/site", "cmd/internal/remote/wire", "manifests", "model", "providers/replace"},
	"cmd/internal/remote/client":   {"cmd/internal/report/render", "cmd/internal/remote/hosts", "cmd/internal/remote/site", "cmd/internal/remote/wire", "model"},
	"cmd/internal/remote/cargo":    {"cmd/internal/remote/bundle", "cmd/internal/encrypted", "cmd/internal/exit", "cmd/internal/run/source", "cmd/internal/remote/client", "cmd/internal/remote/hosts", "cmd/internal/remote/site", "cmd/internal/remote/wire", "manifests", "model", "manifests/entry", "model/spelling"},
	"cmd/internal/remote/drive":    {"cmd/internal/exit", "cmd/internal/report/publish", "cmd/internal/report/render", "cmd/internal/remote/client", "cmd/internal/remote/hosts", "cmd/internal/remote/wire", "model"},
	"cmd/internal/remote/operator": {"cmd/internal/cli/cmdline", "cmd/internal/exit", "cmd/internal/report/publish", "cmd/internal/report/render", "cmd/internal/signals", "cmd/internal/run/source", "cmd/internal/remote/*", "model", "providers/proc", "cmd/internal/report/escape", "manifests"},

	"cmd/settle": {"*"},

	// the second program knows settle from outside only
	"cmd/settle-fleet":                  {"cmd/internal/signals/abort", "cmd/internal/remote/bundle", "cmd/internal/report/escape", "cmd/settle-fleet/internal/*", "model", "model/spelling", "providers/facts", "providers/replace"},
	"cmd/settle-fleet/internal/machine": {"cmd/internal/remote/bundle", "cmd/settle-fleet/internal/*", "providers/files", "providers/replace"},
	"cmd/settle-fleet/internal/*":       {"cmd/internal/remote/bundle", "cmd/internal/report/escape", "cmd/settle-fleet/internal/*", "model", "model/spelling", "providers/replace"},
}

// libraries says who may import what is not ours and not of the standard library.
var libraries = map[string][]string{
	"manifests":              {"gopkg.in/yaml.v3"},
	"model/ccm":              {"github.com/expr-lang/expr"},
	"model/condition":        {"github.com/expr-lang/expr"},
	"model/meter":            {"github.com/expr-lang/expr"},
	"providers/system":       {"golang.org/x/sys"},
	"providers/posix":        {"github.com/kballard/go-shellquote"},
	"providers/shell":        {"mvdan.cc/sh/v3/syntax"},
	"providers/proc":         {"golang.org/x/sys"},
	"providers/files":        {"golang.org/x/sys"},
	"providers/unpack":       {"github.com/klauspost/compress", "github.com/ulikunitz/xz"},
	"providers/tokens":       {"github.com/choria-io/tokens"},
	"resources/internal/kit": {"github.com/rogpeppe/go-internal/diff"},
	"providers/facts":        {"github.com/shirou/gopsutil"},
	"providers/inputs":       {"github.com/bmatcuk/doublestar/v4"},

	"cmd/internal/remote/bundle": {"github.com/bmatcuk/doublestar/v4"},
	"cmd/internal/encrypted":     {"filippo.io/age", "golang.org/x/crypto/ssh", "golang.org/x/term"},

	"cmd/internal/report/terminal": {"cmd/internal/report/escape", "github.com/charmbracelet/log", "github.com/muesli/termenv", "golang.org/x/sys", "golang.org/x/term"},

	"cmd/settle":                {"github.com/alecthomas/kong"},
	"cmd/internal/cli/cmdline":  {"github.com/alecthomas/kong"},
	"cmd/internal/cli/manpage":  {"github.com/alecthomas/kong"},
	"cmd/internal/cli/complete": {"cmd/internal/report/escape", "github.com/alecthomas/kong"},

	"manifests/internal/inventory": {"gopkg.in/yaml.v3"},
	"cmd/internal/remote/hosts":    {"github.com/kballard/go-shellquote", "gopkg.in/yaml.v3"},
	"cmd/internal/remote/site":     {"github.com/bmatcuk/doublestar/v4", "gopkg.in/yaml.v3"},
	"cmd/internal/remote/server":   {"github.com/bmatcuk/doublestar/v4"},
	"cmd/internal/remote/client":   {"github.com/kballard/go-shellquote"},
	"cmd/internal/remote/operator": {"github.com/alecthomas/kong"},

	"cmd/settle-fleet":                  {"github.com/alecthomas/kong"},
	"cmd/settle-fleet/internal/packing": {"gopkg.in/yaml.v3"},
	"cmd/settle-fleet/internal/config":  {"gopkg.in/yaml.v3"},
	"cmd/settle-fleet/internal/machine": {"cmd/settle-fleet/internal/*", "providers/files", "providers/replace"},
	"cmd/settle-fleet/internal/bus":     {"github.com/nats-io/nats.go", "github.com/nats-io/nkeys"},

	"manifests/internal/ccmeval":     {"gopkg.in/yaml.v3"},
	"manifests/internal/inserted":    {"gopkg.in/yaml.v3"},
	"manifests/internal/levels":      {"gopkg.in/yaml.v3"},
	"manifests/internal/expressions": {"gopkg.in/yaml.v3"},

	"manifests/parse":   {"gopkg.in/yaml.v3"},
	"manifests/schema":  {"gopkg.in/yaml.v3"}, // examples in the JSON Schema
	"manifests/shape":   {"gopkg.in/yaml.v3"},
	"manifests/eval":    {"gopkg.in/yaml.v3"},
	"manifests/outside": {"gopkg.in/yaml.v3"},
	"manifests/outline": {"gopkg.in/yaml.v3"},
	"manifests/decode":  {"gopkg.in/yaml.v3"},
	"manifests/excerpt": {"gopkg.in/yaml.v3"},
	"manifests/render":  {"gopkg.in/yaml.v3"},

	"manifests/internal/folders":       {"gopkg.in/yaml.v3"},
	"manifests/internal/lower":         {"gopkg.in/yaml.v3"},
	"manifests/internal/templates":     {"gopkg.in/yaml.v3"},
	"manifests/internal/jinja/formats": {"gopkg.in/yaml.v3"},
}

// imports returns what each package of ours imports outside of its tests.
func imports(t *testing.T) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	err := filepath.WalkDir(top, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || name != top && strings.HasPrefix(d.Name(), ".")):
			return filepath.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		pkg, err := filepath.Rel(top, filepath.Dir(name))
		if err != nil {
			return err
		}
		pkg = filepath.ToSlash(pkg)
		found[pkg] = append(found[pkg], importsOf(file)...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(found) < 10 {
		t.Fatalf("only %d packages were found", len(found))
	}
	return found
}

func importsOf(file *ast.File) []string {
	var paths []string
	for _, spec := range file.Imports {
		p, _ := strconv.Unquote(spec.Path.Value) // the parser has accepted it
		paths = append(paths, p)
	}
	return paths
}

// rule returns the row of a table that holds for a package.
func rule(table map[string][]string, pkg string) ([]string, bool) {
	if allowed, ok := table[pkg]; ok {
		return allowed, true
	}
	allowed, ok := table[path.Dir(pkg)+"/*"]
	return allowed, ok
}

// matches reports whether a row of edges allows a package. A name allows nothing below it.
func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // our own patterns
		return ok || pattern == "*"
	})
}

// isPartOf reports whether a package belongs to one of some libraries.
func isPartOf(libraries []string, name string) bool {
	return slices.ContainsFunc(libraries, func(library string) bool { return strings.HasPrefix(name+"/", library+"/") })
}

func TestARowAllowsNothingBelowItsNames(t *testing.T) {
	if matches([]string{"model"}, "model/engine") || matches([]string{"resources/*"}, "resources/provision/contract") || !matches([]string{"model/*"}, "model/engine") {
		t.Error("a row allows other packages than it names")
	}
}

func TestImports(t *testing.T) {
	for pkg, paths := range imports(t) {
		allowed, known := rule(edges, pkg)
		if !known {
			t.Errorf("%s is not in the table of packages", pkg)
		}
		others, _ := rule(libraries, pkg)
		for _, p := range paths {
			ours, isOurs := strings.CutPrefix(p, module)
			first, _, _ := strings.Cut(p, "/")
			switch {
			case isOurs && !matches(allowed, ours):
				t.Errorf("%s must not import %s", pkg, ours)
			case !isOurs && strings.Contains(first, ".") && !isPartOf(others, p):
				t.Errorf("%s must not import %s", pkg, p)
			}
		}
	}
}

// The core touches nothing: it does not even know what time it is.
func TestModelDoesNoIO(t *testing.T) {
	for pkg, paths := range imports(t) {
		if pkg != "model" && !strings.HasPrefix(pkg, "model/") {
			continue
		}
		for _, p := range paths {
			if p != "net/netip" && isPartOf([]string{"os", "net", "syscall", "log", "io/ioutil", "path/filepath", "unsafe"}, p) {
				t.Errorf("%s imports %s", pkg, p)
			}
		}
	}
	clock := []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick"}
	walkCode(t, filepath.Join(top, "model"), func(name string, file *ast.File) {
		ast.Inspect(file, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			if x, ok := sel.X.(*ast.Ident); ok && x.Name == "time" && slices.Contains(clock, sel.Sel.Name) {
				t.Errorf("%s uses time.%s", name, sel.Sel.Name)
			}
			return true
		})
	})
}

// Nothing below cmd may know that a dry run exists, or what a format is called.
func TestOnlyTheCommandLineKnowsDryRunsAndFormats(t *testing.T) {
	forbidden := []string{"dryrun", "dry_run", "noop", "jsonl", "junit"}
	for _, dir := range []string{"model", "manifests", "resources", "providers"} {
		walkCode(t, filepath.Join(top, dir), func(name string, file *ast.File) {
			ast.Inspect(file, func(n ast.Node) bool {
				if id, ok := n.(*ast.Ident); ok && slices.Contains(forbidden, strings.ToLower(id.Name)) {
					t.Errorf("%s: %s", name, id.Name)
				}
				return true
			})
		})
	}
}

func walkCode(t *testing.T, dir string, visit func(name string, file *ast.File)) {
	t.Helper()
	err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err == nil {
			visit(name, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A resource type is a folder and a line in the table.
func TestEveryResourceTypeIsInTheTable(t *testing.T) {
	table := imports(t)["resources"]
	folders, err := os.ReadDir(filepath.Join(top, "resources"))
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		if folder.IsDir() && folder.Name() != "internal" && !slices.Contains(table, module+"resources/"+folder.Name()) {
			t.Errorf("resources/%s is not in resources.go", folder.Name())
		}
	}
}

// The reference page lists every command and flag of the grammar.
func TestReferenceHasEveryCommandAndFlag(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(top, "cmd", "settle", "docs", "reference.md"))
	if err != nil {
		t.Fatal(err)
	}
	k := commandModel()
	var check func(node *kong.Node)
	check = func(node *kong.Node) {
		for _, flag := range node.Flags {
			want := "`--" + flag.Name
			if flag.Short != 0 {
				want = "`-" + string(flag.Short) + "`, `--" + flag.Name
			}
			if !strings.Contains(string(text), want) {
				t.Errorf("reference.md lacks the flag of %s: %s", node.Path(), want)
			}
		}
		for _, child := range node.Children {
			if !strings.Contains(string(text), "`settle "+child.Path()) {
				t.Errorf("reference.md lacks the command %s", child.Path())
			}
			check(child)
		}
	}
	check(k)
}
