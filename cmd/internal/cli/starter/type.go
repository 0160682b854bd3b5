package starter

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
)

//go:embed type
var firstType embed.FS

var typeName = model.Pattern(`^[a-z][a-z0-9_]*$`)

// ChooseType returns the files for a new resource type: a copy of the library type named from, or an example if from is
// empty. The name must not be in builtIn.
func ChooseType(name, from string, library fs.FS, builtIn []model.Type) (fs.FS, error) {
	switch {
	case !typeName().MatchString(name):
		return nil, fmt.Errorf("%q is no name of a type: use lower-case letters, digits and _, starting with a letter", name)
	case slices.ContainsFunc(builtIn, func(t model.Type) bool { return t.Name == name }):
		return nil, fmt.Errorf("%s is built into settle: choose another name", name)
	case from == "":
		return fs.Sub(firstType, "type")
	}
	names := ListShipped(library)
	if slices.Contains(names, from) {
		return copyShipped(library, from)
	}
	return nil, fmt.Errorf("settle ships no folder %q: it has %s", from, strings.Join(names, ", "))
}

var sharedFile = model.Pattern(`\.\./(shared/([\w.-]+))`)

// copyShipped returns a library type's files, plus the shared files it references, so that the copy is self-contained.
func copyShipped(library fs.FS, name string) (fs.FS, error) {
	files := fstest.MapFS{}
	add := func(from, to string) error {
		text, err := fs.ReadFile(library, from)
		files[to] = &fstest.MapFile{Data: text}
		return err
	}
	err := fs.WalkDir(library, name, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		return add(file, strings.TrimPrefix(file, name+"/"))
	})
	if err != nil {
		return nil, err
	}
	definition := files["type.yaml"]
	for _, match := range sharedFile().FindAllStringSubmatch(string(definition.Data), -1) {
		err = errors.Join(err, add(match[1], match[2]))
	}
	definition.Data = sharedFile().ReplaceAll(definition.Data, []byte("$2"))
	return files, err
}

// ListShipped returns the names of the types in settle's library.
func ListShipped(library fs.FS) []string {
	names, _ := fs.Glob(library, "*/type.yaml") // the pattern is valid
	for i := range names {
		names[i] = path.Dir(names[i])
	}
	return names
}

// MakeType writes files to types/NAME in the working directory, and returns their paths. On error it removes the folder. In
// cases.yaml, the type name from is replaced by name.
func MakeType(name, from string, files fs.FS) (made []string, err error) {
	dir := filepath.Join("types", name)
	if err = os.MkdirAll("types", 0o755); err == nil {
		err = os.Mkdir(dir, 0o755)
	}
	if errors.Is(err, fs.ErrExist) {
		return nil, refuseExisting(dir, "exists already")
	}
	if err != nil {
		return nil, fmt.Errorf("make %s: %w", dir, replace.ExplainError(err))
	}
	err = fs.WalkDir(files, ".", func(file string, d fs.DirEntry, err error) error {
		target := filepath.Join(dir, file)
		if err != nil || d.IsDir() {
			return errors.Join(err, os.MkdirAll(target, 0o755))
		}
		text, _ := fs.ReadFile(files, file) // embedded, so it cannot fail
		if file == "cases.yaml" {
			text = renameType(text, cmp.Or(from, "example"), name)
		}
		made = append(made, target)
		return createFile(target, text)
	})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return made, nil
}

// renameType renames a type in cases.yaml, in both "- TYPE:" and "TYPE#".
func renameType(cases []byte, from, to string) []byte {
	return regexp.MustCompile(`(- )`+from+`(:)|\b`+from+`(#)`).ReplaceAll(cases, []byte("${1}"+to+"${2}${3}"))
}
