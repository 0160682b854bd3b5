package loadtest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Diagnostics lists all problems and warnings of a load, sorted by position. Each is a line as settle validate prints it,
// in which … matches any text. A note begins with "note: ".
type Diagnostics struct {
	Problems []string
	Warnings []string
}

// Compare fails the test unless a load has exactly these diagnostics, in this order.
func (d Diagnostics) Compare(t *testing.T, problems, warnings model.Problems) {
	t.Helper()
	compareLines(t, "problems", d.Problems, problems)
	compareLines(t, "warnings", d.Warnings, warnings)
}

func compareLines(t *testing.T, kind string, want []string, problems model.Problems) {
	t.Helper()
	var got []string
	for _, p := range problems {
		if p.Note {
			got = append(got, "note: "+p.String())
		} else {
			got = append(got, p.String())
		}
	}
	if !slices.EqualFunc(want, got, matches) {
		t.Errorf("got the %s\n\t%s\nwant\n\t%s", kind, strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}

func matches(pattern, line string) bool {
	return regexp.MustCompile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(pattern), "…", ".*") + `$`).MatchString(line)
}

// Row is a project, and the expected result of loading it. The fields after Diagnostics are optional, and need a valid
// manifest.
type Row struct {
	Name string
	Project
	Diagnostics

	IDs  []string // of all resources, in any order
	Only string   // limits IDs to the resources that --only selects

	// Rendered has values in the output of settle render, as fmt.Sprint prints them. A key is an id and a property, such
	// as "file#/a content", or the keys that lead to any other value, such as "x-variables port".
	Rendered   map[string]string
	Lacks      []string // texts that this output must not have, in upper or lower case
	LoadsAgain bool     // this output is a valid manifest with as many resources
}

// Run loads the project of each row as settle validate does, in a parallel subtest. All projects have the shared files.
func Run(t *testing.T, shared Files, rows []Row) {
	t.Helper()
	for _, row := range rows {
		t.Run(row.Name, func(t *testing.T) {
			t.Parallel()
			src, types := row.newSource(shared)
			src.RefusesDecisions, src.DefersUnrequested = true, true
			r := manifests.Read(src, types)
			row.Compare(t, r.Problems, r.Warnings)
			if r.Manifest == nil {
				return
			}
			if row.IDs != nil {
				row.compareIDs(t, r.Manifest)
			}
			if len(row.Rendered)+len(row.Lacks) > 0 || row.LoadsAgain {
				row.compareRendered(t, shared, r.Manifest)
			}
		})
	}
}

func (row Row) compareIDs(t *testing.T, m *model.Manifest) {
	t.Helper()
	if row.Only != "" {
		m = model.Selection{Only: []string{row.Only}}.Select(m)
	}
	var got []string
	for i := range m.Resources {
		got = append(got, m.Resources[i].ID())
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(row.IDs))) {
		t.Errorf("got the resources %q, want %q", got, row.IDs)
	}
}

func (row Row) compareRendered(t *testing.T, shared Files, m *model.Manifest) {
	t.Helper()
	text, problems, _ := manifests.Render(row.newSource(shared))
	var document any
	if err := yaml.Unmarshal(text, &document); err != nil || problems != nil {
		t.Fatalf("render the manifest: %v\n%v", err, problems)
	}
	values := map[string]string{}
	flatten(values, nil, document)
	for key, want := range row.Rendered {
		if got, ok := values[key]; !ok || got != want {
			t.Errorf("%s is %q, want %q, in\n%s", key, got, want, text)
		}
	}
	for _, word := range row.Lacks {
		if strings.Contains(strings.ToLower(string(text)), strings.ToLower(word)) {
			t.Errorf("%q is in\n%s", word, text)
		}
	}
	if row.LoadsAgain {
		again := manifests.Read(Project{Manifest: string(text)}.newSource(shared))
		if again.Manifest == nil || len(again.Manifest.Resources) != len(m.Resources) {
			t.Errorf("want %d resources and no problem in\n%s\n%v", len(m.Resources), text, again.Problems)
		}
	}
}

// flatten adds v and each value inside it to values, with the keys of Row.Rendered. path has the map keys that lead to v.
func flatten(values map[string]string, path []string, v any) {
	key := strings.Join(path, " ")
	if rest, ok := strings.CutPrefix(key, "resources "); ok {
		key = strings.Replace(rest, " ", "#", 1)
	}
	values[key] = fmt.Sprint(v)
	switch v := v.(type) {
	case map[string]any:
		for name, inner := range v {
			flatten(values, append(slices.Clip(path), name), inner)
		}
	case []any:
		for _, item := range v {
			if _, isMap := item.(map[string]any); isMap {
				flatten(values, path, item)
			}
		}
	}
}
