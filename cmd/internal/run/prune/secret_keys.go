package prune

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The state must not hold the name of an ssh key whose user is a secret, so settle cannot revoke that key. The key is recorded
// under a digest instead, so that it is reported as unmet after it has left the manifest.

// concealedPrefix begins the name of such a record. A user name has no colon.
const concealedPrefix = "secret:"

const concealedKeyKind = "authorized_key"

func isConcealed(c *model.Creation) bool {
	return c.Kind == concealedKeyKind && strings.HasPrefix(c.Name, concealedPrefix)
}

func (p *Records) concealName(name string) string {
	return concealedPrefix + shorten(p.Options.Sum(name))
}

// concealKey returns trace, with a digest in place of the key's name if that name has a secret.
func (p *Records) concealKey(trace model.Trace) model.Trace {
	if trace.Kind == concealedKeyKind && p.hasSecret(trace.Name) {
		trace.Name, trace.Proof = p.concealName(trace.Name), ""
	}
	return trace
}

// listConcealedKeys maps the concealed name of each declared key to its real name.
func (p *Records) listConcealedKeys() map[string]string {
	names := map[string]string{}
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		for _, c := range r.Objects.Claims {
			if c.Kind == concealedKeyKind && r.Off == nil {
				names[p.concealName(c.Name)] = c.Name
			}
		}
	}
	return names
}

// reviewConcealed is review for a concealed key.
func (p *Records) reviewConcealed(c *model.Creation) *model.Creation {
	name, isDeclared := p.concealedKeys()[c.Name]
	owner := p.declared()[c.ID]
	switch {
	case !isDeclared && (p.isOffWithKeep(c.ID) || p.leavesWithAccount(c)):
		return Dropped(c)
	case !isDeclared:
		return p.markOrphaned(c, &Leftover{})
	case !p.hasSecret(name), owner != nil && owner.Prune.Keep: // the key gets a normal record, or needs none
		return Dropped(c)
	}
	return c
}

// leavesWithAccount reports whether the resource of c depended on a `user` that has left the manifest too. The account is then
// closed, or reported as unmet itself.
func (p *Records) leavesWithAccount(c *model.Creation) bool {
	return slices.ContainsFunc(p.Options.Creations, func(account *model.Creation) bool {
		return account.Kind == model.ObjectUser && account.Ends && slices.Contains(c.After, account.ID) && !p.ids()[account.ID]
	})
}

func (p *Records) findConcealed(l *Leftover) Stay {
	if !isConcealed(l.Creation) {
		return Stay{}
	}
	return Stay{Why: ConcealedKey, Text: "settle cannot revoke it, because its user or path is a secret, which the state must not hold"}
}
