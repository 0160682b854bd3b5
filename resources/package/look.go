package pkg

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// view is the state of the declared packages at one moment.
type view struct {
	table   packages.Table
	offers  map[string]packages.Offer
	needs   []need
	index   indexState
	unknown error  // about a name or version that the index does not know
	blind   string // another reason why only Run can know the transaction
}

// isClear reports whether the transaction can be simulated now.
func (v *view) isClear() bool {
	return v.unknown == nil && v.blind == "" && v.index.stale != sourcesChanged
}

// isFinal reports whether Run will find the same transaction.
func (v *view) isFinal() bool { return v.isClear() && v.index.stale == current }

// moment is what the walk knows when a resource looks.
type moment struct {
	inRun         model.Moment // or unknown
	sourcesChange bool         // a resource upstream is going to change them
}

// acting is the moment of a resource that runs.
var acting = moment{inRun: unknown}

// look reads the database and, as far as they matter, the offers of the index.
func (r *resource) look(ctx context.Context, db *database, at moment) (view, error) {
	table, err := db.read(ctx, at.inRun)
	if err != nil {
		return view{}, err
	}
	m := db.manager
	v := view{table: table}
	if v.needs, err = r.needs(m, table, nil); err != nil || len(v.needs) == 0 && !r.followsIndex(m, table) {
		return v, err
	}
	// From here on something is due, or may be. Only then do the index and its age matter, and
	// only then is a second program started.
	v.index.time = m.IndexTime()
	if r.followsIndex(m, table) || installs(v.needs) && r.source == nil {
		// dnf refuses to enable a repository that an earlier resource of a plan is going to add.
		if err := r.readOffers(ctx, db, &v); err != nil && (!at.sourcesChange || len(r.repositories) == 0) {
			return v, err
		}
	}
	if r.source == nil { // whether a file needs the index, its simulation tells
		v.index.stale = r.judgeIndex(db, &v, at)
	}
	err = r.chooseVersions(db, &v)
	return v, err
}

// followsIndex reports whether the index decides if an installed package is as declared.
func (r *resource) followsIndex(m Manager, table packages.Table) bool {
	return r.ensure == "latest" || slices.ContainsFunc(r.targets, func(t target) bool {
		return t.suite != "" && t.awaitsSuite(m, best(m, find(m, table, t.name), ""))
	})
}

// readOffers adds the offers to a view, and the needs that follow from them.
func (r *resource) readOffers(ctx context.Context, db *database, v *view) (err error) {
	keys := make([]string, len(r.targets))
	for i, t := range r.targets {
		keys[i] = t.key()
	}
	others := func() []string { return r.machine.listChoices(db.manager, v.table) }
	if v.offers, err = db.offer(ctx, keys, others); err != nil {
		return err
	}
	if v.offers == nil {
		v.offers, v.index = map[string]packages.Offer{}, indexState{}
	}
	v.needs, err = r.needs(db.manager, v.table, v.offers)
	return err
}

// judgeIndex returns whether the index has to be updated before the resource acts.
func (r *resource) judgeIndex(db *database, v *view, at moment) staleness {
	use := indexUse{latest: r.ensure == "latest", installs: installs(v.needs), isDue: len(v.needs) > 0}
	changed := at.sourcesChange || db.hasNewSources()
	return r.update.judge(use, r.machine.Now().Sub(v.index.time), changed, db.getUpdates().done)
}

// mayUpdate reports whether a newer index may help with something that this one lacks.
func (r *resource) mayUpdate(db *database, v *view) bool {
	return !r.update.never && (v.index.stale != current || !db.getUpdates().done)
}

// chooseVersions finds the version of each package to install, and adds it to the reason. It
// stops at a name that the index does not know: v.unknown.
func (r *resource) chooseVersions(db *database, v *view) error {
	if v.index.stale == sourcesChanged {
		return nil
	}
	for i, n := range v.needs {
		if !n.install {
			continue
		}
		version, err := choose(db.manager, n, v.offers[n.key()])
		switch {
		case err == nil:
			v.needs[i].wanted, v.needs[i].reason = version, n.explain(version)
		case errors.As(err, new(*virtualError)):
			return err
		case !r.mayUpdate(db, v):
			return fmt.Errorf("%w (%s)", err, v.index.describe())
		default:
			v.unknown = err
			return nil
		}
	}
	// Without an index, nothing says that an installed package is the latest.
	if r.ensure == "latest" && len(v.offers) == 0 && v.index.time.IsZero() && v.index.stale == current {
		return fmt.Errorf("%s has no candidate for %s (%s)", db.manager.Name, r.targets[0].name, v.index.describe())
	}
	return nil
}

// installs reports whether a need installs something, so that the index matters.
func installs(needs []need) bool {
	return slices.ContainsFunc(needs, func(n need) bool { return n.install })
}

// listChoices returns the names of all packages whose version the run is going to choose.
// apt-cache takes half a second for one name, and as long for a hundred.
func (m *machine) listChoices(manager Manager, table packages.Table) []string {
	var names []string
	m.declared.Range(func(name, value any) bool {
		text, d := name.(string), value.(*declaration)
		isMissing := !d.accepts(manager, "") && best(manager, find(manager, table, text), "").State < packages.Broken
		if d.ensure == "latest" || isMissing {
			names = append(names, text)
		}
		return true
	})
	return names
}
