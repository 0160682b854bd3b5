package prune

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The history lists the objects that resources have found in place, so that a run can name those that leave the
// manifest. An entry is markFound and these fields: the id, the kind, the part, the proof, the name, and each subscriber.

const fieldEnd = "\x01"

// ListDepartedFound returns the objects that were found in place, and that have left the manifest since the last apply.
// It leaves out those that are among the Leftovers, because the report names these anyway.
func (p *Records) ListDepartedFound() (list []*Leftover) {
	if !p.namesFound() {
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

// PutOffFound leaves it to a later run to name the objects of ListDepartedFound.
func (p *Records) PutOffFound() { p.isFoundPutOff = true }

// IsSetting reports whether a result of ListDepartedFound cannot be absent, as the time zone. So it is when its type is gone.
func (p *Records) IsSetting(l *Leftover) bool {
	typ := p.findType(l.ID)
	return typ == nil || typ.DeclareAbsent == nil
}

// DeclareAbsent returns the resource that removes any other result of ListDepartedFound, and refreshes its subscribers.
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

func (p *Records) namesFound() bool {
	return p.Options.Prune && !p.Options.Veto.IsSet() && !p.isFoundPutOff
}

// isDecided reports whether the resource with an id says what becomes of its objects.
func (p *Records) isDecided(id string) bool {
	r := p.declared()[id]
	return r != nil && (r.Keep || r.Own)
}

func (p *Records) isDeclared(c *model.Creation) bool {
	_, ok := p.findOwner(c)
	return ok
}

// isReported reports whether a leftover stands for an object. An account stands for its memberships.
func (p *Records) isReported(c *model.Creation) bool {
	return slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool {
		return l.Key() == c.Key() || l.Kind == model.ObjectUser && l.ID == c.ID
	})
}

// ListFound returns Options.Found for a text of Options.Last. Options.Types needs their types too.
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

// encodeFound returns the entries after an apply. An object keeps its entry while its resource has not looked,
// and after it has left, until a run could name it.
func (p *Records) encodeFound(results []model.Result) (text []byte) {
	isTraced := map[model.CreationKey]bool{}
	add := func(c model.Creation) {
		if r := p.declared()[c.ID]; r != nil {
			c.Subscribers = r.Subscribers
		}
		entry := strings.Join(append([]string{c.ID, c.Kind, c.Part, p.Options.Redact(c.Proofs[0]), c.Name}, c.Subscribers...), fieldEnd)
		if p.hasSecret(entry) || p.isDecided(c.ID) {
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
			if p.prunable()[c.Key()] || isTraced[c.Key()] {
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
		isSettled := isTraced[c.Key()] || p.prunable()[c.Key()]
		if !isSettled && (!p.namesFound() || p.isDeclared(c)) {
			add(*c)
		}
	}
	return text
}

// wasInPlace reports whether a trace is of an object that was there, and still is. A tree stands for its entries.
func wasInPlace(t model.Trace) bool {
	return t.How != model.TraceCreated && t.How != model.TraceGone && t.Part != model.PartCopy
}
