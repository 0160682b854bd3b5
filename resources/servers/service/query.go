package service

import (
	"context"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// query shares the answers of the service manager between all services of a run. A
// process for each unit would take most of the time of a run that changes nothing.
type query struct {
	mu       sync.Mutex
	declared []asked
	answer   map[string]units.Unit // by unit; what is known since the last change
	ahead    int                   // how many units the next question is about
	moment   model.Moment          // the latest
	changed  time.Time             // when anything but a service may have changed files
	loaded   time.Time             // when the manager began to load all files the last time
	began    time.Time             // of the run
	// stale has the units whose files are newer than what the manager had loaded, or than the
	// run. The manager forgets that when it loads them.
	stale map[string]bool
}

// fileTick is how far the times of files may lag behind the clock.
const fileTick = 10 * time.Millisecond

// asked is a unit to ask about.
type asked struct {
	unit  string
	files bool // the files on the disk decide too: whether it starts at boot, or is masked
	isOff bool // it has to be stopped or disabled, so its sockets count
}

func (d *declaration) asked() asked {
	return asked{d.unit, d.enable != nil || d.masked != nil || d.isLeftover, d.isOff()}
}

// add declares a unit, so that the shared query asks about it.
func (q *query) add(d *declaration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.declared = append(q.declared, d.asked())
}

// look returns the state of a declared unit. At a later moment of the run, all
// answers are out of date, and so are the files that the manager has loaded.
func (q *query) look(ctx context.Context, m Manager, d *declaration, now model.Moment) (units.Unit, error) {
	q.mu.Lock() // while it waits for the answer, the others wait for the same one
	defer q.mu.Unlock()
	if q.answer == nil || now.IsAfter(q.moment) {
		q.answer, q.ahead, q.moment, q.changed = map[string]units.Unit{}, len(q.declared), now, time.Now()
	}
	return q.ask(ctx, m, d)
}

// forget drops the answers, because a service has changed something. When services act one
// after another, an answer about the others is not used: the next question is about one
// unit, and the questions after it are about more and more.
func (q *query) forget() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.answer, q.ahead = map[string]units.Unit{}, 1
}

// ask returns the answer about a unit. Without one, it asks about this unit and others
// that follow it.
func (q *query) ask(ctx context.Context, m Manager, d *declaration) (units.Unit, error) {
	for {
		if u, ok := q.answer[d.unit]; ok {
			u.Stale = q.stale[d.unit]
			return u, nil
		}
		batch := []asked{d.asked()}
		if m.ShowsMany {
			batch = append(batch, q.unanswered(d.unit, q.ahead-1)...)
		}
		err := q.learn(ctx, m, batch)
		switch {
		case err == nil:
			q.ahead *= 4
		case len(batch) == 1:
			return units.Unit{}, err
		default:
			q.ahead = 1 // one bad unit spoils the answer for all
		}
	}
}

// unanswered returns up to limit units after the named one about which nothing is known.
func (q *query) unanswered(after string, limit int) []asked {
	var list []asked
	found := after == ""
	for _, a := range q.declared {
		if _, ok := q.answer[a.unit]; found && !ok && len(list) < limit {
			list = append(list, a)
		}
		found = found || a.unit == after
	}
	return list
}

// learn asks about units, and keeps the answers.
func (q *query) learn(ctx context.Context, m Manager, batch []asked) error {
	list, err := m.ask(ctx, batch)
	if q.stale == nil {
		q.stale = map[string]bool{}
	}
	for i, u := range list {
		name := batch[i].unit
		q.answer[name] = u
		if u.Stale {
			q.changed = time.Now()
		}
		q.stale[name] = q.stale[name] || u.Stale || u.Modified.After(q.began)
	}
	return err
}

// load has the manager load all files (reload), unless it has done so since a moment. The
// zero time stands for the last moment at which anything but a service may have changed one.
func (q *query) load(since time.Time, reload func() error) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if since.IsZero() {
		since = q.changed
	}
	if q.loaded.After(since) {
		return nil
	}
	began := time.Now()
	if err := reload(); err != nil {
		return err
	}
	q.answer, q.ahead, q.loaded = map[string]units.Unit{}, 1, began
	return nil
}

// forgetStale drops the record that a unit is stale, because it is in its declared state.
func (q *query) forgetStale(unit string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.stale, unit)
}

// ask returns the state of units: one process tells how they run, and another one whether
// they start at boot, where that is declared.
func (m Manager) ask(ctx context.Context, declared []asked) ([]units.Unit, error) {
	names, show := make([]string, len(declared)), m.Show
	for i, a := range declared {
		names[i] = m.nameFor(a.unit)
		if a.isOff && m.ShowWithSockets != nil {
			show = m.ShowWithSockets
		}
	}
	list, err := show(ctx, showTimeout, names...)
	if err != nil {
		return nil, err
	}
	var files []*units.Unit
	for i := range list {
		if declared[i].files {
			files = append(files, &list[i])
		}
	}
	if len(files) > 0 && m.ReadFileStates != nil {
		err = m.ReadFileStates(ctx, showTimeout, files)
	}
	if err != nil {
		return nil, err
	}
	return list, nil
}
