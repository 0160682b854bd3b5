package programs

import (
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// maxAhead is well below the size that Linux allows for one variable.
const maxAhead = 100 << 10

// ahead holds the @leaves of the resources of one type that a plan has found due, in their order.
type ahead struct {
	mutex sync.Mutex
	due   []leaving
}

type leaving struct {
	object model.Object
	lines  []string
}

// leave keeps the @leaves of a planned change. A resource may be checked more than once.
func (r *resource) leave(c *change, ask model.Ask, have state) {
	r.ahead.mutex.Lock()
	defer r.ahead.mutex.Unlock()
	r.ahead.due = slices.DeleteFunc(r.ahead.due, func(l leaving) bool { return l.object == r.object })
	isItsTurn := ask.Preview && !ask.IsAside // pruning also asks ahead of the turn
	if isItsTurn && c.Action != model.NoAction && c.Keep == "" && len(have[saysLeaves]) > 0 {
		r.ahead.due = append(r.ahead.due, leaving{r.object, have[saysLeaves]})
	}
}

// tellAhead returns the variable with the @leaves of the other resources. An apply sees the machine itself.
func (r *resource) tellAhead(ask model.Ask) []string {
	r.ahead.mutex.Lock()
	defer r.ahead.mutex.Unlock()
	var lines []string
	for _, l := range r.ahead.due {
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
