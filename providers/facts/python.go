package facts

import (
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// describePython returns the fact python or python_version, or nil if it is unknown.
func describePython(root fs.FS, name string) any {
	switch executable, version := findPython(root); {
	case name == "python" && version != "":
		return map[string]string{"executable": executable, "version": version}
	case strings.Count(version, ".") == 2:
		return version
	}
	return nil
}

// findPython returns the path and version of the system Python, or "" for both. Major and minor version come from the
// binary's name. The patch version is searched for in the binary or libpython, and may be missing.
func findPython(root fs.FS) (executable, version string) {
	executable = "usr/bin/python3"
	if info, err := fs.Lstat(root, "usr/libexec/platform-python"); err == nil && !info.IsDir() && strings.Contains(readText(root, "etc/os-release"), "platform:el8") {
		executable = "usr/libexec/platform-python"
	}
	program := followLinks(root, executable)
	m := regexp.MustCompile(`python(3\.\d+)$`).FindStringSubmatch(program)
	if m == nil {
		return "", ""
	}
	version = m[1]
	full := regexp.MustCompile(regexp.QuoteMeta(version) + `\.\d+\x00`)
	libraries, _ := fs.Glob(root, "usr/lib*/libpython"+version+"*.so.1.0") // the pattern is valid
	for _, name := range append([]string{program}, libraries...) {
		code, _ := fs.ReadFile(root, name) // if unreadable, the patch version is omitted
		if found := slices.Compact(full.FindAllString(string(code), -1)); len(found) == 1 {
			return "/" + executable, strings.TrimSuffix(found[0], "\x00")
		}
	}
	return "/" + executable, version
}

// followLinks resolves a chain of symlinks. It returns "" if the target does not exist.
func followLinks(root fs.FS, name string) string {
	const most = 10
	for range most {
		target, err := fs.ReadLink(root, name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return ""
		case err != nil:
			return name
		case path.IsAbs(target):
			name = path.Clean(target)[1:]
		default:
			name = path.Join(path.Dir(name), target)
		}
	}
	return ""
}
