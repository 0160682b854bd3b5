package ansiblefacts

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// convertLocal returns ansible_local. answer is an error, or a map from each fact file's name to its content or an error.
func convertLocal(answer any) py.Value {
	if err, ok := answer.(error); ok {
		return unknown("ansible_local", err.Error())
	}
	files, ok := answer.(map[string]any)
	if !ok {
		return lacking("ansible_local")
	}
	all := &py.Dict{}
	for _, name := range slices.SortedFunc(maps.Keys(files), func(a, b string) int { return strings.Compare(a+".fact", b+".fact") }) {
		v := unknown("ansible_local."+name, "settle reads "+name+".fact neither as JSON nor as plain INI")
		switch file := files[name].(type) {
		case error:
			v = unknown("ansible_local."+name, file.Error())
		case string:
			if read := readLocal(strings.TrimSpace(file)); read != nil {
				v = read
			}
		}
		all.Set(py.Str(name), v)
	}
	return all
}

// readLocal parses text as JSON or, failing that, as INI. It returns nil if both fail.
func readLocal(text string) (v py.Value) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *py.Error:
			v = readINI(text)
		default:
			panic(p)
		}
	}()
	return formats.ReadJSON(text)
}

var (
	iniSection = model.Pattern(`^\[([^\[\]]+)\]$`)
	iniOption  = model.Pattern(`^([\w.-][\w. -]*?)\s*[=:]\s*([^%]*)$`)
)

// readINI parses sections and options as Python's ConfigParser does. It returns nil for unsupported syntax, such as a
// DEFAULT section, a continuation line or % interpolation.
func readINI(text string) py.Value {
	all := &py.Dict{}
	var section *py.Dict
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, " \t\r\n")
		if rest := strings.TrimSpace(line); rest == "" || rest[0] == '#' || rest[0] == ';' {
			continue
		}
		head, option := iniSection().FindStringSubmatch(line), iniOption().FindStringSubmatch(line)
		switch {
		case head != nil && head[1] != "DEFAULT" && all.Get(py.Str(head[1])) == nil:
			section = &py.Dict{}
			all.Set(py.Str(head[1]), section)
		case option != nil && section != nil && section.Get(py.Str(strings.ToLower(option[1]))) == nil:
			section.Set(py.Str(strings.ToLower(option[1])), py.Str(option[2]))
		default:
			return nil
		}
	}
	return all
}

// convertPython returns ansible_python. answer contains the interpreter's path and version, which may lack the micro
// number.
func convertPython(answer any) py.Value {
	found, ok := answer.(map[string]string)
	if !ok {
		return lacking("ansible_python")
	}
	var info []py.Value
	for part := range strings.SplitSeq(found["version"], ".") {
		n, _ := strconv.Atoi(part) // part contains only digits
		info = append(info, py.Int(n))
	}
	if len(info) == 3 {
		info = append(info, py.Str("final"), py.Int(0))
	}
	version := &py.Dict{}
	for i, key := range []string{"major", "minor", "micro", "releaselevel", "serial"} {
		if i == len(info) {
			info = append(info, lacking("ansible_python.version."+key))
		}
		version.Set(py.Str(key), info[i])
	}
	python := &py.Dict{}
	python.Set(py.Str("version"), version)
	python.Set(py.Str("version_info"), py.NewList(info...))
	python.Set(py.Str("executable"), py.Str(found["executable"]))
	python.Set(py.Str("has_sslcontext"), lacking("ansible_python.has_sslcontext"))
	python.Set(py.Str("type"), py.Str("cpython"))
	return python
}
