package pkg

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// diffLimit bounds the lines of a diff.
const diffLimit = 200

var errNotRoot = model.NotPermitted(errors.New("changing packages needs root"))

// Check reads the package database, and where something is due the transaction
// that the package manager would make of it.
func (r *resource) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if ask.SkipGuards {
		return model.Decision{Unread: []string{"package"}}, nil
	}
	db, err := r.database()
	if err != nil {
		return model.Decision{}, err
	}
	m := db.manager
	v, err := r.look(ctx, db, ask.Acted)
	d := model.Decision{Read: []string{"package"}}
	if err != nil {
		return d, err
	}
	if len(v.needs) == 0 && !v.stale {
		d.Reason = r.stableReason(m, v.table)
		if _, d.Act = r.machine.doneBy.Load(r); d.Act { // Run reports the change, so that subscribers are refreshed
			d.Shared = &model.SharedWork{}
		}
		return d, nil
	}
	// A stale index alone may turn out to know nothing newer, so the plan cannot promise a change.
	d.Act, d.Reason, d.MayChange = true, reasons(v.needs), v.stale && len(v.needs) == 0
	d.Action = r.action(v.needs)
	if v.unknown != nil || v.stale {
		d.Reason = joinReasons(d.Reason, v.indexReason(m))
	}
	if !r.machine.Root {
		d.Obstacles = append(d.Obstacles, errNotRoot)
	}
	t, err := r.prepare(ctx, db, v)
	if err != nil {
		return d, err
	}
	d.Shared = &model.SharedWork{Steps: listSteps(t.changes), For: r.listServed(m, v, t)}
	d.Diff = diff(d.Shared.Steps)
	return d, nil
}

// action returns the kind of change: packages that are only installed are created.
func (r *resource) action(needs []need) model.Action {
	changes := func(n need) bool { return n.installed != "" || !n.install }
	switch {
	case r.removes():
		return model.ActionRemove
	case len(needs) == 0 || slices.ContainsFunc(needs, changes):
		return model.ActionChange
	}
	return model.ActionCreate
}

// view is the state of the declared packages at one moment.
type view struct {
	table   packages.Table
	offers  map[string]packages.Offer
	needs   []need
	unknown error     // about a name or version that the index does not know
	stale   bool      // the index is older than declared, and a newer one may change the answer
	index   time.Time // when the index was read
}

// look reads the database and, as far as they matter, the offers of the index.
func (r *resource) look(ctx context.Context, db *database, acted int) (view, error) {
	table, err := db.read(ctx, acted)
	if err != nil {
		return view{}, err
	}
	m := db.manager
	v := view{table: table}
	if r.ensure == "latest" {
		if v.offers, err = db.offer(ctx, r.targetNames(), r.machine.listChoices(m, table)); err != nil {
			return v, err
		}
	}
	if v.needs, err = r.needs(m, table, v.offers); err != nil || r.ensure != "latest" && len(v.needs) == 0 {
		return v, err
	}
	// From here on something is due, or may be. Only then do the index and its age matter, and
	// only then is a second program started.
	v.index = m.IndexTime()
	fresh := db.isRefreshed() || r.maxAge == 0 || r.machine.Now().Sub(v.index) < r.maxAge
	v.stale = !fresh && (r.ensure == "latest" || len(v.needs) > 0)
	if v.offers == nil && installs(v.needs) {
		if v.offers, err = db.offer(ctx, r.targetNames(), r.machine.listChoices(m, table)); err != nil {
			return v, err
		}
	}
	err = r.chooseVersions(db, &v)
	return v, err
}

// chooseVersions finds the version of each package to install, and adds it to the reason. It
// stops at a name that the index does not know: v.unknown.
func (r *resource) chooseVersions(db *database, v *view) error {
	for i, n := range v.needs {
		if !n.install {
			continue
		}
		version, err := choose(db.manager, n, v.offers[n.name])
		switch {
		case err == nil:
			v.needs[i].reason = n.explain(version)
		case errors.As(err, new(*virtualError)):
			return err
		case r.update == "never" || db.isRefreshed(): // a newer index cannot help
			return fmt.Errorf("%w (%s)", err, v.describeIndex())
		default:
			v.unknown = err
			return nil
		}
	}
	return nil
}

