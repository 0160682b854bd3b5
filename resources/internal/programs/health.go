package programs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// The names that the verb health may print. Without any, the object works.
const (
	saysDown   = "@down"
	saysFailed = "@failed" // it is down, and does not come back by itself
	saysYoung  = "@young"
)

const (
	// watchTime is how long a changed object has to work before its sign passes.
	watchTime = 5 * time.Second
	// recoveryTime is how long a program may call an object down after its last restart. The watch
	// grants that time, so the patience of the judge is left whole for the restarts themselves.
	recoveryTime  = 10 * time.Second
	healthTimeout = 20 * time.Second
)

// watch is what a run knows about an object whose sign it reads. Only a run with undo: auto reads signs.
type watch struct {
	wasSteady, wasDown bool      // before the run has changed it
	hasActed           bool      // the run has called its program to change it
	excusesRestarts    bool      // get may leave a restart to the verb health
	changed            time.Time // the end of the last change that has succeeded
}

// watchList has the watches by object.
type watchList struct {
	mu       sync.Mutex
	byObject map[model.Object]watch
}

// watches belongs to the process, because each pass of a run, and its undo, has types of its own.
var watches = watchList{byObject: map[model.Object]watch{}}

func (l *watchList) find(o model.Object) watch {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byObject[o]
}

// noteSign begins the watch of an object, unless the run has changed it already.
func (l *watchList) noteSign(o model.Object, sign model.Sign, hasSign bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.byObject[o].hasActed {
		isDown := sign.Err != nil
		l.byObject[o] = watch{wasDown: isDown, wasSteady: hasSign && !isDown && !sign.IsYoung}
	}
}

// beginChange is called before a program changes an object. The repair of an object that was down
// gets no excuse: it has to fail when it has not helped.
func (l *watchList) beginChange(o model.Object, action model.Action) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w, isWatched := l.byObject[o]; isWatched {
		w.hasActed = true
		w.excusesRestarts = action == model.ActionCreate || !w.wasDown
		l.byObject[o] = w
	}
}

// endChange is called after a change that has succeeded.
func (l *watchList) endChange(o model.Object) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.byObject[o]
	w.hasActed = true
	w.changed = time.Now()
	l.byObject[o] = w
}

// readSigns is model.Type.ReadSigns.
func (k *kind) readSigns(ctx context.Context) (signs []model.Sign) {
	for _, id := range slices.Sorted(maps.Keys(k.judged)) {
		r := k.judged[id]
		sign, hasSign := r.watchHealth(ctx)
		watches.noteSign(r.object, sign, hasSign)
		if hasSign {
			signs = append(signs, sign)
		}
	}
	return signs
}

// watchHealth asks at once about an object that the run has not changed. All times count from the
// change, so several objects share one wait, and a second call has none.
func (r *resource) watchHealth(ctx context.Context) (_ model.Sign, hasSign bool) {
	w := watches.find(r.object)
	next, end := w.changed.Add(watchTime), w.changed.Add(recoveryTime)
	if !w.wasSteady { // the judge has patience only with what has become worse
		end = end.Add(model.DefaultPatience)
	}
	for {
		select {
		case <-ctx.Done():
			return model.Sign{}, false
		case <-time.After(time.Until(next)):
		}
		sign, hasSign := r.askHealth(ctx)
		if sign.Err == nil || sign.IsFinal || time.Now().After(end) {
			return sign, hasSign
		}
		next = time.Now().Add(time.Second)
	}
}

// askHealth calls the verb health. A program that fails gives no sign: that says nothing about its object.
func (r *resource) askHealth(ctx context.Context) (_ model.Sign, hasSign bool) {
	sign, err := r.callHealth(ctx)
	return sign, err == nil
}

// callHealth returns an error when the program fails.
func (r *resource) callHealth(ctx context.Context) (model.Sign, error) {
	cmd, err := r.command(verbHealth, nil)
	if err != nil {
		return model.Sign{}, err
	}
	cmd.Reply, cmd.Timeout = getBytes, healthTimeout
	exit, err := r.env.Run(ctx, cmd)
	if err := r.explainExit(verbHealth, exit, err); err != nil {
		return model.Sign{}, err
	}
	have, err := parseHealth(exit.Reply)
	if err != nil {
		return model.Sign{ID: r.id, Err: r.fault(verbHealth, err), IsFinal: true}, nil
	}
	sign := model.Sign{ID: r.id, IsYoung: len(have[saysYoung]) > 0, IsFinal: len(have[saysFailed]) > 0}
	if reasons := slices.Concat(have[saysFailed], have[saysDown]); len(reasons) > 0 {
		sign.Err = errors.New(r.join(reasons))
	}
	return sign, nil
}

func parseHealth(output []byte) (state, error) {
	have, err := parseLines(string(output))
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(have)) {
		if !slices.Contains([]string{saysDown, saysFailed, saysYoung}, name) {
			return nil, fmt.Errorf("it printed the unknown name %q: print %s, %s, %s or nothing",
				value.Short(name), saysDown, saysFailed, saysYoung)
		}
	}
	return have, nil
}
