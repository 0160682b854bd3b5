package systemd

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// startedProgram matches the program of each command in the property ExecStart.
var startedProgram = model.Pattern(`\{ path=(/[^;]*) ;`)

// ListNeeds returns the objects that each unit needs in order to run: its unit file, programs, accounts and environment
// files. Required units and their needs are included recursively.
func (m Manager) ListNeeds(ctx context.Context, timeout time.Duration, names []string) (map[string][]model.Object, error) {
	return m.ListNeedsAfter(ctx, timeout, names, model.ComingFiles{})
}

// ListNeedsAfter is like ListNeeds, but reads unit files as they will be after the run.
func (m Manager) ListNeedsAfter(ctx context.Context, timeout time.Duration, names []string, coming model.ComingFiles) (map[string][]model.Object, error) {
	needs, root := map[string][]model.Object{}, map[string]string{}
	for _, name := range names {
		root[name] = name
	}
	for next := names; len(next) > 0; {
		blocks := make([]map[string]string, len(next))
		if IsBooted() {
			text, err := m.show(ctx, timeout, "Id,Requires,Requisite,BindsTo,ExecStart", next...)
			if err != nil {
				return nil, err
			}
			blocks = parseBlocks(text)
		}
		var found []string
		for i, v := range blocks[:min(len(blocks), len(next))] {
			by := root[next[i]]
			needs[by] = append(needs[by], unitFiles(coming).listNeeded(cmp.Or(v["Id"], next[i]), v["ExecStart"])...)
			needs[by] = append(needs[by], findBaseFile(next[i]))
			for _, name := range parseList(v["Requires"] + " " + v["Requisite"] + " " + v["BindsTo"]) {
				if root[name] == "" {
					root[name], found, needs[by] = by, append(found, name), append(needs[by], model.UnitObject(name))
				}
			}
		}
		next = found
	}
	return needs, nil
}

// listNeeded returns the programs, accounts and environment files of a unit or, for a timer, of the unit that it starts. It
// reads the unit files, because systemd has not loaded the changes yet. loaded is the ExecStart property from systemctl
// show.
func (f unitFiles) listNeeded(unit, loaded string) (list []model.Object) {
	if name, isTimer := strings.CutSuffix(unit, ".timer"); isTimer {
		started := append(f.readUnit(unit, "Timer")["Unit"], name+".service")
		unit = newSpecifiers(unit).Replace(started[0])
		list = append(list, findBaseFile(unit))
	}
	settings := f.readUnit(unit, "Service")
	isKnown := len(settings["ExecStart"]) > 0
	for key, values := range settings {
		for _, value := range values {
			path := findNeededPath(key, newSpecifiers(unit).Replace(value))
			switch {
			case strings.Contains(path, "%"):
				isKnown = false
			case path != "":
				list = append(list, model.PathObject(filepath.Clean(path)))
			}
		}
	}
	for key, kind := range map[string]string{"User": model.ObjectUser, "Group": model.ObjectGroup} {
		if names := settings[key]; len(names) > 0 { // the last assignment wins
			list = append(list, model.Object{Kind: kind, Name: newSpecifiers(unit).Replace(names[len(names)-1])})
		}
	}
	for name := range strings.FieldsSeq(strings.Join(settings["SupplementaryGroups"], " ")) {
		list = append(list, model.GroupObject(name))
	}
	if !isKnown { // a generated unit, or a specifier that only systemd can expand
		for _, match := range startedProgram().FindAllStringSubmatch(loaded, -1) {
			list = append(list, model.PathObject(match[1]))
		}
	}
	return list
}

var commandKeys = []string{"ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost"}

// findNeededPath returns the file that a unit setting requires, or "".
func findNeededPath(key, value string) string {
	if key == "EnvironmentFile" && !strings.HasPrefix(value, "-") {
		return value
	}
	if !slices.Contains(commandKeys, key) {
		return ""
	}
	parts := firstWord().FindStringSubmatch(value)
	if strings.Contains(parts[1], "-") && key != "ExecStart" { // "-" makes a command optional, but the main program is always needed
		return ""
	}
	program := strings.Trim(parts[2], `"'`)
	if program == "" || strings.ContainsAny(program, "/%") {
		return program
	}
	for _, dir := range []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"} {
		if _, err := os.Stat(filepath.Join(dir, program)); err == nil {
			return filepath.Join(dir, program)
		}
	}
	return ""
}

// firstWord matches the prefix characters and the program of an Exec* command line.
var firstWord = model.Pattern(`^([-@:+!|]*)("[^"]*"|'[^']*'|\S*)`)

// findBaseFile returns a unit's file with the lowest precedence. Only that file is essential: the unit survives the removal
// of an override.
func findBaseFile(unit string) model.Object {
	for _, name := range []string{units.Template(unit), unit} {
		for _, dir := range slices.Backward(directories) {
			if info, err := os.Stat(filepath.Join(dir, name)); name != "" && err == nil && info.Mode().IsRegular() {
				return model.PathObject(filepath.Join(dir, name))
			}
		}
	}
	return model.PathObject("/etc/init.d/" + unit[:len(unit)-len(units.Suffix(unit))])
}