// targetNames returns the declared names, without versions.
func (r *resource) targetNames() []string {
	names := make([]string, len(r.targets))
	for i, t := range r.targets {
		names[i] = t.name
	}
	return names
}

// installs reports whether a need installs something, so that the index matters.
func installs(needs []need) bool {
	return slices.ContainsFunc(needs, func(n need) bool { return n.install })
}

// indexReason returns the reason why the index is going to be read again. A plan shows it in
// place of the transaction, which is not known before.
func (v *view) indexReason(m Manager) string {
	switch {
	case v.index.IsZero():
		return m.Name + " has no index yet: apply updates it first"
	case v.unknown != nil:
		return fmt.Sprintf("%v (apply first updates the %s)", v.unknown, v.describeIndex())
	}
	return fmt.Sprintf("%s's %s is old: apply updates it first", m.Name, v.describeIndex())
}

// describeIndex names the package index by its date.
func (v *view) describeIndex() string {
	if v.index.IsZero() {
		return "there is no index yet"
	}
	return "index of " + v.index.Format(time.DateOnly)
}

// joinReasons joins the parts that are not empty.
func joinReasons(parts ...string) string {
	var all []string
	for _, part := range parts {
		if part != "" {
			all = append(all, part)
		}
	}
	return strings.Join(all, "; ")
}

// stableReason names the first package and its version.
func (r *resource) stableReason(m Manager, table packages.Table) string {
	if len(r.targets) == 0 {
		return ""
	}
	first := r.targets[0].name
	text := first + " is not installed"
	for _, p := range find(m, table, first) {
		if p.State == packages.Installed {
			text = first + " " + p.Version
		}
	}
	if n := len(r.targets) - 1; n > 0 {
		text = fmt.Sprintf("%s, and %d more", text, n)
	}
	return text
}

// transaction is a request with the changes that it leads to.
type transaction struct {
	request packages.Request
	changes []packages.Change
}

// prepare turns needs into a request and simulates it. It returns no request
// while the index does not know a package, and an error when the request would
// change more than the resource allows.
func (r *resource) prepare(ctx context.Context, db *database, v view) (transaction, error) {
	t := transaction{request: packages.Request{
		Removals: r.removals, Recommends: r.recommends, NewConfigFiles: r.newConfig,
		Purge: r.ensure == "purged", LockTimeout: r.lockTimeout,
	}}
	if v.unknown != nil {
		return t, nil
	}
	for _, n := range v.needs {
		if n.remove {
			t.request.Remove = append(t.request.Remove, n.name)
		}
		if n.install {
			if err := r.addInstall(db.manager, n, v, &t.request); err != nil {
				return t, err
			}
		}
	}
	// Run repairs before anything else, also packages that the resource does not name.
	repairs := r.repairs(db.manager, v.table)
	changes, err := r.predict(ctx, db, t.request, len(repairs) > 0)
	if err != nil {
		return t, r.advise(db.manager, v.table, err)
	}
	t = r.machine.pinDependencies(ctx, db, transaction{t.request, changes})
	changes = t.changes
	t.request.Removals = r.removals || slices.ContainsFunc(changes, r.machine.isDeclaredRemoval) // judge refuses any other removal
	repairs = slices.DeleteFunc(repairs, func(repaired packages.Change) bool {                   // the transaction says more
		return slices.ContainsFunc(changes, func(c packages.Change) bool { return c.Name == repaired.Name })
	})
	t.changes = append(append(repairs, changes...), holdChanges(v.needs)...)
	return t, r.judge(db.manager, changes, v.table)
}

// predict returns the changes that a request leads to. The package manager may
// refuse to simulate anything while other packages wait for repair: then only the
// named packages are known.
func (r *resource) predict(ctx context.Context, db *database, request packages.Request, repairs bool) ([]packages.Change, error) {
	if len(request.Install)+len(request.Remove) == 0 {
		return nil, nil
	}
	changes, err := db.simulate(ctx, request)
	if err == nil || !repairs && !db.manager.Interrupted() {
		return changes, err
	}
	for _, t := range request.Install {
		changes = append(changes, packages.Change{Name: t.Name, New: t.Version})
	}
	for _, name := range request.Remove {
		changes = append(changes, packages.Change{Name: name, Old: "half-way"})
	}
	return changes, nil
}

