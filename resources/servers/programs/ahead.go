package programs

import (
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// maxAhead limits SETTLE_AHEAD to well below Linux's maximum size of an environment variable.
const maxAhead = 100 << 10

// ahead collects, in order, the `@leaves` lines of one type's planned changes. Later resources get them in SETTLE_AHEAD.
type ahead struct {
	mutex sync.Mutex
	due   []leaving
}

type leaving struct {
	object model.Object
	lines  []string
}

// findAhead returns the planned changes that the type's `get` receives. A built-in firewall shares them with the type of its
// rules, because the planned rules decide whether enabling it closes ssh.
func (k *kind) findAhead() *ahead {
	firewall := strings.TrimSuffix(k.Name, "_rule")
	if k.Dir != "" || firewall != "ufw" && firewall != "firewalld" {
		return &k.ahead
	}
	shared, _ := k.aheads.LoadOrStore(firewall, &ahead{})
	return shared.(*ahead)
}

// leave stores the `@leaves` lines of a planned change, replacing any from an earlier Check of the same resource.
func (r *resource) leave(c *change, ask model.Ask, have state) {
	a := r.findAhead()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.due = slices.DeleteFunc(a.due, func(l leaving) bool { return l.object == r.object })
	isInOrder := ask.Preview && !ask.Purpose.IsOutOfOrder() // pruning also calls Check early, out of order
	if isInOrder && c.Action != model.NoAction && c.Keep == "" && len(have[saysLeaves]) > 0 {
		a.due = append(a.due, leaving{r.object, have[saysLeaves]})
	}
}

// tellAhead returns SETTLE_AHEAD, with the `@leaves` lines of the other resources. Only plans need it: in an apply, those
// changes are already made.
func (r *resource) tellAhead(ask model.Ask) []string {
	a := r.findAhead()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	var lines []string
	for _, l := range a.due {
		if ask.Preview && l.object != r.object {
			lines = append(lines, l.lines...)
		}
	}
	text := strings.Join(lines, "\n")
	if text == "" || len(text) > maxAhead {
		return nil
	}
	return []string{"SETTLE_AHEAD=" + text}
}
