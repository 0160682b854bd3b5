package migrate_test

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayNameReleases lists the files and folders that may have the number of a release.
var mayNameReleases = []string{
	"providers/migrate/",

	// Old formulas of digests; see the package comment.
	"manifests/digests.go",
	"model/check.go",
	"model/download/source.go",
	"model/engine/opener.go",
	"model/owed_values.go",
	"model/resource.go",
	"providers/inputs/inputs.go",
	"resources/exec/inputs.go",
	"resources/file/file.go",

	// Messages that name a release to the user.
	"cmd/internal/cli/restore/command.go",
	"cmd/internal/project/state/planfile.go",
	"cmd/internal/run/upgrade_stop.go",
	"cmd/internal/run/walk/access.go",
	"cmd/internal/undo/supervisor/stopped.go",
	"manifests/catalogue/faults.go",
	"manifests/parse/edition.go",

	// The programs' own versions, and the syntax of a version.
	"cmd/settle/buildinfo.go",
	"cmd/settle/version.go",
	"cmd/settle-fleet/app.go",
	"cmd/settle-fleet/internal/release/release.go",
	"cmd/settle-fleet/publish.go",

	// Fractions, and versions of other programs.
	"manifests/internal/ansible/jinja/",
	"resources/provision/contract/choria.go",
	"resources/provision/properties.go",
}

// releaseNumber matches 0.7 and v0.12.0, but no address, and no duration such as 0.4s.
var releaseNumber = regexp.MustCompile(`(?:^|[^\w.])(v?0\.[1-9]\d?(?:\.\d+)?)(?:$|[^\w.]|\.$|\.\D)`)

// findReleases returns the release numbers in the comments and strings of a Go file.
func findReleases(code []byte) (numbers []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, scanner.ScanComments)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if (kind == token.COMMENT || kind == token.STRING) && strings.Contains(text, "0.") { // the pattern is slow
			for _, match := range releaseNumber.FindAllStringSubmatch(text, -1) {
				numbers = append(numbers, match[1])
			}
		}
	}
	return numbers
}

func TestFindReleases(t *testing.T) {
	for code, want := range map[string]string{
		"// from settle 0.7.":            "0.7",
		"// 0.10 or 0.11, but not 2.14":  "0.10 0.11",
		`const a, b = ">=0.4", "v0.1.0"`: "0.4 v0.1.0",
		"const half = 0.5 // 0.4s":       "",
		`const a = "10.0.2.2 0.1.2.3"`:   "",
	} {
		if got := strings.Join(findReleases([]byte(code)), " "); got != want {
			t.Errorf("%s names %q, want %q", code, got, want)
		}
	}
}

func TestOnlyThisPackageNamesOldReleases(t *testing.T) {
	repository, isUsed := os.DirFS("../.."), map[string]bool{}
	err := fs.WalkDir(repository, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || name != "." && strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		code, err := fs.ReadFile(repository, name)
		numbers := findReleases(code)
		switch at := slices.IndexFunc(mayNameReleases, func(prefix string) bool { return strings.HasPrefix(name, prefix) }); {
		case numbers == nil:
		case at >= 0:
			isUsed[mayNameReleases[at]] = true
		default:
			t.Errorf("%s names the releases %q: convert the old format in providers/migrate, or list it in that package's comment", name, numbers)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range mayNameReleases {
		if !isUsed[name] {
			t.Errorf("%s names no release: delete it from mayNameReleases", name)
		}
	}
}
