package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/providers/replace"
)

// readMark computes wire.Machine.Mark, a fingerprint of this machine. It combines several ids, because cloned VMs share a
// machine id, and containers share a boot id.
func readMark(boot string) string {
	home, _ := os.Getwd() // a missing part only makes the fingerprint less specific
	name, _ := os.Hostname()
	return site.Digest(fmt.Appendf(nil, "%q %q %q %q %s", boot, readOrNil("/etc/machine-id"), name, home, describeInode(home)))
}

// NewMachineFinder returns a MachineFinder that has the controller contact the other host, and read the manifest's state
// there. Without a reply, that host does not count as a different machine.
func (g *Guest) NewMachineFinder(stateDir, manifest string) identity.MachineFinder {
	own := wire.State{Dir: stateDir, Name: manifest, FormerName: g.Project.FormerName}
	return func(host string) (isElsewhere bool, names []string) {
		answer := g.ask(wire.Question{Hosts: []string{host}, Mark: g.mark, State: own})
		return answer.IsElsewhere, answer.Names
	}
}

// readNames returns the inventory names recorded in a manifest's state, for wire.Machine.Names.
func readNames(of wire.State) []string {
	if of.Name == "" {
		return nil
	}
	store, err := state.LocateRenamed(of.Dir, of.Name, of.FormerName)
	if err != nil { // no state directory, so no recorded names
		return nil
	}
	return identity.DecodeVisit(store.ReadVisit()).Names
}

// aliasFile returns the path of renamed/NAME, which contains the directory name of a renamed manifest. The directory keeps
// its old name, because commands may have left files there, and Docker Compose names its project after it.

func aliasFile(home, name string) string { return filepath.Join(home, "renamed", name) }

// findSite returns the directory name for the named manifest. former is the manifest's previous name, or "".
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

// isApplied reports whether an apply has used the named project directory. A directory without a readable record
// counts as applied.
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

// saveRename maps the manifest's new name to its old directory, so that the directory is still found after `renamed_from`
// is removed.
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
