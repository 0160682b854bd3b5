package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// past is the verdict.Before of a run, with the keys that this package adds. The record for undo stores them.
type past verdict.Before

// The prefixes of these keys.
const (
	adminPrefix   = model.CheckAdmin + "/"      // then an admin
	sourcePrefix  = model.CheckAdmin + " from " // then an admin, a space, and one of Reach.ListSources
	reachedPrefix = model.CheckPort + " from "  // then one of LockOut.Reached
)

// reachableKey is set when sshd listened on a port that no firewall closed, and no admin was known, as with a
// directory service. The check of the port then tells of a firewall in place of the check of the admins.
const reachableKey = model.CheckPort + "/reachable"

// Remember notes the admins with their sources, and what the firewalls let through.
func (g *guesser) Remember(before verdict.Before, answers []verdict.Answer) {
	p := past(before)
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

func (p past) add(prefix string, texts []string) {
	for _, text := range texts {
		p[prefix+text] = true
	}
}

// list returns the rest of each key with a prefix.
func (p past) list(prefix string) (found []string) {
	for key := range p {
		if rest, ok := strings.CutPrefix(key, prefix); ok {
			found = append(found, rest)
		}
	}
	slices.Sort(found)
	return found
}

func (p past) hadAdmin() bool                   { return p[model.CheckAdmin] }
func (p past) wasAdmin(name string) bool        { return p[adminPrefix+name] }
func (p past) listAdmins() []string             { return p.list(adminPrefix) }
func (p past) listSources(name string) []string { return p.list(sourcePrefix + name + " ") }
