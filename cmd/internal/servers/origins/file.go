// Package origins implements `settle type add`, `update` and `list` for cmd/settle. It vendors type folders into a project
// from a source: a git repository, or the catalogue of roles embedded in settle. It records each copy's origin in
// types/origins.lock, which loading a manifest never reads.
//
// Start at Project.Add and Project.Update. merge.go preserves local edits, and write.go writes the result. Projects store
// the checksum from folder.go, so its algorithm must not change.
package origins

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// fileName is the lock file in types/. A .yaml extension would make it look like a manifest.
const fileName = typetable.OriginsFile

// Catalogue is the Origin.Source of the roles embedded in settle.
const Catalogue = typetable.CatalogueSource

// Origin records where a type's folder was copied from.
type Origin struct {
	Source   string `json:"source"`   // Catalogue, a URL without credentials, or a path relative to the project
	Version  string `json:"version"`  // settle version, for a catalogue role
	Path     string `json:"path"`     // the folder's path in the repository
	Ref      string `json:"ref"`      // git ref that updates follow
	Commit   string `json:"commit"`   // commit that Ref resolved to
	Checksum string `json:"checksum"` // checksum of the folder as copied
}

// field binds a key in the lock file to a field of Origin.
type field struct {
	key   string
	value *string
}

func (o *Origin) listFields() []field {
	return []field{{"source", &o.Source}, {"version", &o.Version}, {"path", &o.Path}, {"ref", &o.Ref}, {"commit", &o.Commit}, {"checksum", &o.Checksum}}
}

var (
	nameForm     = model.Pattern(`^[a-z][a-z0-9_]*$`)
	checksumForm = model.Pattern(`^sha256:[0-9a-f]{64}$`)
	conflictForm = model.Pattern(`(?m)^(<{7}|={7}|>{7})`)
)

func (o *Origin) check() error {
	switch {
	case o.Source == "":
		return errors.New("the source is missing")
	case !checksumForm().MatchString(o.Checksum):
		return errors.New("the checksum is not sha256: with 64 hexadecimal digits")
	case o.Source == Catalogue:
		return nil
	}
	public, err := removeCredentials(o.Source)
	if err == nil && public != o.Source {
		err = errors.New("the source has credentials, which belong into a credential helper of git")
	}
	return cmp.Or(err, checkRef(o.Ref))
}

// readOrigins parses the lock file into origins by type name. A missing file counts as empty.
func readOrigins(path string) (map[string]Origin, error) {
	data, err := bounded.ReadFile(path, bounded.Text)
	if errors.Is(err, fs.ErrNotExist) {
		return map[string]Origin{}, nil
	}
	if err != nil {
		return nil, exit.Refuse(exit.Unreadable, "read %s: %w", path, model.WithoutPath(err))
	}
	if at := conflictForm().FindIndex(data); at != nil {
		line := 1 + strings.Count(string(data[:at[0]]), "\n")
		return nil, exit.Refuse(exit.Invalid, "%s:%d: the file has a merge conflict: keep one line for each type, and delete the markers", path, line)
	}
	if !contentForm().Match(data) {
		return map[string]Origin{}, nil
	}
	sink := entry.NewSink(path)
	file := parse.Parse(path, data, sink)
	if file.Root != nil {
		file.Check(parse.Counts{}, sink)
	}
	if problems := sink.Problems(); len(problems) > 0 {
		return nil, exit.Refuse(exit.Invalid, "%s: %s", problems[0].Pos, problems[0].Advice)
	}
	return decodeOrigins(file)
}

// contentForm matches a line that is neither empty nor a comment.
var contentForm = model.Pattern(`(?:^|[\r\n])[\s\x{feff}]*[^#\s\x{feff}]`)

func decodeOrigins(file *parse.File) (map[string]Origin, error) {
	const advice = "correct the line, or restore the file from git"
	if file.Root == nil || file.Root.ShortTag() != "!!map" {
		return nil, exit.Refuse(exit.Invalid, "%s:1: want a line NAME: {source: …} for each type: %s", file.Path, advice)
	}
	all := map[string]Origin{}
	for name, under := range parse.Pairs(file.Root) {
		var o Origin
		fields := o.listFields()
		for key, value := range parse.Pairs(under) {
			at := slices.IndexFunc(fields, func(f field) bool { return f.key == key.Value })
			if at < 0 {
				return nil, exit.Refuse(exit.Invalid, "%s: unknown key %q: correct it, or upgrade settle if a later release has written it", file.Pos(key), key.Value)
			}
			*fields[at].value = value.Value
		}
		if err := cmp.Or(checkName(name.Value), o.check()); err != nil {
			return nil, exit.Refuse(exit.Invalid, "%s: %w; %s", file.Pos(name), err, advice)
		}
		all[name.Value] = o
	}
	return all, nil
}

func checkName(name string) error {
	if !nameForm().MatchString(name) {
		return exit.Refuse(exit.Usage, "%q is no name of a type: use lower-case letters, digits and _, starting with a letter", name)
	}
	return nil
}

// formatOrigins encodes the lock file. One line per type keeps a git merge from mixing two origins, and blank lines avoid
// conflicts between adjacent entries.
func formatOrigins(all map[string]Origin) []byte {
	text := []byte("# settle type add and settle type update write this file. Commit it with the folders.\n")
	for _, name := range slices.Sorted(maps.Keys(all)) {
		origin := all[name]
		var pairs []string
		for _, f := range origin.listFields() {
			if *f.value != "" {
				pairs = append(pairs, fmt.Sprintf("%s: %q", f.key, *f.value))
			}
		}
		text = fmt.Appendf(text, "\n%s: {%s}\n", name, strings.Join(pairs, ", "))
	}
	return text
}