// advise adds a suggestion to the error of an impossible transaction.
func (r *resource) advise(m Manager, table packages.Table, err error) error {
	words := strings.Fields(err.Error())
	for _, word := range words {
		for _, p := range find(m, table, word) {
			if p.Held && !r.names(m, word) {
				return fmt.Errorf("%w: %s is held (%s): run %s %s", err, word, m.HoldWith, m.UnholdWith, word)
			}
		}
	}
	// Packages of one source often need each other in the same version.
	if len(words) > 3 && strings.HasSuffix(err.Error(), " is to be installed") && !(r.names(m, words[0]) && r.names(m, words[3])) {
		return fmt.Errorf("%w: name both in one list, package: [%s=VERSION, %s=VERSION]", err, words[0], words[3])
	}
	return err
}

// repairs returns the changes that repair is going to finish: of every half-changed package of
// the machine, except those that the resource removes anyway.
func (r *resource) repairs(m Manager, table packages.Table) []packages.Change {
	var changes []packages.Change
	for _, name := range slices.Sorted(maps.Keys(table)) {
		for _, p := range table[name] {
			if p.State == packages.Broken && !(r.removes() && r.names(m, name)) {
				changes = append(changes, packages.Change{Name: name, Old: "(" + p.Version + ", half-way)", New: p.Version})
			}
		}
	}
	return changes
}

// holdChanges returns the marks that are set or taken away, as lines of a diff.
func holdChanges(needs []need) []packages.Change {
	var changes []packages.Change
	for _, n := range needs {
		if n.hold != nil && *n.hold != n.held {
			mark := map[bool]string{true: "+ hold ", false: "- hold "}[*n.hold]
			changes = append(changes, packages.Change{Name: mark + n.name})
		}
	}
	return changes
}

// addInstall adds one package to a request, in its exact version.
func (r *resource) addInstall(m Manager, n need, v view, request *packages.Request) error {
	version, err := choose(m, n, v.offers[n.name])
	if err != nil {
		return err
	}
	if n.installed != "" && m.Compare(version, n.installed) < 0 {
		if !r.downgrade {
			return fmt.Errorf("%s %s is installed, %s is wanted: set downgrade: true", n.name, n.installed, version)
		}
		request.Downgrade = true
	}
	// apt-get's switches for held packages and downgrades count for the whole transaction, so they
	// are set only when a named package needs them. judge refuses the change of any other one.
	for _, p := range find(m, v.table, n.name) {
		request.Held = request.Held || p.Held
	}
	request.Install = append(request.Install, packages.Target{Name: n.name, Version: version})
	return nil
}

// listSteps returns a line for each change.
func listSteps(changes []packages.Change) []string {
	steps := make([]string, len(changes))
	for i, c := range changes {
		steps[i] = c.String()
		if c.Old == "" && c.New == "" { // of holdChanges
			steps[i] = c.Name
		}
	}
	return steps
}

// diff joins steps, a long list cut visibly.
func diff(steps []string) string {
	if len(steps) > diffLimit {
		return fmt.Sprintf("%s\n… and %d more", strings.Join(steps[:diffLimit], "\n"), len(steps)-diffLimit)
	}
	return strings.Join(steps, "\n")
}

// listChoices returns the names of all packages whose version the run is going to choose.
// apt-cache takes half a second for one name, and as long for a hundred.
func (m *machine) listChoices(manager Manager, table packages.Table) []string {
	var names []string
	m.declared.Range(func(name, value any) bool {
		d := value.(*declaration)
		isMissing := !d.accepts(manager, "") && best(manager, find(manager, table, name.(string)), "").State < packages.Broken
		if d.ensure == "latest" || isMissing {
			names = append(names, name.(string))
		}
		return true
	})
	return names
}
