package run

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// This file has the upgrade stop. settle 0.11 and earlier apply a manifest without `edition` by other rules, and some of the
// differences change a server without any message. So the first apply after the upgrade is refused until the user has seen
// a plan, or has written `edition: 3`. identity.Visit.Edition records that a state is past the stop.

// currentEdition is the value of identity.Visit.Edition in a state that is past the stop.
const currentEdition = 3

// upgrade is the input of the upgrade stop for a state that is not yet marked with currentEdition.
type upgrade struct {
	isNewState      bool
	declaresEdition bool
	isPlain         bool // the run is local, and isPlainResource accepts all selected resources
	isReviewed      bool // the run makes or follows a plan of this settle, for --confirm or in a file
	isPartial       bool // the run is a task, or selects resources
}

// upgradeStep is what the upgrade stop does with a run.
type upgradeStep int

const (
	ignoreUpgrade upgradeStep = iota // the run goes on, and the state's mark stays as it is
	acceptUpgrade                    // the run goes on, and an apply marks the state
	reviewUpgrade                    // like acceptUpgrade, but only because the user sees the plan
	stopUpgrade                      // an apply is refused
)

// decide returns the step for a run. A partial run never marks an existing state, because the other resources have not been
// applied by the current rules.
func (u upgrade) decide() upgradeStep {
	isExempt := u.declaresEdition || u.isPlain
	switch {
	case u.isNewState:
		return acceptUpgrade
	case isExempt && u.isPartial:
		return ignoreUpgrade
	case isExempt:
		return acceptUpgrade
	case u.isReviewed && !u.isPartial:
		return reviewUpgrade
	}
	return stopUpgrade
}

// isPlainResource reports whether r is a command, a `provision` or a file without Jinja, outside of any role. A local run of
// such resources is not stopped, because few of the changed rules concern it.
func isPlainResource(r *model.Resource) bool {
	return slices.Contains([]string{"exec", "provision", "file"}, r.Type) && len(r.Origin.Instances) == 0 &&
		!r.Origin.HasJinja
}

// chooseUpgradeStep returns the step for this run. hasState means that store has a journal, or reports of earlier runs.
func (r *run) chooseUpgradeStep(store journal.Store, hasState bool) upgradeStep {
	if identity.DecodeVisit(store.ReadVisit()).Edition == currentEdition {
		return ignoreUpgrade
	}
	u := upgrade{
		isNewState: !hasState, declaresEdition: r.l.Whole.DeclaresEdition, isPlain: r.isPlain(),
		isReviewed: r.savesPlan(), isPartial: !r.scope.IsWhole(),
	}
	if r.saved != nil {
		u.isReviewed = r.saved.Version != "" // state.CheckPlanVersion has refused the other old plans
	}
	return u.decide()
}

// isPlain computes upgrade.isPlain.
func (r *run) isPlain() bool {
	for n := range r.l.Manifest.Resources {
		if !isPlainResource(&r.l.Manifest.Resources[n]) {
			return false
		}
	}
	return r.l.Guest == nil && !r.l.HasHosts()
}

// admitUpgrade refuses an apply that the upgrade stop applies to. A plan gets a warning instead.
func (r *run) admitUpgrade() *exit.Refusal {
	const message = "settle 0.11 or earlier made the last apply here, and the rules for this manifest have changed in 0.12"
	l := r.l
	if l.Report.State.Dir == "" {
		return nil
	}
	r.upgradeStep = r.chooseUpgradeStep(l.Store, l.Report.State.Found || r.state.isJournalLost)
	switch {
	case r.upgradeStep == stopUpgrade && r.Mode == mode.Apply:
		return exit.Refuse(exit.Stale, "%s: %s; %s", l.Report.Manifest, message, r.adviseOnUpgrade())
	case r.upgradeStep == stopUpgrade:
		r.state.warnOfRefusal(l, message, r.adviseOnUpgrade())
	case r.upgradeStep == reviewUpgrade && r.saved == nil:
		r.scope.Note(message, "applying this plan accepts them; see settle help upgrading")
		r.reviewsUpgrade = true
	}
	return nil
}

// ReviewsUpgrade reports whether applying the request's plan ends the upgrade stop. --confirm then has to ask even if the
// plan has no changes.
func (j *Request) ReviewsUpgrade() bool { return j.reviewsUpgrade }

// markUpgraded ends the upgrade stop in r.visit if this run may do so.
func (r *run) markUpgraded() {
	if r.upgradeStep == acceptUpgrade || r.upgradeStep == reviewUpgrade {
		r.visit.Edition = currentEdition
	}
}

// adviseOnUpgrade returns the ways to end the stop. It names the topic itself, because Refusal.Topic reaches neither a plan's
// warning nor the log of an unattended run.
func (r *run) adviseOnUpgrade() string {
	const key, more = "write edition: 3 in the manifest", " (see settle help upgrading)"
	const confirm = "review the plan once by adding --confirm to your usual settle apply of the whole manifest"
	inventory := r.l.Inventory()
	isOfFleet := r.l.Guest == nil && inventory.IsListed && inventory.FactsFile == ""
	switch {
	case project.ReadHead(r.l.Source).IsCCM: // a CCM manifest cannot have the key
		return confirm + more
	case isOfFleet:
		return key + ", and publish it again" + more
	case r.Follow:
		return key + ", and push that commit" + more
	}
	return confirm + ", or " + key + more
}
