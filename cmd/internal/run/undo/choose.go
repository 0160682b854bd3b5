package undo

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Order says what an undo takes back.
type Order struct {
	Only        []string `json:"only,omitempty"` // ids or names of resources and instances; nil for the run
	Force       bool     `json:"force,omitempty"`
	IsAutomatic bool     `json:"automatic,omitempty"`
	Worse       []string `json:"worse,omitempty"`
	Login       string   `json:"login,omitempty"` // the account that the run has locked out
	HasMoved    bool     `json:"moved,omitempty"` // the run has moved the login, and the old one may be closed for good
	// Lost are the admins who have lost their access, with an account that is still open. When no admin is left, one of them becomes Login.
	Lost []string `json:"lost,omitempty"`
	// Replaced are the admins who have lost their access in a run that has made a new one.
	Replaced []string `json:"replaced,omitempty"`
	// Selection is that of the run which an automatic undo takes back.
	Selection model.Selection `json:"selection,omitzero"`
	Sight     Sight           `json:"sight,omitempty"` // of that run
	// OnlyRefreshes repeats the refreshes that have failed in the last undo, and nothing else.
	OnlyRefreshes bool `json:"only_refreshes,omitempty"`
}

// IsLockOut reports whether the run has locked out its caller, or every admin.
func (o *Order) IsLockOut() bool { return o.Login != "" || slices.Contains(o.Worse, model.CheckAdmin) }

// IsOfPort reports whether the run has given sshd a port on which no one will reach it.
func (o *Order) IsOfPort() bool { return slices.Contains(o.Worse, model.CheckPort) }

// names reports whether the order is about a step. A removal belongs to the resources that have waited for it.
func (o *Order) names(s *step) bool {
	if o.OnlyRefreshes {
		return false
	}
	_, name, _ := strings.Cut(s.ID, "#")
	isNamed := func(id string) bool { return slices.Contains(o.Only, id) }
	return o.Only == nil || isNamed(s.ID) || isNamed(name) || slices.ContainsFunc(s.Instances, isNamed) ||
		o.IsAutomatic && slices.ContainsFunc(s.Followers, isNamed)
}

// Concerns reports whether the run has changed something that an order is about, beyond refreshing it.
func (r *Record) Concerns(o Order) bool {
	return r != nil && slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return o.names(s) && (s.Lasting != "" || s.Stays || slices.ContainsFunc(s.Items, func(n int) bool { return !r.items[n].isRefresh() }))
	})
}

// choice is what an undo brings back, and what it leaves.
type choice struct {
	*Record
	Order
	reversers map[string]model.Reverser

	owners  map[int][]*step // the steps that have changed each item
	pins    map[string]string
	chosen  []int // items, without refreshes
	foreign map[int]bool
	stayed  []model.Stayed

	followers map[string][]string // see listFollowers
	leavers   map[*item]string    // see findLeavers
}

func newChoice(ctx context.Context, r *Record, o Order, reversers map[string]model.Reverser) *choice {
	c := &choice{Record: r, Order: o, reversers: reversers, owners: map[int][]*step{}, foreign: map[int]bool{}}
	steps := r.listSteps()
	for _, s := range steps {
		for _, n := range s.Items {
			c.owners[n] = append(c.owners[n], s)
		}
	}
	c.pins, c.followers = r.findPins(steps), c.listFollowers()
	c.judgeAccess(ctx)
	for _, s := range steps {
		switch lasting := r.findLasting(s); {
		case !o.names(s):
		case lasting != "":
			c.leave(model.Stayed{ID: s.ID, Reason: lasting})
		case s.Stays && len(s.Items) == 0:
			c.leave(model.Stayed{ID: s.ID, Reason: "it has undo: false"})
		}
	}
	for n, it := range r.items {
		if it.isBack || it.isRefresh() || it.isUnchanged() || it.Former.Lasting != "" || !slices.ContainsFunc(c.owners[n], o.names) {
			continue
		}
		if stayed := c.findObstacle(ctx, n); stayed.Reason != "" {
			c.leave(stayed)
		} else {
			c.chosen = append(c.chosen, n)
		}
	}
	return c
}

func (c *choice) leave(s model.Stayed) {
	if last := len(c.stayed) - 1; last < 0 || c.stayed[last] != s {
		c.stayed = append(c.stayed, s)
	}
}

// findLasting returns what of a step cannot be undone, or "".
func (r *Record) findLasting(s *step) string {
	lasting := s.Lasting
	for _, n := range s.Items {
		lasting = cmp.Or(lasting, r.items[n].Former.Lasting)
	}
	return lasting
}

