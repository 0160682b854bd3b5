// Package fold decides which resources a human-readable report folds into one summary row per role instance. Package render
// calls it; start with [Find].
//
// An "addition" is a file or package that a new role instance creates, and is folded. A "follower" is folded only along
// with an addition: a service's first start, a refresh caused by additions, or the new object of the role's own script.
// All other resources keep their rows, including drift corrections and whatever is added to an existing instance. The run
// marks both with Brief.IsKnown.
//
// [IsInSync] selects the "may run" rows that a plan counts in one row, whether or not they belong to a role.
package fold

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Role lists the folded resources of one role instance, as indexes into the report's resources.
type Role struct {
	model.RoleInstance
	Packages, Files, Services []int
	Refreshed                 []int // already running services that additions refresh
	Itself                    []int // the resource of the role's own script, if newly created

	parts []int // the instance's resources, folded or not, except unchanged ones
}

// Members returns the indexes of all resources folded into r, in report order.
func (r *Role) Members() []int {
	return slices.Sorted(slices.Values(slices.Concat(r.Packages, r.Files, r.Services, r.Refreshed, r.Itself)))
}

// Find returns, for each resource, the role it is folded into, or nil. It skips resource n if written[n] is true, meaning
// that its row is already printed. written may be shorter than resources.
func Find(resources []model.ResourceReport, written []bool) []*Role {
	f := finder{counted: make([]*Role, len(resources)), roles: map[string]*Role{}, adders: map[string]*Role{}}
	isOpen := func(n int) bool { return n >= len(written) || !written[n] }
	for n := range resources {
		if isOpen(n) && IsAddition(&resources[n]) {
			f.addNew(n, &resources[n])
		}
	}
	for n := range resources {
		if isOpen(n) && isFollower(&resources[n]) {
			f.addFollower(n, &resources[n])
		}
		if role := f.roles[resources[n].Brief.Role.ID]; role != nil {
			role.parts = append(role.parts, n)
		}
	}
	return f.counted
}

type finder struct {
	counted []*Role          // the result of Find
	roles   map[string]*Role // instances with an addition, by instance id
	adders  map[string]*Role // the same instances, by resource id of each addition
}

func (f *finder) addNew(n int, o *model.ResourceReport) {
	role := f.roles[o.Brief.Role.ID]
	if role == nil {
		role = &Role{RoleInstance: o.Brief.Role}
		f.roles[role.ID] = role
	}
	if o.Type == "package" {
		role.Packages = append(role.Packages, n)
	} else {
		role.Files = append(role.Files, n)
	}
	f.counted[n] = role
	f.adders[o.ID] = role
}

func (f *finder) addFollower(n int, o *model.ResourceReport) {
	own := f.roles[o.Brief.Role.ID]
	refresher := f.findRefresher(o)
	switch {
	case o.Type != "service":
		if own != nil {
			own.Itself = []int{n}
			f.counted[n] = own
		}
	case own != nil && isFirstStart(o):
		own.Services = append(own.Services, n)
		f.counted[n] = own
	case refresher != nil && !slices.ContainsFunc(o.Causes, isOwnReason): // fold a shared service into the role that refreshed it
		refresher.Refreshed = append(refresher.Refreshed, n)
		f.counted[n] = refresher
	}
}

// findRefresher returns the role of the first resource that refreshed service o. It returns nil unless only additions
// refreshed o.
func (f *finder) findRefresher(o *model.ResourceReport) *Role {
	hasRow := func(id string) bool { return f.adders[id] == nil }
	if len(o.RefreshedBy) == 0 || slices.ContainsFunc(o.RefreshedBy, hasRow) {
		return nil
	}
	return f.adders[o.RefreshedBy[0]]
}

// IsAddition reports whether a resource is a new file or a new package of a new role instance.
func IsAddition(o *model.ResourceReport) bool {
	if !isPlainPart(o) || !creates(o) || slices.ContainsFunc(o.Causes, isOwnReason) {
		return false
	}
	if o.Type == "file" {
		return !slices.ContainsFunc(o.Causes, isAboutLogins)
	}
	return o.Type == "package" && !o.Brief.Alters
}

// MayFollow reports whether o may be folded along with additions, the ids of new files and packages.
func MayFollow(o *model.ResourceReport, additions map[string]bool) bool {
	isAddition := func(id string) bool { return additions[id] }
	return isFollower(o) && (creates(o) || slices.ContainsFunc(o.RefreshedBy, isAddition))
}

// isFollower reports whether o is a changed service or the new object of a role's script. These are folded only along with
// an addition.
func isFollower(o *model.ResourceReport) bool {
	if !isPlainPart(o) {
		return false
	}
	if o.Type == "service" {
		return o.Status == model.Changed || o.Status.IsDue()
	}
	return o.ID == o.Brief.Role.ID && creates(o) && hasOnlyProperties(o)
}

// hasOnlyProperties reports whether a new object's row would show only its properties, with no diff or remark.
func hasOnlyProperties(o *model.ResourceReport) bool {
	isRemark := func(c model.Cause) bool { return c.Kind == model.CauseInitial && c.Property == "" }
	return o.Diff == "" && !slices.ContainsFunc(o.Causes, isRemark)
}

// IsInSync reports whether o's row would say only that o needs no change now, but may need one after an earlier resource.
// The only cause of such a resource names that earlier resource.
func IsInSync(o *model.ResourceReport) bool {
	switch {
	case o.Status != model.MayRun, !o.Brief.IsInSync, o.Type == "exec":
		return false
	case len(o.Warnings) > 0, len(o.Guards) > 0, o.Diff != "":
		return false
	}
	return len(o.Causes) == 1 && o.Causes[0].Kind == model.CauseUpstream
}

// IsLoginFile reports whether o manages a configuration file of sudo, sshd or PAM.
func IsLoginFile(o *model.ResourceReport) bool { return slices.ContainsFunc(o.Causes, isAboutLogins) }

// isPlainPart reports whether o is declared only by roles, has no warnings, and was not changed outside settle.
func isPlainPart(o *model.ResourceReport) bool {
	return o.Brief.Role.ID != "" && len(o.Warnings) == 0 && !o.Has(model.CauseChangedOutside)
}

// creates reports whether o created its object for the first time, or is certain to do so.
func creates(o *model.ResourceReport) bool {
	isCertain := o.Status == model.Changed || o.Status == model.WouldRefresh || o.IsCertain()
	return isCertain && o.Action == model.ActionCreate && !o.Brief.IsKnown
}

func isFirstStart(o *model.ResourceReport) bool {
	hasFailed := func(c model.Cause) bool { return c.Property == "ensure" && c.From == "failed" }
	return creates(o) && !slices.ContainsFunc(o.Causes, hasFailed)
}

// isOwnReason reports whether c is a change to an object that already exists.
func isOwnReason(c model.Cause) bool {
	return c.Kind == model.CauseDiffers || c.Kind == model.CauseUnwanted || c.Kind == model.CauseUnfinished
}

// loginName matches the names of files and directories that configure sudo, sshd (including its systemd unit) or PAM.
var loginName = model.Pattern(`^(sudo.*|\.?sshd?([._@].*)?|authorized_keys.*|pam[.-].*|security)$`)

func isAboutLogins(c model.Cause) bool {
	return c.Object.Kind == model.ObjectPath && slices.ContainsFunc(strings.Split(c.Object.Name, "/"), loginName().MatchString)
}
