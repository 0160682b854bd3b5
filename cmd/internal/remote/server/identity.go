package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/providers/replace"
)

// readMark returns wire.Machine.Mark. Clones share their machine id, and containers the id of the boot.
func readMark(boot string) string {
	home, _ := os.Getwd() // each part only tells more machines apart
	name, _ := os.Hostname()
	return site.Digest(fmt.Appendf(nil, "%q %q %q %q %s", boot, readOrNil("/etc/machine-id"), name, home, describeInode(home)))
}

// NewMachineFinder returns a finder that asks the operator, for the state of a manifest. Without an answer, a host is no other machine.
func (g *Guest) NewMachineFinder(stateDir, manifest string) identity.MachineFinder {
	own := wire.State{Dir: stateDir, Name: manifest, FormerName: g.Project.FormerName}
	return func(host string) (isElsewhere bool, names []string) {
		answer := g.ask(wire.Question{Hosts: []string{host}, Mark: g.mark, State: own})
		return answer.IsElsewhere, answer.Names
	}
}

// readNames returns wire.Machine.Names.
func readNames(of wire.State) []string {
	if of.Name == "" {
		return nil
	}
	store, err := state.LocateRenamed(of.Dir, of.Name, of.FormerName)
	if err != nil { // a host without a state directory remembers no name
		return nil
	}
	return identity.DecodeVisit(store.ReadVisit()).Names
}

// A renamed manifest keeps its directory on a host. Commands may have left files there, and Compose names a project after it.
// The file renamed/NAME has the name of that directory.

func aliasFile(home, name string) string { return filepath.Join(home, "renamed", name) }

// findSite returns the name of the directory of a manifest with a name. former may be "".
func findSite(home, name, former string) string {
	return findRenamedSite(home, new(site.Site).Name(name), former)
}

func findRenamedSite(home, own, former string) string {
	if alias := readOrNil(aliasFile(home, own)); len(alias) > 0 || former == "" || isApplied(home, own) {
		return cmp.Or(string(alias), own)
	}
	if kept := findSite(home, former, ""); isApplied(home, kept) {
		return kept
	}
	return own
}

// isApplied reports whether an apply has used a directory. settle 0.2 has written no record.
func isApplied(home, name string) bool {
	if _, err := os.Stat(filepath.Join(home, "sites", name)); err != nil {
		return false
	}
	var r record
	return json.Unmarshal(readOrNil(filepath.Join(home, "sent", name)), &r) != nil || r.Applied
}

func (g *Guest) followRename(home string) {
	if kept := findRenamedSite(home, g.Site.Name, g.Project.FormerName); kept != g.Site.Name {
		g.newName, g.Site.Name = g.Site.Name, kept
	}
}

// saveRename lets the new name find its directory after renamed_from has left the manifest.
func (g *Guest) saveRename() error {
	file := aliasFile(g.login.home, g.newName)
	if g.newName == "" || len(readOrNil(file)) > 0 {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return replace.File(file, []byte(g.Site.Name), 0o600)
}
