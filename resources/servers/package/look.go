package pkg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// view is the observed state of a resource's packages: what is installed, available and needed.
type view struct {
	table   packages.Table
	offers  map[string]packages.Offer
	needs   []need
	index   indexState
	unknown error  // set if the index lacks a wanted name or version
	blind   string // any other reason why the transaction is unknown until Run
}

// isClear reports whether the transaction can be simulated now.
func (v *view) isClear() bool {
	return v.unknown == nil && v.blind == "" && v.index.stale != sourcesChanged
}

// isFinal reports whether Run will compute the same transaction as Check.
func (v *view) isFinal() bool { return v.isClear() && v.index.stale == current }

// moment is the point in the run at which a resource reads the package state.
type moment struct {
	inRun         model.Moment // equals the variable `unknown` if cached state must be revalidated
	sourcesChange bool         // an upstream resource will change the repositories
}

// acting is the moment used during Run.
var acting = moment{inRun: unknown}

// look reads the installed packages and, if needed, the versions available in the index.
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
	// From here on a change is needed or possible. Only then does the index matter, which costs a second process.
	v.index.time = m.IndexTime()
	if r.followsIndex(m, table) || installs(v.needs) && r.source == nil {
		// In a plan, dnf fails to enable a repository that an earlier resource has yet to add.
		if err := r.readOffers(ctx, db, &v); err != nil && (!at.sourcesChange || len(r.repositories) == 0) {
			return v, err
		}
	}
	if r.source == nil { // for a package file, the simulation shows if the index is needed
		v.index.stale = r.judgeIndex(db, &v, at)
	}
	err = r.chooseVersions(db, &v)
	return v, err
}

// followsIndex reports whether the index is needed to decide if an installed package is up to date.
func (r *resource) followsIndex(m Manager, table packages.Table) bool {
	return r.ensure == "latest" || slices.ContainsFunc(r.targets, func(t target) bool {
		return t.suite != "" && t.awaitsSuite(m, best(m, find(m, table, t.name), ""))
	})
}

// readOffers adds the available versions to v, and recomputes v.needs from them.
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

// judgeIndex returns whether and why the index must be updated before the change.
func (r *resource) judgeIndex(db *database, v *view, at moment) staleness {
	use := indexUse{latest: r.ensure == "latest", installs: installs(v.needs), isDue: len(v.needs) > 0}
	changed := at.sourcesChange || db.hasNewSources()
	return r.update.judge(use, time.Since(v.index.time), changed, db.getUpdates().done)
}

// mayUpdate reports whether updating the index may supply a missing package or version.
func (r *resource) mayUpdate(db *database, v *view) bool {
	return !r.update.never && (v.index.stale != current || !db.getUpdates().done)
}

// chooseVersions picks the version of each package to install, and adds it to the reason. If the index lacks a package but
// may be updated, it sets v.unknown and stops.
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
	// Without an index, an installed package cannot be confirmed as the latest.
	if r.ensure == "latest" && len(v.offers) == 0 && v.index.time.IsZero() && v.index.stale == current {
		return fmt.Errorf("%s has no candidate for %s (%s)", db.manager.Name, r.targets[0].name, v.index.describe())
	}
	return nil
}

// installs reports whether any of needs installs a package.
func installs(needs []need) bool {
	return slices.ContainsFunc(needs, func(n need) bool { return n.install })
}

// listChoices returns all packages for which the run will need to choose a version, so that one query covers them.
// apt-cache takes half a second for one name or for a hundred.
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
