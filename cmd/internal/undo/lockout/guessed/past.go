package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// baseline is the state before the run's first change: a verdict.Before with this package's extra keys. It is stored in the
// undo record.
type baseline verdict.Before

// Prefixes of the keys in baseline.
const (
	adminPrefix   = model.CheckAdmin + "/"      // followed by an admin's name
	sourcePrefix  = model.CheckAdmin + " from " // followed by "ADMIN SOURCE"; see Reach.ListSources
	reachedPrefix = model.CheckPort + " from "  // followed by an element of LockOut.Reached
)

// reachableKey is set if sshd was reachable before the run but no admin was known, as with a directory service. The port
// check then reports a blocking firewall, since the admin check cannot.
const reachableKey = model.CheckPort + "/reachable"

// Remember records in before the admins, their allowed addresses, and the addresses that the firewalls admit.
func (g *guesser) Remember(before verdict.Before, answers []verdict.Answer) {
	p := baseline(before)
	for _, a := range answers {
		p.add(adminPrefix, a.Admins.Now)
		for _, u := range a.Admins.Users {
			if u.Err == nil {
				p.add(sourcePrefix+u.Name+" ", u.Reach.ListSources())
			}
		}
	}
	g.rememberFirewall(p)
}

func (p baseline) add(prefix string, texts []string) {
	for _, text := range texts {
		p[prefix+text] = true
	}
}

// list returns the keys that begin with prefix, sorted and without the prefix.
func (p baseline) list(prefix string) (found []string) {
	for key := range p {
		if rest, ok := strings.CutPrefix(key, prefix); ok {
			found = append(found, rest)
		}
	}
	slices.Sort(found)
	return found
}

func (p baseline) hadAdmin() bool                   { return p[model.CheckAdmin] }
func (p baseline) wasAdmin(name string) bool        { return p[adminPrefix+name] }
func (p baseline) listAdmins() []string             { return p.list(adminPrefix) }
func (p baseline) listSources(name string) []string { return p.list(sourcePrefix + name + " ") }