// findPins returns the id of a change that cannot be undone for each resource that is upstream or downstream of it.
func (r *Record) findPins(steps []*step) map[string]string {
	downstream := map[string][]string{}
	for id, upstream := range r.edges {
		for _, on := range upstream {
			downstream[on] = append(downstream[on], id)
		}
	}
	pins := map[string]string{}
	maps.Copy(pins, r.laterPins)
	for _, edges := range []map[string][]string{r.edges, downstream} {
		seen := map[string]bool{}
		for _, s := range steps {
			if s.Stays || r.findLasting(s) == "" {
				continue
			}
			for open := []string{s.ID}; len(open) > 0; open = open[1:] {
				if id := open[0]; !seen[id] {
					seen[id], pins[id], open = true, cmp.Or(pins[id], s.ID), append(open, edges[id]...)
				}
			}
		}
	}
	return pins
}

// findObstacle returns why an item stays. Without a reason it returns.
func (c *choice) findObstacle(ctx context.Context, n int) model.Stayed {
	it := c.items[n]
	for _, s := range c.owners[n] {
		if s.Stays {
			return model.Stayed{ID: s.ID, Reason: "it has undo: false"}
		}
	}
	stayed := model.Stayed{ID: it.ID, Object: it.Object, Reason: c.explainAutomatic(it)}
	if _, isKnown := c.reversers[it.Reverser]; !isKnown {
		stayed.Reason = "this settle does not know its description"
	}
	if stayed.Reason != "" {
		return stayed
	}
	pin := c.findPin(n)
	if pin == it.ID && c.laterPins[it.ID] == "" {
		return model.Stayed{ID: it.ID, Reason: "the rest of its change goes back only with undo --force", NeedsForce: true}
	}
	if pin == it.ID {
		return model.Stayed{ID: it.ID, Reason: "a later change of it cannot be undone", NeedsForce: true}
	}
	if pin != "" {
		return model.Stayed{ID: it.ID, Reason: "it belongs with " + pin + ", which cannot be undone", NeedsForce: true}
	}
	if c.hasChangedSince(ctx, n) && !c.Force {
		stayed.Reason, stayed.NeedsForce = "it has been changed since the run", true
	}
	return stayed
}

// explainAutomatic returns why an automatic undo leaves an item, or "".
func (c *choice) explainAutomatic(it *item) string {
	switch {
	case !c.IsAutomatic:
	case it.Former.IsAbsent && slices.Contains([]string{model.ObjectPackage, model.ObjectUser, model.ObjectGroup}, it.Kind):
		return "an automatic undo removes no new " + it.Kind
	case it.Account != "" && it.Account != c.Login:
		return "an automatic undo does not change the access of " + it.Account
	case c.HasMoved && it.IsGate && (it.Kind != model.ObjectCommand || len(c.pins) > 0): // a lasting command may have closed the old way
		return "the login has moved with this run"
	case c.leavers[it] != "":
		return "an automatic undo does not change the access of " + c.leavers[it]
	}
	return ""
}

// findPin returns the id of the change that pins an item, or "". Nothing keeps a locked out admin out.
func (c *choice) findPin(n int) (pin string) {
	it := c.items[n]
	if c.Force || (c.Login != "" || c.IsOfPort()) && it.IsGate && it.Kind != model.ObjectCommand {
		return ""
	}
	for _, s := range c.owners[n] {
		pin = cmp.Or(pin, c.pins[s.ID])
	}
	if it.Kind != model.ObjectUnit || it.Former.IsAbsent {
		return pin
	}
	for other, successor := range c.items { // the old daemon must not run beside one that stays
		if successor.Kind == model.ObjectUnit && successor.Former.IsAbsent && !successor.isRefresh() && !successor.isUnchanged() && len(c.owners[other]) > 0 {
			pin = cmp.Or(pin, c.pins[successor.ID])
		}
	}
	return pin
}

// hasChangedSince reports whether an object is neither as the run found it nor as it left it.
func (c *choice) hasChangedSince(ctx context.Context, n int) bool {
	it := c.items[n]
	if it.Former.Sum == "" {
		return false
	}
	sum, err := c.readSum(ctx, it, c.reversers)
	after := cmp.Or(it.after, it.own) // a killed run has sealed nothing
	c.foreign[n] = err != nil || sum != after && sum != it.Former.Sum
	// An earlier step may end the error, as by starting a server. A killed undo may have left the object half way.
	return c.foreign[n] && err == nil && after != "" && !slices.Contains(c.tried, n)
}
