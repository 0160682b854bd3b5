//go:build unix

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/servers/builtin"
	"github.com/settle-cm/settle/manifests"
)

var forMaintainers = []string{"CONTRIBUTING.md", "cmd/ARCHITECTURE.md", "testdata/README.md"}

// docPages returns the pages that people read, by their path from the top.
func docPages(t *testing.T) map[string]string {
	t.Helper()
	return readPagesOf(t, "settle")
}

// readPagesOf is docPages for the programs that match a pattern.
func readPagesOf(t *testing.T, programs string) map[string]string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(top, "cmd", programs, "docs", "*.md"))
	if err != nil || len(names) < 6 {
		t.Fatalf("%d pages, %v", len(names), err)
	}
	inFolders, _ := filepath.Glob(filepath.Join(top, "cmd", "settle", "docs", "*", "*.md")) // the pattern is valid
	names = append(names, inFolders...)
	pages := map[string]string{}
	for _, name := range append([]string{"README.md", "CHANGELOG.md"}, forMaintainers...) {
		names = append(names, filepath.Join(top, name))
	}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		rel, err := filepath.Rel(top, name)
		if err != nil {
			t.Fatal(err)
		}
		pages[filepath.ToSlash(rel)] = string(text)
	}
	return pages
}

var (
	docLink    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	docHeading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	docFence   = regexp.MustCompile("(?ms)^```.*?^```$")
	docCode    = regexp.MustCompile("`([^`]+)`")
	notInSlug  = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// Links lead somewhere.
func TestDocsAreLinked(t *testing.T) {
	pages := docPages(t)
	if n := strings.Count(pages["README.md"], "\n"); n == 0 || n > 150 { // its reader decides in a minute
		t.Errorf("the README has %d lines", n)
	}
	anchors := map[string][]string{}
	pages[".bench/RESULTS.md"] = readPage(t, "../../../.bench/RESULTS.md")
	for name, text := range pages {
		for _, h := range docHeading.FindAllStringSubmatch(docFence.ReplaceAllString(text, ""), -1) {
			slug := notInSlug.ReplaceAllString(strings.ToLower(h[1]), "")
			anchors[name] = append(anchors[name], strings.ReplaceAll(slug, " ", "-"))
		}
	}
	for name, text := range pages {
		for _, link := range docLink.FindAllStringSubmatch(docFence.ReplaceAllString(text, ""), -1) {
			target, anchor, _ := strings.Cut(link[1], "#")
			if strings.Contains(target, "://") {
				continue
			}
			to := name
			if target != "" {
				to = filepath.ToSlash(filepath.Join(filepath.Dir(name), target))
			}
			if _, err := os.Stat(filepath.Join(top, to)); err != nil {
				t.Errorf("%s: a link leads nowhere: %v", name, err)
			}
			if anchor != "" && !slices.Contains(anchors[to], anchor) {
				t.Errorf("%s: %s has no heading #%s", name, to, anchor)
			}
		}
	}
}

// Commands and flags that the pages name are there.
func TestDocsNameWhatIsThere(t *testing.T) {
	flags, commands := map[string]bool{}, map[string]bool{}
	var learn func(n *kong.Node)
	learn = func(n *kong.Node) {
		for _, f := range n.Flags {
			flags[f.Name] = true
		}
		for _, child := range n.Children {
			commands[child.Name] = true
			learn(child)
		}
	}
	learn(kong.Must(&grammar{}, kong.Name("settle")).Model.Node)
	named := regexp.MustCompile(`(?:^|\s)--([a-z][a-z-]+)`)
	command := regexp.MustCompile(`^settle ([a-z]+)`)
	n := 0
	for name, text := range docPages(t) {
		if slices.Contains(forMaintainers, name) || strings.Contains(name, "/types/") { // those name the flags of other programs
			continue
		}
		for _, code := range docCode.FindAllStringSubmatch(docFence.ReplaceAllString(text, ""), -1) {
			if c := command.FindStringSubmatch(code[1]); c != nil {
				if n++; !commands[c[1]] {
					t.Errorf("%s: there is no command in %q", name, code[1])
				}
			} else if !strings.HasPrefix(code[1], "--") || slices.Contains(comingFrom, name) {
				continue // another program's
			}
			for _, f := range named.FindAllStringSubmatch(code[1], -1) {
				if n++; !flags[f[1]] {
					t.Errorf("%s: there is no flag --%s", name, f[1])
				}
			}
		}
	}
	if n < 100 {
		t.Errorf("only %d names were looked at", n)
	}
}

// Every exit code stands in the tables of them, and no other does.
func TestDocsKnowEveryExitCode(t *testing.T) {
	codes := map[string]bool{"129": true, "130": true, "131": true, "143": true}
	walkCode(t, "../internal/exit", func(_ string, file *ast.File) {
		for _, d := range file.Decls {
			if d, ok := d.(*ast.GenDecl); ok && d.Tok == token.CONST {
				for _, spec := range d.Specs {
					codes[spec.(*ast.ValueSpec).Values[0].(*ast.BasicLit).Value] = true
				}
			}
		}
	})
	if len(codes) < 12 {
		t.Fatalf("only %d exit codes were found", len(codes))
	}
	number := regexp.MustCompile(`\d+`)
	for _, name := range []string{"cmd/settle/docs/reference/reference.md"} {
		_, rest, ok := strings.Cut(docPages(t)[name], "\n| exit |")
		if !ok {
			t.Fatalf("%s has no table of exit codes", name)
		}
		table, _, _ := strings.Cut(rest, "\n\n")
		listed := map[string]bool{}
		for _, row := range strings.Split(table, "\n")[2:] {
			for _, code := range number.FindAllString(strings.Split(row, "|")[1], -1) {
				listed[code] = true
			}
		}
		if diff := cmp.Diff(listed, codes); diff != "" {
			t.Errorf("%s: -table +program\n%s", name, diff)
		}
	}
}

// A package's own comment says what it is.
func TestEveryPackageHasAComment(t *testing.T) {
	hasComment := func(name string) bool {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		return err == nil && file.Doc != nil && !strings.HasSuffix(name, "_test.go")
	}
	for pkg := range imports(t) {
		if names, _ := filepath.Glob(filepath.Join(top, pkg, "*.go")); !slices.ContainsFunc(names, hasComment) {
			t.Errorf("%s has no package comment", pkg)
		}
	}
}

// comingFrom lists the pages that name what other programs have.
var comingFrom = []string{"cmd/settle/docs/migrating.md", "cmd/settle/docs/servers/from-ansible.md"}

// In its tables of what becomes what the column of settle holds what a manifest may.
func TestDocsNameProperties(t *testing.T) {
	known := map[string]bool{}
	for _, p := range manifests.Explained(builtin.All.Types()) {
		known[p.Name[strings.IndexByte(p.Name, '.')+1:]] = true
	}
	pages := docPages(t)
	word := regexp.MustCompile(`^([a-z_]+)(?::|$)`)
	n, ours := 0, -1
	for row := range strings.Lines(pages[comingFrom[0]] + pages[comingFrom[1]]) {
		cells := strings.Split(strings.ReplaceAll(row, `\|`, "¦"), "|")
		switch at := slices.IndexFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) == "settle" }); {
		case len(cells) < 4:
			ours = -1 // no table
		case at > 0:
			ours = at
		case ours < 0 || ours >= len(cells):
			t.Errorf("no column of settle: %s", row)
		default:
			for _, code := range docCode.FindAllStringSubmatch(cells[ours], -1) {
				w := word.FindStringSubmatch(code[1])
				if w == nil {
					continue
				}
				if n++; !known[w[1]] {
					t.Errorf("there is no property %q: %s", w[1], row)
				}
			}
		}
	}
	if n < 50 {
		t.Errorf("only %d names were looked at", n)
	}
}
