package payload

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// ListAlerts returns the notes that --quiet prints too, from the loads that Check made for the selected hosts.
func (p *Payload) ListAlerts() (alerts model.Problems) {
	for _, found := range p.checked {
		if found == nil {
			continue
		}
		for _, w := range found.Warnings {
			if w.IsAlert && !slices.Contains(alerts, w) {
				alerts = append(alerts, w)
			}
		}
	}
	return alerts.Sort()
}

// ListCommonWarnings returns the warnings that the loads for all selected hosts have. If a load lacks values of its
// host, only the warnings about the text of commands and paths are certain.
func (p *Payload) ListCommonWarnings() (common model.Problems) {
	isFirst := true
	for _, found := range p.checked {
		if found == nil {
			return nil
		}
		if isFirst {
			common, isFirst = slices.Clone(found.Warnings), false
		}
		common = slices.DeleteFunc(common, func(w model.Problem) bool { return !slices.Contains(found.Warnings, w) })
		if found.NeedsHost || found.Incomplete {
			certain := []string{"command", "onlyif", "unless", "undo", "creates", "cwd"}
			common = slices.DeleteFunc(common, func(w model.Problem) bool { return !slices.Contains(certain, w.Property) })
		}
	}
	return common
}

// noteStale returns a note for each of the selected hosts' encrypted files whose keys differ from its recipients list.
func (p *Payload) noteStale() model.Problems {
	var paths []string
	for i := range p.selected {
		for _, l := range p.selected[i].Layers {
			if l.IsEncrypted() {
				paths = append(paths, l.Path)
			}
		}
	}
	return encrypted.NoteStale(paths)
}

func listNames(names []string) string {
	const most = 10
	if len(names) > most {
		return strings.Join(names[:most], ", ") + " and " + model.CountNoun(len(names)-most, "other")
	}
	return strings.Join(names, ", ")
}

// noteHeld returns notes about files that are not sent, but that a command or directory copy would see in a local run.
// There is one note per reason.
func (p *Payload) noteHeld(found *inspection, pack *site.Pack) (notes model.Problems) {
	missed := map[site.Fate][]string{}
	by := map[site.Fate]*model.Resource{}
	readers := p.listReaders(found)
	for _, name := range slices.Sorted(maps.Keys(pack.Held)) {
		fate := pack.Held[name]
		at := slices.IndexFunc(readers, func(r reader) bool { return r.misses(name, fate) })
		file := filepath.Join(p.site.Dir, name)
		isProvided := at >= 0 && (found.IsGenerated(file) || slices.Contains(found.InputDirs, file))
		if at >= 0 && !isProvided && (fate != site.Key || !p.hasKeyBeside(name, pack)) {
			missed[fate], by[fate] = append(missed[fate], name), readers[at].Resource
		}
	}
	for _, fate := range slices.Sorted(maps.Keys(missed)) {
		advice := model.Advice{Message: listNames(missed[fate]) + ": " + fate.Explain(), Suggestion: "name it under inputs if the command needs it, or else in " + bundle.IgnoreFile}
		if by[fate].Type == "provision" { // it has no `inputs`
			advice.Suggestion = "if the helper needs it, add ./" + missed[fate][0] + " to helper; otherwise name it in " + bundle.IgnoreFile
		}
		if fate.IsNeverSent() {
			advice.Suggestion = "move it out of the directory that is copied"
		}
		if fate == site.Seed {
			advice.Suggestion = "make it the source of a file resource if the host needs it, or else name it in " + bundle.IgnoreFile
		}
		notes = append(notes, model.Problem{Pos: by[fate].Pos, ID: by[fate].ID(), Note: true, Advice: advice})
	}
	return append(notes, p.findMissedCopies(found, pack)...)
}

// findMissedCopies returns an error for each file in a copied directory that is withheld as a
// suspected password. If the suspicion is wrong, the copy would omit or purge the file.
func (p *Payload) findMissedCopies(found *inspection, pack *site.Pack) (problems model.Problems) {
	for _, r := range p.listReaders(found) {
		for _, name := range slices.Sorted(maps.Keys(pack.Held)) {
			if r.isCopied && pack.Held[name] == site.Key && site.IsBelow(name, r.dir) {
				problems = append(problems, model.Problem{
					Pos: r.Pos, ID: r.ID(),
					Message:    name + ": the hosts do not get this file, because it may hold the password of a vault",
					Suggestion: "if it does, name it in " + bundle.IgnoreFile + "; otherwise copy it with a resource of its own too",
				})
			}
		}
	}
	return problems
}

