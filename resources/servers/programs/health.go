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
	"github.com/settle-cm/settle/providers/proc"
)

// The directives that the `health` verb may print. If it prints none, the object is healthy.
const (
	saysDown   = "@down"
	saysFailed = "@failed" // down, and will not recover by itself
	saysYoung  = "@young"
)

const (
	// watchTime is how long after a change settle waits before it runs `health`.
	watchTime = 5 * time.Second
	// recoveryTime is how long a script may report `@down` after the object's last restart. watchHealth waits that long
	// itself, so that the delay does not use up the retry period of post-apply verification.
	recoveryTime  = 10 * time.Second
	healthTimeout = 20 * time.Second
)

// watch tracks the health of one object during a run. An apply calls `health` only with `undo: auto`.
type watch struct {
	wasSteady, wasDown bool      // health before the run changed the object
	hasActed           bool      // the run called the script to change the object
	excusesRestarts    bool      // sets SETTLE_WATCHED: `get` need not report restarts
	changed            time.Time // when the last successful change ended
}

type watchList struct {
	mu       sync.Mutex
	byObject map[model.Object]watch
}

// watchesByRun maps a run id to its *watchList. It is global, because each pass of a run, and its undo, builds a new
// Runner. Each manifest of an apply has its own run id.
var watchesByRun sync.Map

func findWatches(run string) *watchList {
	list, _ := watchesByRun.LoadOrStore(run, &watchList{byObject: map[model.Object]watch{}})
	return list.(*watchList)
}

func (l *watchList) find(o model.Object) watch {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byObject[o]
}

// noteSign records an object's initial health, unless the run has already changed the object.
func (l *watchList) noteSign(o model.Object, sign model.Sign, hasSign bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.byObject[o].hasActed {
		isDown := sign.Err != nil
		l.byObject[o] = watch{wasDown: isDown, wasSteady: hasSign && !isDown && !sign.IsYoung}
	}
}

// beginChange is called before a script changes an object. If an existing object was already down, restarts are not
// excused, so that the resource fails if the change does not help.
func (l *watchList) beginChange(o model.Object, action model.Action) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w, isWatched := l.byObject[o]; isWatched {
		w.hasActed = true
		w.excusesRestarts = action == model.ActionCreate || !w.wasDown
		l.byObject[o] = w
	}
}

// endChange is called after a successful change.
func (l *watchList) endChange(o model.Object) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.byObject[o]
	w.hasActed = true
	w.changed = time.Now()
	l.byObject[o] = w
}

// readSigns implements model.Type.ReadSigns: it runs `health` for each declared resource.
func (k *kind) readSigns(ctx context.Context) (signs []model.Sign) {
	for _, id := range slices.Sorted(maps.Keys(k.judged)) {
		r := k.judged[id]
		sign, hasSign := r.watchHealth(ctx)
		r.watches.noteSign(r.object, sign, hasSign)
		if hasSign {
			signs = append(signs, sign)
		}
	}
	return signs
}

// watchHealth polls `health` until it passes or times out. An unchanged object is queried once, immediately. Deadlines
// count from the change, so the waits of several objects overlap, and a second call does not wait.
func (r *resource) watchHealth(ctx context.Context) (_ model.Sign, hasSign bool) {
	w := r.watches.find(r.object)
	next, end := w.changed.Add(watchTime), w.changed.Add(recoveryTime)
	if !w.wasSteady { // verification retries only objects that were healthy before
		end = end.Add(model.DefaultPatience)
	}
	for {
		if model.Sleep(ctx, time.Until(next)) != nil {
			return model.Sign{}, false
		}
		sign, hasSign := r.askHealth(ctx)
		if sign.Err == nil || sign.IsFinal || time.Now().After(end) {
			return sign, hasSign
		}
		next = time.Now().Add(time.Second)
	}
}

// askHealth runs the `health` verb. If the script itself fails, the object's health is unknown, and hasSign is false.
func (r *resource) askHealth(ctx context.Context) (_ model.Sign, hasSign bool) {
	sign, err := r.callHealth(ctx)
	return sign, err == nil
}

// callHealth runs the `health` verb, and returns an error if the script itself fails.
func (r *resource) callHealth(ctx context.Context) (model.Sign, error) {
	cmd, err := r.command(verbHealth, nil)
	if err != nil {
		return model.Sign{}, err
	}
	cmd.Reply, cmd.Timeout = getBytes, healthTimeout
	exit, err := proc.Run(ctx, cmd)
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
