// Package fold decides which rows of a report for people are counted in the row of a role: what the
// role only adds. That is a new file, a new package, a service that starts for the first time,
// and the refresh of a service that follows from these. Each other resource keeps its row, also one that
// settle has created before and now repairs.
package fold

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Role is what one instance only adds. Its lists have indexes of the resources of the report.
type Role struct {
	model.RoleInstance
	Packages, Files, Services []int
	Refreshed                 []int // services that run already
	Itself                    []int // the object of the role's own program, if that is new

	parts []int // all of its resources that are not stable, also those with a row
}

// Members returns the indexes of all resources that the role counts, in the order of the report.
func (r *Role) Members() []int {
	return slices.Sorted(slices.Values(slices.Concat(r.Packages, r.Files, r.Services, r.Refreshed, r.Itself)))
}

// Find returns for each resource the role that counts it, or nil. It leaves out the resources
// whose row is written already; written may be shorter than resources.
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
	counted []*Role          // the result
	roles   map[string]*Role // those that add a file or a package, by id
	adders  map[string]*Role // by the id of such a file or package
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
	case refresher != nil && !slices.ContainsFunc(o.Causes, isOwnReason): // a shared service follows the role that has refreshed it
		refresher.Refreshed = append(refresher.Refreshed, n)
		f.counted[n] = refresher
	}
}

// findRefresher returns the role of the first publisher of a service, or nil unless each of them is counted.
func (f *finder) findRefresher(o *model.ResourceReport) *Role {
	hasRow := func(id string) bool { return f.adders[id] == nil }
	if len(o.RefreshedBy) == 0 || slices.ContainsFunc(o.RefreshedBy, hasRow) {
		return nil
	}
	return f.adders[o.RefreshedBy[0]]
}

// IsAddition reports whether a resource is a new file or a new package of a role.
func IsAddition(o *model.ResourceReport) bool {
	if !isPlainPart(o) || !creates(o) || slices.ContainsFunc(o.Causes, isOwnReason) {
		return false
	}
	if o.Type == "file" {
		return !slices.ContainsFunc(o.Causes, isAboutLogins)
	}
	return o.Type == "package" && !o.Brief.Alters
}

// MayFollow reports whether a resource can be counted beside some additions, which are given by their ids.
func MayFollow(o *model.ResourceReport, additions map[string]bool) bool {
	isAddition := func(id string) bool { return additions[id] }
	return isFollower(o) && (creates(o) || slices.ContainsFunc(o.RefreshedBy, isAddition))
}

// isFollower reports whether a resource is of a kind that is counted only beside an addition.
func isFollower(o *model.ResourceReport) bool {
	if !isPlainPart(o) {
		return false
	}
	if o.Type == "service" {
		return o.Status == model.Changed || isDue(o)
	}
	return o.ID == o.Brief.Role.ID && creates(o) && hasOnlyProperties(o)
}

// hasOnlyProperties reports whether the row of a new object would say no more than the row of its role.
func hasOnlyProperties(o *model.ResourceReport) bool {
	isRemark := func(c model.Cause) bool { return c.Kind == model.CauseInitial && c.Property == "" }
	return o.Diff == "" && !slices.ContainsFunc(o.Causes, isRemark)
}

// IsLoginFile reports whether a resource is about a file of sudo, sshd or PAM.
func IsLoginFile(o *model.ResourceReport) bool { return slices.ContainsFunc(o.Causes, isAboutLogins) }

// isPlainPart reports whether only roles declare a resource, and it has nothing else to tell.
func isPlainPart(o *model.ResourceReport) bool {
	return o.Brief.Role.ID != "" && len(o.Warnings) == 0 && !o.Has(model.CauseChangedOutside)
}

func isDue(o *model.ResourceReport) bool {
	return o.Status == model.WouldRun || o.Status == model.WouldRefresh || o.Status == model.MayRun
}

// creates reports whether a resource has created its object for the first time, or is certain to.
func creates(o *model.ResourceReport) bool {
	isCertain := o.Status == model.Changed || o.Status == model.WouldRefresh || o.IsCertain()
	return isCertain && o.Action == model.ActionCreate && !o.Brief.IsKnown
}

func isFirstStart(o *model.ResourceReport) bool {
	hasFailed := func(c model.Cause) bool { return c.Property == "ensure" && c.From == "failed" }
	return creates(o) && !slices.ContainsFunc(o.Causes, hasFailed)
}

// isOwnReason reports whether a cause says that something which exists is changed.
func isOwnReason(c model.Cause) bool {
	return c.Kind == model.CauseDiffers || c.Kind == model.CauseUnwanted || c.Kind == model.CauseUnfinished
}

// loginName matches the name of a file or a directory that sudo, sshd or PAM reads, or that changes the unit of sshd.
var loginName = model.Pattern(`^(sudo.*|\.?sshd?([._@].*)?|authorized_keys.*|pam[.-].*|security)$`)

func isAboutLogins(c model.Cause) bool {
	return c.Object.Kind == model.ObjectPath && slices.ContainsFunc(strings.Split(c.Object.Name, "/"), loginName().MatchString)
}
