package hosts

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/model"
)

// varsDir is a pair of group_vars and host_vars directories.
type varsDir struct{ groups, hosts *varsFiles }

// varsFiles is one group_vars or host_vars directory.
type varsFiles struct {
	dir    string
	vault  *vault.Passwords
	names  map[string]bool     // directory entries
	layers map[string][]*Layer // cache, by host or group name
}

// openVarsDirs opens group_vars and host_vars in each parent, lowest precedence first. The manifest's directory comes last,
// like Ansible's playbook directory.
func openVarsDirs(parents []string, passwords *vault.Passwords) (dirs []varsDir) {
	for i, dir := range parents {
		if slices.ContainsFunc(parents[i+1:], func(later string) bool { return isSameDir(dir, later) }) {
			continue
		}
		dirs = append(dirs, varsDir{openVarsFiles(filepath.Join(dir, "group_vars"), passwords), openVarsFiles(filepath.Join(dir, "host_vars"), passwords)})
	}
	return dirs
}

func isSameDir(a, b string) bool {
	x, noX := os.Stat(a)
	y, noY := os.Stat(b)
	return noX == nil && noY == nil && os.SameFile(x, y)
}

func openVarsFiles(dir string, passwords *vault.Passwords) *varsFiles {
	v := &varsFiles{dir: dir, vault: passwords, names: map[string]bool{}, layers: map[string][]*Layer{}}
	entries, err := os.ReadDir(dir)
	if os.IsPermission(err) {
		v.layers[""] = []*Layer{unreadable(dir, err)}
	}
	for _, e := range entries {
		v.names[e.Name()] = true
	}
	return v
}

func unreadable(dir string, err error) *Layer {
	return &Layer{Path: dir, IsAnsible: true, IsFile: true, err: refuse(model.Pos{File: dir}, model.WithoutPath(err).Error(), "")}
}

var varsExtensions = []string{"", ".yml", ".yaml", ".json"}

// find returns the variable files of a host or group: the first match in Ansible's order, a NAME.sops.* file, and the .age
// variant of each.
func (v *varsFiles) find(name string) []*Layer {
	if len(v.names) == 0 {
		return v.layers[""]
	}
	if known, ok := v.layers[name]; ok {
		return known
	}
	var found []*Layer
	for _, form := range [][2]string{{"", ""}, {".sops", ""}, {"", ".age"}, {".sops", ".age"}} {
		stem, suffix := name+form[0], form[1]
		if at := slices.IndexFunc(varsExtensions, func(ext string) bool { return v.names[stem+ext+suffix] && (ext != "" || stem == name) }); at >= 0 {
			found = append(found, listLayers(filepath.Join(v.dir, stem+varsExtensions[at]+suffix))...)
		}
	}
	for _, l := range found {
		l.vault = v.vault
	}
	v.layers[name] = found
	return found
}

// listLayers returns a layer for the file at path or, for a directory, for each file in it that Ansible would read.
func listLayers(path string) (found []*Layer) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []*Layer{{Path: path, IsAnsible: true, IsFile: true}}
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return []*Layer{unreadable(path, err)}
	}
	for _, e := range entries {
		name := e.Name()
		info, err := os.Stat(filepath.Join(path, name))
		ext := filepath.Ext(strings.TrimSuffix(name, ".age"))
		if err == nil && name[0] != '.' && !strings.HasSuffix(name, "~") && (ext == "" || !info.IsDir() && slices.Contains(varsExtensions, ext)) {
			found = append(found, listLayers(filepath.Join(path, name))...)
		}
	}
	return found
}
