package tested

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Comparison has the tests before and after the changes of a run. Both are of Memory.Join.
type Comparison struct {
	Former      Memory
	List        *model.Access
	Before, Now model.AccessRows // Before is nil when the run has changed nothing
	IsPartial   bool             // the run has a selection, which need not create a new admin
}

// ListRows returns the present rows of the present list.
func (c *Comparison) ListRows() model.AccessRows { return c.Now.Filter(c.isListed) }

func (c *Comparison) isListed(r model.AccessRow) bool {
	return slices.Contains(c.List.Admins, r.Admin) && slices.Contains(c.List.ListAddresses(), r.From)
}

// IsRoot reports whether the admin of a row gets in.
func IsRoot(r model.AccessRow) bool { return r.Result == model.AccessRoot }

// ListFailures returns the refusals that fail the run: those of each listed admin who gets in from no address,
// and who got in before or is new.
func (c *Comparison) ListFailures() model.AccessRows {
	rows := c.ListRows()
	return rows.Filter(func(r model.AccessRow) bool {
		isExpected := c.Before.OfAdmin(r.Admin).Has(model.AccessRoot) || c.Former.IsNew(r.Admin) && !c.IsPartial
		return r.Result == model.AccessNo && isExpected && rows.ShutsOut(r.Admin)
	})
}

// MayGetIn reports whether a row counts as open. Where no row said root before, as with certificates, unknown has to do.
func (c *Comparison) MayGetIn(r model.AccessRow) bool {
	return IsRoot(r) || r.Result == model.AccessUnknown && !c.Before.Has(model.AccessRoot)
}

// ListRelied returns the present rows of the ways in on which the machine has relied: those of the present list
// that were open before. Only without such a row do those of the former list count, as when a new admin takes over.
func (c *Comparison) ListRelied() model.AccessRows {
	relied := c.Before.Filter(c.MayGetIn)
	if listed := relied.Filter(c.isListed); len(listed) > 0 {
		relied = listed
	}
	return c.Now.Filter(func(now model.AccessRow) bool {
		return slices.ContainsFunc(relied, func(r model.AccessRow) bool { return r.Admin == now.Admin && r.From == now.From })
	})
}

// GetsIn reports whether an admin gets in who is listed, or on whom the machine has relied.
func (c *Comparison) GetsIn() bool {
	return c.ListRows().Has(model.AccessRoot) || c.ListRelied().Has(model.AccessRoot)
}

// IsOpen is GetsIn, as far as the test could tell that before the run.
func (c *Comparison) IsOpen() bool {
	return slices.ContainsFunc(slices.Concat(c.ListRows(), c.ListRelied()), c.MayGetIn)
}

// IsLockOut reports whether no way in is open, and one has turned to no.
func (c *Comparison) IsLockOut() bool { return !c.IsOpen() && c.ListRelied().Has(model.AccessNo) }

// Remember returns the memory for the next run. An edited list that lets nobody in is not accepted, so the
// next run still knows who got in, and tests again.
func (c *Comparison) Remember() Memory {
	rows := c.ListRows()
	shutsAllOut := rows.Has(model.AccessNo) && !rows.Has(model.AccessRoot)
	if shutsAllOut || c.IsPartial {
		return Memory{List: c.Former.List, GetsIn: c.Now.Has(model.AccessRoot)}
	}
	return Memory{List: c.List, GetsIn: rows.Has(model.AccessRoot)}
}

// ListAdmins returns the admins of some rows, each once.
func ListAdmins(rows model.AccessRows) (names []string) {
	for _, r := range rows {
		names = join(names, []string{r.Admin})
	}
	return names
}

// Describe returns one phrase for the rows of each reason: "ana, ben from 192.0.2.1: REASON".
func Describe(rows model.AccessRows) (phrases []string) {
	for len(rows) > 0 {
		first, all := rows[0], rows
		addresses := listAddresses(all, first)
		isAlike := func(r model.AccessRow) bool { return r.Reason == first.Reason && listAddresses(all, r) == addresses }
		phrases = append(phrases, strings.Join(ListAdmins(all.Filter(isAlike)), ", ")+" from "+addresses+": "+first.Reason)
		rows = all.Filter(func(r model.AccessRow) bool { return !isAlike(r) })
	}
	return phrases
}

// listAddresses returns the addresses for which the admin of a row has its reason.
func listAddresses(rows model.AccessRows, like model.AccessRow) string {
	var addresses []string
	for _, r := range rows {
		if r.Admin == like.Admin && r.Reason == like.Reason {
			addresses = append(addresses, r.From)
		}
	}
	return strings.Join(addresses, ", ")
}