// reader is a resource that may read any file below a directory.
type reader struct {
	*model.Resource
	dir      string // relative to the manifest's directory
	isCopied bool   // dir is copied; if false, a command runs in it
}

func (r reader) misses(name string, fate site.Fate) bool {
	if !site.IsBelow(name, r.dir) {
		return false
	}
	if r.isCopied {
		return fate == site.Private || fate == site.Password || fate == site.Seed
	}
	return slices.Contains([]site.Fate{site.Key, site.Untracked, site.Hidden, site.Linked}, fate)
}

// listReaders returns the resources that copy a project directory or run a command in one, without duplicates.
func (p *Payload) listReaders(found *inspection) (readers []reader) {
	m := found.Manifest
	add := func(r *model.Resource, dir string, isCopied bool) {
		dir, isLocal := site.Local(dir)
		name, _ := filepath.Rel(p.site.Dir, dir) // cannot fail: both paths are absolute
		if isLocal && !slices.ContainsFunc(readers, func(other reader) bool { return other.dir == name && other.isCopied == isCopied }) {
			readers = append(readers, reader{r, name, isCopied})
		}
	}
	for n := 0; m != nil && n < len(m.Resources); n++ {
		if r := &m.Resources[n]; found.MayRun(r) {
			about := r.Spec.About()
			add(r, about.Shown.Cwd, false)
			for _, source := range about.Files.Sources {
				if strings.HasSuffix(source, "/") {
					add(r, source, true)
				}
			}
		}
	}
	return readers
}

// hasKeyBeside reports whether the host receives another key from the same directory as name, which suggests one key per
// host.
func (p *Payload) hasKeyBeside(name string, pack *site.Pack) bool {
	return slices.ContainsFunc(p.site.Held(site.Key), func(key string) bool {
		_, isHeld := pack.Held[key]
		return !isHeld && path.Dir(key) == path.Dir(name)
	})
}

// readInventory returns an implementation of site.Options.ReadInventory. In dir, the manifest's directory, a plain list of
// words could be anything, so it counts as an inventory only if it has a conventional name.
func readInventory(dir string) func(file string, isLikely bool) ([]string, bool) {
	return func(file string, isLikely bool) ([]string, bool) {
		const largest = 4 << 20
		text := bounded.ReadSmall(file, largest)
		if text == nil {
			return nil, false
		}
		if hosts.IsFactsFile(file) { // a facts file counts as part of an inventory
			return nil, true
		}
		inv, err := hosts.Read(hosts.Options{}, hosts.File{Path: file, Data: text})
		if err != nil {
			return nil, false
		}
		stem, _, _ := strings.Cut(filepath.Base(file), ".")
		hasGroups := len(inv.Groups) > 2
		isUsual := isLikely && (stem == "hosts" || stem == "inventory" || inv.IsAnsible && (hasGroups || filepath.Dir(file) != dir))
		// A script line such as "export A=b" parses as an ungrouped host with a variable.
		mayBeScript := inv.IsAnsible && !hasGroups && filepath.Ext(file) == ""
		if isUsual || !mayBeScript && slices.ContainsFunc(inv.Hosts, func(h hosts.Host) bool { return len(h.Layers) > 0 }) {
			return inv.Files, true
		}
		return nil, false
	}
}

// FindDoubles returns an error for each selected host that has the same login as an earlier host.
func (p *Payload) FindDoubles() (problems model.Problems) {
	first := map[string]string{}
	for i := range p.selected {
		h := &p.selected[i]
		login := fmt.Sprintf("%q", append([]string{strings.ToLower(h.Address), h.Port, h.User}, h.Options...)) // include the options, which may name a jump host
		switch other := first[login]; {
		case h.Stopped != nil:
		case other == "":
			first[login] = h.Name
		default:
			problems = append(problems, model.Problem{
				Pos:        h.Pos,
				Message:    h.Name + " and " + other + " have the same address, port and user, so each would prune the objects of the other",
				Suggestion: "correct the address, or keep one name and put it into the groups of both",
			})
		}
	}
	return problems
}
