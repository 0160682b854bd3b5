package declaredfacts

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/inputs"
)

// In one call of `settle task`, all commands get the same value of a fact, or the call stops. Otherwise a list could build one
// tag and deploy another. A new value is expected after a change of a file that the fact names, and after a command that it
// requires has run again. A value that changes by itself, such as a time stamp, stays as it was at its first use.

// use is the first use of a fact's present value.
type use struct {
	reading model.Reading
	by      string // the id of the resource
}

// NoteUses records the facts that the resources of one name have used. results are in the order of m.Resources.
func (f *Facts) NoteUses(m *model.Manifest, results []model.Result) {
	if len(f.read) == 0 && len(f.used) == 0 {
		return
	}
	if f.used = maps.Clone(f.used); f.used == nil {
		f.used = map[string]use{}
	}
	done := make(map[string]model.Result, len(results))
	for _, result := range results {
		done[result.ID] = result
	}
	for _, fact := range f.read {
		if hasActed(fact.After, done) {
			delete(f.used, fact.ID)
		}
	}
	for n, result := range results {
		if r := &m.Resources[n]; r.Off == nil && result.Status != model.NotReached {
			f.noteUsesOf(r)
		}
	}
}

func (f *Facts) noteUsesOf(r *model.Resource) {
	for _, id := range r.Origin.Facts {
		reading, isRead := f.Readings[id]
		if first, isUsed := f.used[id]; isRead && !isOfInstance(id) && (!isUsed || first.reading.Text != reading.Text) {
			f.used[id] = use{reading, r.ID()}
		}
	}
}

// isOfInstance reports whether a role declares the fact. The user could not follow advice about it.
func isOfInstance(id string) bool { return strings.Count(id, "#") > 1 }

func hasActed(ids []string, done map[string]model.Result) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return done[id].Acted })
}

// readAgain reads a fact. If an earlier name has used another value, the result is that value, the new value, or an error.
// done has the results of the fact's required resources, if they have just been applied.
func (f *Facts) readAgain(ctx context.Context, fact model.Fact, done map[string]model.Result) model.Reading {
	first, isUsed := f.used[fact.ID]
	if isUsed && (first.reading.IsClock || first.reading.HasMoment && len(fact.After) == 0) {
		return first.reading
	}
	now := fact.Spec.Read(ctx)
	switch {
	case !isUsed, now.Err != nil, now.Text == first.reading.Text, hasActed(fact.After, done), FindChangedFile(first.reading) != "":
		return now
	case changesByItself(ctx, fact, now):
		return first.reading
	}
	advice := "give the fact require: [] to keep the first value, or declare a second fact for the new value"
	if now.HasMoment {
		advice = "declare a second fact for the new value"
	}
	return model.Reading{Err: fmt.Errorf("it has changed since %s used it; %s", first.by, advice)}
}

// Confirm reads the facts with these ids again, and reports whether each still has its value. It reports false for a fact
// that this run has not read, and for a fact with dependencies, which have to run first.
func (f *Facts) Confirm(ctx context.Context, ids []string) bool {
	for _, id := range ids {
		at := slices.IndexFunc(f.read, func(fact model.Fact) bool { return fact.ID == id })
		if at < 0 || len(f.read[at].After) > 0 {
			return false
		}
		now := f.readAgain(ctx, f.read[at], nil)
		if !IsSameValue(f.Readings[id], now) {
			return false
		}
		now.FollowsOpener = f.read[at].FollowsOpener
		f.Readings[id] = now // it has the current versions of the fact's files
	}
	return true
}

// IsSameValue reports whether two readings of a fact give the loader the same value or the same error.
func IsSameValue(a, b model.Reading) bool {
	return a.Text == b.Text && a.IsMissing == b.IsMissing && fmt.Sprint(a.Err) == fmt.Sprint(b.Err)
}

func changesByItself(ctx context.Context, fact model.Fact, latest model.Reading) bool {
	return latest.IsClock || fact.Spec.Read(ctx).Text != latest.Text
}

// FindChangedFile returns a file that the value has come from, and that has changed since, or "".
func FindChangedFile(reading model.Reading) string {
	for _, path := range slices.Sorted(maps.Keys(reading.Files)) {
		if inputs.ReadVersion(path) != reading.Files[path] {
			return path
		}
	}
	return ""
}

// WasChanged reads a fact without `require` again, and reports whether something has changed its value. A fact that can no
// longer be read has no other value. WasChanged is safe for concurrent use.
func (f *Facts) WasChanged(ctx context.Context, id string) bool {
	at, first := slices.IndexFunc(f.read, func(fact model.Fact) bool { return fact.ID == id }), f.Readings[id]
	if at < 0 || first.HasMoment || first.IsClock || isOfInstance(id) {
		return false
	}
	now := f.read[at].Spec.Read(ctx)
	return now.Err == nil && (now.Text != first.Text || first.Err != nil) && !changesByItself(ctx, f.read[at], now)
}
