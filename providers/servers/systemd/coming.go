package systemd

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// unitFiles reads unit files as they will be after the run's remaining changes.
type unitFiles model.ComingFiles

// readUnit returns the settings in one section of a unit file and its drop-ins.
func (f unitFiles) readUnit(unit, section string) map[string][]string {
	settings := map[string][]string{}
	readSection(f.readMain(unit), section, settings)
	for _, path := range f.findDropIns(unit) {
		text, _ := f.read(path)
		readSection(text, section, settings)
	}
	return settings
}

// readMain returns the content of a unit's main file. It skips files that the run will remove, unless no other file
// remains, because pruning keeps a unit's last file.
func (f unitFiles) readMain(unit string) (text string) {
	for _, name := range []string{unit, units.Template(unit)} {
		for _, dir := range directories {
			path := filepath.Join(dir, name)
			found, ok := f.read(path)
			if ok && !f.isGoing(path) {
				return found
			}
			if ok {
				text = found
			}
		}
	}
	return text
}

func (f unitFiles) read(path string) (text string, ok bool) {
	if content := f.Foreseen[path].Content; content != nil {
		text, err := content()
		return text, err == nil
	}
	data, err := os.ReadFile(path)
	return string(data), err == nil
}

// list returns the paths that a directory will contain after the run.
func (f unitFiles) list(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // most units have no drop-ins
	for _, e := range entries {
		paths = append(paths, filepath.Join(dir, e.Name()))
	}
	for path := range f.Foreseen {
		if filepath.Dir(path) == dir {
			paths = append(paths, path)
		}
	}
	return slices.DeleteFunc(paths, f.isGoing)
}

func (f unitFiles) isGoing(path string) bool {
	return f.Foreseen[path].Absent || f.IsPruned != nil && f.IsPruned(path)
}
