//go:build unix

package file_test

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/file"
)

// simulateSELinux stands in for a kernel with SELinux, whose policy has the type etc_t for each path. Files have no label
// until settle sets one. It returns the types that were set, by the base name of their path.
func (p *playground) simulateSELinux() map[string]string {
	labels, functions := map[string]string{}, files.Disk()
	put := functions.Put
	functions.FindDrift = func(path string, _ disk.State, declared string) (string, error) {
		if want := cmp.Or(declared, "etc_t"); labels[filepath.Base(path)] != want {
			return want, nil
		}
		return "", nil
	}
	functions.Relabel = func(path string, l disk.Labelling) error {
		labels[filepath.Base(path)] = l.Type
		return nil
	}
	functions.Put = func(path string, n disk.NewFile) (bool, []string, error) {
		labels[filepath.Base(path)] = cmp.Or(n.Labelling.Type, "etc_t")
		n.Labelling = disk.Labelling{}
		return put(path, n)
	}
	p.types = []model.Type{file.Type(file.Options{Disk: functions, Key: func(bool) []byte { return nil }})}
	return labels
}

func TestSELinuxTypesThatAnApplySets(t *testing.T) {
	for _, row := range []struct {
		name, entries string
		declarations  []string
		want          string
	}{
		{"setype on an existing file", "f", []string{"f: setype: bin_t"}, "f bin_t"},
		{"setype on a new file", "", []string{"f: setype: bin_t"}, "f bin_t"},
		{"the type of the policy", "f", []string{"f:"}, "f etc_t"},
		{"a copy keeps the setype of a declared entry", "src/a d/a", []string{copiedTree + ", setype: web_t", "d/a: setype: bin_t"}, "a bin_t, d web_t"},
		{"a declared entry keeps the setype of its copy", "src/a d/a", []string{copiedTree + ", setype: web_t", "d/a: mode: a+r"}, "a web_t, d web_t"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			labels := p.simulateSELinux()
			yaml := "resources:\n" + declareFiles(row.declarations...)
			p.walk(yaml, engine.Apply)
			var got []string
			for name, label := range labels {
				got = append(got, name+" "+label)
			}
			slices.Sort(got)
			p.expect(strings.Join(got, ", "), row.want)
			if again := p.walk(yaml, engine.Apply); strings.Contains(again, "changed") {
				t.Errorf("the second apply:\n%s", again)
			}
		})
	}
}
