package tested

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Comparison holds the access test results from before and after a run's changes. Both tests cover the previous and the
// current admins (see Memory.Join).
type Comparison struct {
	Former      Memory
	List        *model.Access
	Before, Now model.AccessRows // Before is nil if the run changed nothing
	IsPartial   bool             // the run has --only or tags, so it may not create a new admin
}

// ListRows returns the latest results for the admins and addresses that the manifest lists now.
func (c *Comparison) ListRows() model.AccessRows { return c.Now.Filter(c.isListed) }

func (c *Comparison) isListed(r model.AccessRow) bool {
	return slices.Contains(c.List.Admins, r.Admin) && slices.Contains(c.List.ListAddresses(), r.From)
}

// IsRoot reports whether the admin in r can log in and become root.
func IsRoot(r model.AccessRow) bool { return r.Result == model.AccessRoot }

// ListFailures returns the results that fail the run: a listed admin cannot log in from any address, and either could
// before or is newly listed.
func (c *Comparison) ListFailures() model.AccessRows {
	rows := c.ListRows()
	return rows.Filter(func(r model.AccessRow) bool {
		isExpected := c.Before.OfAdmin(r.Admin).Has(model.AccessRoot) || c.Former.IsNew(r.Admin) && !c.IsPartial
		return r.Result == model.AccessNo && isExpected && rows.ShutsOut(r.Admin)
	})
}

// MayGetIn reports whether r counts as a working login. An unknown result counts only if no login passed before the run, as
// with ssh certificates.
func (c *Comparison) MayGetIn(r model.AccessRow) bool {
	return IsRoot(r) || r.Result == model.AccessUnknown && !c.Before.Has(model.AccessRoot)
}

// ListPreviouslyWorking returns the latest results for the listed logins that worked before the run. If there are none, as when a new
// admin takes over, it uses the previously listed logins.
func (c *Comparison) ListPreviouslyWorking() model.AccessRows {
	relied := c.Before.Filter(c.MayGetIn)
	if listed := relied.Filter(c.isListed); len(listed) > 0 {
		relied = listed
	}
	return c.Now.Filter(func(now model.AccessRow) bool {
		return slices.ContainsFunc(relied, func(r model.AccessRow) bool { return r.Admin == now.Admin && r.From == now.From })
	})
}

// GetsIn reports whether a listed admin, or one from ListPreviouslyWorking, can log in and become root.
func (c *Comparison) GetsIn() bool {
	return c.ListRows().Has(model.AccessRoot) || c.ListPreviouslyWorking().Has(model.AccessRoot)
}

// IsOpen is like GetsIn, but accepts an unknown result if no login passed before the run.
func (c *Comparison) IsOpen() bool {
	return slices.ContainsFunc(slices.Concat(c.ListRows(), c.ListPreviouslyWorking()), c.MayGetIn)
}

// IsLockOut reports whether no login works, and one that worked before is now refused.
func (c *Comparison) IsLockOut() bool {
	return !c.IsOpen() && c.ListPreviouslyWorking().Has(model.AccessNo)
}

// Remember returns the state to store for the next run. If the edited `access` section admits nobody, the previous section
// is kept, so that the next run tests both again.
func (c *Comparison) Remember() Memory {
	rows := c.ListRows()
	shutsAllOut := rows.Has(model.AccessNo) && !rows.Has(model.AccessRoot)
	if shutsAllOut || c.IsPartial {
		return Memory{List: c.Former.List, GetsIn: c.Now.Has(model.AccessRoot)}
	}
	return Memory{List: c.List, GetsIn: rows.Has(model.AccessRoot)}
}

// ListAdmins returns the distinct admin names in rows.
func ListAdmins(rows model.AccessRows) (names []string) {
	for _, r := range rows {
		names = join(names, []string{r.Admin})
	}
	return names
}

// Describe formats rows grouped by reason, as in "ana, ben from 192.0.2.1: REASON".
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

// listAddresses joins the addresses of the rows with the same admin and reason as like.
func listAddresses(rows model.AccessRows, like model.AccessRow) string {
	var addresses []string
	for _, r := range rows {
		if r.Admin == like.Admin && r.Reason == like.Reason {
			addresses = append(addresses, r.From)
		}
	}
	return strings.Join(addresses, ", ")
}
