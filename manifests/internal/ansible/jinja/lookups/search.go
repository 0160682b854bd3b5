package lookups

import (
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// Search finds files as Ansible does. All its paths are absolute.
type Search struct {
	Dirs  []string      // Ansible's search path; nothing outside of these directories is read
	Root  string        // the manifest's directory
	Alias func() string // returns Root's path on the controller (playbook_dir)

	Read  func(path string) ([]byte, error)
	Match func(dir string, matches func(name string) bool) (paths []string, err error) // lists matching files directly in dir, sorted
}

// File is a file that a lookup has found.
type File struct {
	Path string
	Data []byte // may be encrypted
}

// IsMissing reports whether err means that a path does not exist.
func IsMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func findWithin(dir, file string) (name string, ok bool) {
	name, err := filepath.Rel(dir, file)
	return name, err == nil && filepath.IsLocal(name)
}

func (s Search) isOutside(file string) bool {
	return !slices.ContainsFunc(s.Dirs, func(dir string) bool {
		_, ok := findWithin(dir, file)
		return ok
	})
}

// MayBeRole reports whether dir, the parent of a directory such as vars/, may be searched as an Ansible role. Outside the
// project it must have a role's main.yml, since it could be any directory, such as a home directory.
func (s Search) MayBeRole(dir string) bool {
	_, isInside := findWithin(s.Root, dir)
	return isInside || slices.ContainsFunc([]string{"meta/main.yml", "meta/main.yaml", "tasks/main.yml", "tasks/main.yaml"}, func(name string) bool {
		_, err := s.Read(filepath.Join(dir, name))
		return err == nil
	})
}

// listPlaces returns the candidate paths for term inside the search directories, and whether any candidate lies outside
// them.
func (s Search) listPlaces(subdir, term string) (places []string, leaves bool) {
	switch {
	case strings.HasPrefix(term, "~"):
		return nil, true
	case filepath.IsAbs(term):
		places = []string{s.translate(filepath.Clean(term))}
	default:
		for _, dir := range s.Dirs {
			places = append(places, filepath.Join(dir, subdir, term), filepath.Join(dir, term))
		}
	}
	leaves = slices.ContainsFunc(places, s.isOutside)
	return slices.DeleteFunc(places, s.isOutside), leaves
}

// translate maps a path under the controller's project directory (playbook_dir or inventory_dir) to the target host's copy
// of the project.
func (s Search) translate(file string) string {
	if !s.isOutside(file) {
		return file
	}
	if name, ok := findWithin(s.Alias(), file); ok {
		return filepath.Join(s.Root, name)
	}
	return file
}

func refuseOutside(term string) *py.Error {
	return py.Errorf("%q is not in the project", term).Suggest("a lookup reads below the directory of the manifest or of the role: copy the file there, or read a file of the machine with facts")
}

// find returns the first existing file for term, or a not-found error.
func (s Search) find(subdir, term string) (File, *py.Error) {
	if term == "" {
		return File{}, py.Errorf("the path of the lookup is empty")
	}
	places, leaves := s.listPlaces(subdir, term)
	for _, place := range places {
		data, err := s.Read(place)
		if err == nil {
			return File{place, data}, nil
		}
		if !IsMissing(err) {
			panic(py.Errorf("read %q: %v", term, model.WithoutPath(err)))
		}
	}
	if leaves { // Ansible might find the file outside the project, so fail even with errors='ignore'
		panic(refuseOutside(term))
	}
	if strings.ContainsAny(term, "*?") {
		return File{}, py.Errorf("the lookup finds no file %q", term).Suggest("only the lookup fileglob takes a pattern")
	}
	first, _ := findWithin(s.Root, places[0])
	return File{}, py.Errorf("the lookup finds no file %q", term).Suggest("correct the name, or create " + first)
}

// listFiles implements the fileglob lookup. If the pattern has a directory part, only the first existing candidate
// directory is searched. Otherwise, directories are tried until one has a match.
func (l Lookups) listFiles(term string, _ py.Params) ([]py.Value, *py.Error) {
	dir, pattern := path.Split(term)
	matches := compileGlob(pattern)
	places, leaves := l.listPlaces("files", dir)
	for _, place := range places {
		paths, err := l.Match(place, matches)
		switch {
		case IsMissing(err):
		case err != nil:
			panic(py.Errorf("list the files for %q: %v", term, err))
		case len(paths) > 0 || dir != "":
			return py.Strings(paths).Items, nil
		}
	}
	if leaves {
		panic(refuseOutside(term))
	}
	if dir != "" && l.IsInExpression {
		panic(py.Errorf("the lookup finds no directory %q", dir).Suggest("correct the path, in which only the last name can have wildcards"))
	}
	if dir != "" {
		l.Doubt("the lookup finds no directory "+dir+", so it gives no files", "only the last name of a pattern can have wildcards")
	}
	return nil, nil
}

// compileGlob returns a matcher for a Python glob pattern, in which backslash and ^ are ordinary characters.
func compileGlob(pattern string) func(name string) bool {
	ours := strings.NewReplacer(`\`, `\\`, "[^", `[\^`, "[!", "[^").Replace(pattern)
	if _, err := path.Match(ours, ""); err != nil {
		panic(py.Errorf("the pattern %q is not supported", pattern).Suggest("use *, ? and ranges such as [a-z]"))
	}
	return func(name string) bool {
		fits, _ := path.Match(ours, name) // the pattern was validated above
		return fits && (name[0] != '.' || pattern[0] == '.')
	}
}

// Locate returns the first existing path for term in the search directories, or "".
func (s Search) Locate(subdir, term string, exists func(place string) bool) string {
	places, _ := s.listPlaces(subdir, term)
	if at := slices.IndexFunc(places, exists); at >= 0 {
		return places[at]
	}
	return ""
}
