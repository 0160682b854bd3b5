package systemd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// startedProgram matches the program of each command in the property ExecStart.
var startedProgram = model.Pattern(`\{ path=(/[^;]*) ;`)

// ListNeeds returns the objects without which each of the units cannot run: its file and its
// program, and the same of the units that it requires, with those units.
func (m Manager) ListNeeds(ctx context.Context, timeout time.Duration, names []string) (map[string][]model.Object, error) {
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
			needs[by] = append(needs[by], listPaths(next[i], v["ExecStart"])...)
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

// listPaths returns the programs of a unit, and its file of the lowest precedence: the unit outlives
// a file that only overrides another one.
func listPaths(unit, commands string) (list []model.Object) {
	for _, match := range startedProgram().FindAllStringSubmatch(commands, -1) {
		list = append(list, model.PathObject(match[1]))
	}
	for _, name := range []string{units.Template(unit), unit} {
		for _, dir := range slices.Backward(directories) {
			if info, err := os.Stat(filepath.Join(dir, name)); name != "" && err == nil && info.Mode().IsRegular() {
				return append(list, model.PathObject(filepath.Join(dir, name)))
			}
		}
	}
	return append(list, model.PathObject("/etc/init.d/"+unit[:len(unit)-len(units.Suffix(unit))]))
}
