package prune

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// fieldEnd separates the fields of a history entry for a pre-existing object: id, kind, part, fingerprint, name and
// subscribers, after markFound. These entries let a run report such objects when they are no longer declared.

const fieldEnd = "\x01"

// ListUndeclaredPreexisting returns the objects that existed before settle managed them and were deleted from the manifest since
// the last apply. It omits Leftovers, which are reported anyway.
func (p *Records) ListUndeclaredPreexisting() (list []*Leftover) {
	if !p.reportsPreexisting() {
		return nil
	}
	for _, c := range p.Options.Found {
		if p.isDeclared(c) || p.isOffWithKeep(c.ID) || p.isReported(c) {
			continue
		}
		if p.findOtherCheckout(c) != "" {
			continue
		}
		l := &Leftover{Creation: new(*c)}
		l.Stay = cmp.Or(p.findNeed(l), Stay{Why: NotCreated})
		l.Spec = p.makeRemoval(l)
		list = append(list, l)
	}
	return list
}

// recordFoundPieces gives an ownership record to each pre-existing line or block that is no longer declared. Such text stays,
// although settle removes its own lines and blocks without `prune`. With a record it is reported in any run, and `settle
// forget` ends the report.
func (p *Records) recordFoundPieces() {
	for _, found := range p.Options.Found {
		if !p.isUndeclaredPiece(found) {
			continue
		}
		if slices.ContainsFunc(p.Creations, func(c *model.Creation) bool { return c.Key() == found.Key() }) {
			continue
		}
		c := *found
		c.AutoPrune = true
		if next := p.review(&c); !isDrop(next) {
			p.Creations = append(p.Creations, next)
			p.Changed = append(p.Changed, next)
		}
	}
}

// isUndeclaredPiece reports whether recordFoundPieces replaces the history entry c by a record. Access has a record already,
// unless `settle forget` has dropped it.
func (p *Records) isUndeclaredPiece(c *model.Creation) bool {
	if !model.IsPiece(c.Part) || p.Options.Veto.IsSet() || p.isDeclared(c) {
		return false
	}
	typ := p.findType(c.ID)
	return typ != nil && typ.Usage.AutoPrune && !p.findAccess(c).IsSet() && p.findOtherCheckout(c) == ""
}

// DeferPreexistingNotes defers reporting the objects of ListUndeclaredPreexisting to a later run.
func (p *Records) DeferPreexistingNotes() { p.isFoundPutOff = true }

// IsSetting reports whether l, a result of ListUndeclaredPreexisting, cannot be declared absent, like the time zone. It is also
// true if l's type is missing.
func (p *Records) IsSetting(l *Leftover) bool {
	typ := p.findType(l.ID)
	return typ == nil || typ.DeclareAbsent == nil
}

// DeclareAbsent returns a resource declaration that would remove l and refresh its subscribers. IsSetting(l) must be false.
func (p *Records) DeclareAbsent(l *Leftover) (ref model.Ref, properties []string) {
	typ := p.findType(l.ID)
	name, properties := typ.DeclareAbsent(leftoverOf(l.Creation))
	var refs []string
	for _, id := range l.Subscribers {
		if p.declared()[id] != nil {
			refs = append(refs, strconv.Quote(id))
		}
	}
	if len(refs) > 0 {
		properties = append(properties, "notify: ["+strings.Join(refs, ", ")+"]")
	}
	return model.Ref{Type: typ.Name, Name: name}, properties
}

func (p *Records) reportsPreexisting() bool {
	return p.Options.Prune && !p.Options.Veto.IsSet() && !p.isFoundPutOff
}

// hasKeepOrOwn reports whether resource id sets `keep` or `own`.
func (p *Records) hasKeepOrOwn(id string) bool {
	r := p.declared()[id]
	return r != nil && (r.Prune.Keep || r.Prune.Own)
}

func (p *Records) isDeclared(c *model.Creation) bool {
	_, ok := p.findOwner(c)
	return ok
}

// isPrunableByAnyPath reports whether pruning would remove an object, even if its record has another path to it.
func (p *Records) isPrunableByAnyPath(key model.CreationKey) bool {
	return p.prunable()[key] || p.prunable()[p.pathAliases[key]]
}

// isReported reports whether Leftovers already covers c. An account covers its group memberships.
func (p *Records) isReported(c *model.Creation) bool {
	return slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool {
		return l.Key() == c.Key() || l.Kind == model.ObjectUser && l.ID == c.ID
	})
}

// ListFound decodes the pre-existing objects in last (Options.Last), for Options.Found. Options.Types must include their
// types.
func ListFound(last []byte) (list []*model.Creation) {
	_, entries, _ := bytes.Cut(last, []byte{'\n'})
	for entry := range bytes.SplitSeq(entries, []byte{0}) {
		if len(entry) == 0 || entry[0] != markFound {
			continue
		}
		if f := strings.Split(string(entry[1:]), fieldEnd); len(f) >= 5 {
			object := model.Object{Kind: f[1], Name: f[4]}
			list = append(list, &model.Creation{ID: f[0], Object: object, Part: f[2], Proofs: f[3:4], Subscribers: f[5:], Found: true})
		}
	}
	return list
}

// needsNoFoundEntry reports whether a pre-existing object is kept or owned, and so is never reported as found.
func (p *Records) needsNoFoundEntry(c *model.Creation) bool {
	return p.hasKeepOrOwn(c.ID) || p.findAccess(c).IsOwnedByDefault()
}

// encodeFound encodes the history entries for pre-existing objects after an apply. An old entry is kept if its resource did
// not inspect the object, or if the object is orphaned but not reported yet.
func (p *Records) encodeFound(results []model.Result) (text []byte) {
	isTraced := map[model.CreationKey]bool{}
	add := func(c model.Creation) {
		if r := p.declared()[c.ID]; r != nil {
			c.Subscribers = r.Subscribers
		}
		entry := strings.Join(append([]string{c.ID, c.Kind, c.Part, p.Options.Redact(c.Proofs[0]), c.Name}, c.Subscribers...), fieldEnd)
		if p.hasSecret(entry) || p.needsNoFoundEntry(&c) {
			return
		}
		text = append(text, markFound)
		text = append(text, entry...)
		text = append(text, 0)
	}
	for i := range results {
		o := &results[i]
		if !isSuccess(o) {
			continue
		}
		for _, t := range o.Traces {
			c := model.Creation{ID: o.ID, Object: t.Object, Part: storedPart(t.Part, p.Options.Sum)}
			if p.isPrunableByAnyPath(c.Key()) || isTraced[c.Key()] {
				continue
			}
			isTraced[c.Key()] = true
			if wasInPlace(t) {
				c.Proofs = []string{t.Proof}
				add(c)
			}
		}
	}
	for _, c := range p.Options.Found {
		if !isTraced[c.Key()] && p.keepsFoundEntry(c) {
			add(*c)
		}
	}
	return text
}

// keepsFoundEntry reports whether an old entry stays although no resource has inspected its object in this run.
func (p *Records) keepsFoundEntry(c *model.Creation) bool {
	isSettled := p.isPrunableByAnyPath(c.Key()) || p.isUndeclaredPiece(c)
	return !isSettled && (!p.reportsPreexisting() || p.isDeclared(c))
}

// wasInPlace reports whether t describes an object that already existed and still does. Entries of a copied directory do
// not count separately.
func wasInPlace(t model.Trace) bool {
	return t.How != model.TraceCreated && t.How != model.TraceGone && t.Part != model.PartCopy
}
