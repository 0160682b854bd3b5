package run

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// accessTopic is the help page for the manifest's `access` key.
const accessTopic = "logins"

// TestAccess tests that the admins under the manifest's `access` key can log in, and finds forbidden login methods. l must
// have been passed to Prepare. If the manifest is refused, there are no rows.
func (j *Request) TestAccess(ctx context.Context, l *scope.Project) (rows model.AccessRows, violations model.Openings) {
	switch {
	case l.Refused != nil:
	case l.Whole.Access == nil:
		l.Refuse(exit.Refuse(exit.Usage, "%s does not say who must get in: write access: {admins: [NAME]}", l.Report.Manifest))
	case os.Geteuid() != 0:
		l.Refuse(refuseUnprivileged(l.Whole.Access))
	case l.Whole.Access.IsUnknown:
		l.Refuse(refuseAccess(l, describeUnknown(l.Whole.Access)))
	default:
		var beside sync.WaitGroup
		beside.Go(func() { violations = j.findViolations(ctx, l) })
		rows = resources.TestAccess(ctx, j.World(), l.Whole.Access)
		beside.Wait()
	}
	return rows, violations
}

// findViolations finds the login methods that `access` forbids. It reads previously removed keys and addresses from the
// state.
func (j *Request) findViolations(ctx context.Context, l *scope.Project) model.Openings {
	var former tested.Memory
	if store, err := l.LocateState(j.StateDir); err == nil && l.Whole.Identity != "" {
		former = tested.DecodeMemory(store.ReadAccess())
	}
	machine := j.describeMachine()
	return machine.FindViolations(ctx, l.Whole.Access, former)
}

func refuseUnprivileged(list *model.Access) *exit.Refusal {
	return exit.Refuse(exit.Denied, "%s: only root can test access: use sudo, or --sudo over ssh", list.Pos)
}

func describeUnknown(list *model.Access) model.Problem {
	return model.Problem{
		Pos: list.Pos, Property: "access",
		Message: "it uses a fact that is not known before the run", Suggestion: "write the value out; for a fact of another host, run settle gather",
	}
}

func refuseAccess(l *scope.Project, problems ...model.Problem) *exit.Refusal {
	if len(problems) == 0 {
		return nil
	}
	l.Report.Problems = problems
	l.Report.Redact(l.Redactor.Redact)
	return exit.Refuse(exit.Invalid, "%s: %s", l.Report.Manifest, model.CountNoun(len(problems), "problem")).See(accessTopic)
}

func (j *Request) describeMachine() lockout.Machine {
	if j.Machine != nil {
		return *j.Machine
	}
	return lockout.NewMachine(j.World())
}

func (r *run) describeLogins() lockout.Machine {
	machine := r.describeMachine()
	machine.Access = r.access
	machine.AddFirewalls = func(types []model.Type) []model.Type { return addFirewalls(r.l.Source, types) }
	return machine
}

// admitAccess loads the result of the last login test, and refuses an `access` list that cannot be right on this machine.
func (r *run) admitAccess(ctx context.Context) *exit.Refusal {
	list := r.l.Whole.Access
	switch {
	case list == nil:
		return nil
	case r.Machine == nil && os.Geteuid() != 0 && (r.Mode == mode.Apply || r.isRehearsal()):
		return refuseUnprivileged(list)
	case list.IsUnknown && !r.SkipGuards:
		return refuseAccess(r.l, describeUnknown(list))
	}
	if r.l.Report.State.Dir != "" {
		r.access = tested.DecodeMemory(r.l.Store.ReadAccess())
	}
	return refuseAccess(r.l, append(r.listUnknownAdmins(ctx, list), r.findUntestedAddressChange(list)...)...)
}

// listUnknownAdmins returns an error for each newly listed admin who does not exist and whom no resource creates. Admins
// listed before are skipped, so that a deleted account does not block every run.
func (r *run) listUnknownAdmins(ctx context.Context, list *model.Access) (problems []model.Problem) {
	for _, name := range list.Admins {
		mayCreate := func(resource model.Resource) bool { return mayCreateUser(&resource, name) }
		if !r.access.IsNew(name) || r.SkipGuards || slices.ContainsFunc(r.l.Whole.Resources, mayCreate) {
			continue
		}
		if resources.LacksUser(ctx, r.World(), name) {
			problems = append(problems, model.Problem{
				Pos: list.Places[name], Property: "access.admins",
				Message: fmt.Sprintf("the user %q does not exist, and no resource creates it", name), Suggestion: "correct the name, or declare the user",
			})
		}
	}
	return problems
}

func mayCreateUser(r *model.Resource, name string) bool {
	if _, waits := r.Spec.(*model.Waiting); waits && len(r.Objects.Claims) == 0 { // its name depends on an unread fact
		return true
	}
	creates := func(c model.Claim) bool {
		return c.Object == model.UserObject(name) &&
			(c.Relation == model.ClaimOwns || c.Relation == model.ClaimProvides)
	}
	return r.Off == nil && slices.ContainsFunc(r.Objects.Claims, creates)
}

// findUntestedAddressChange returns an error if all addresses in `access.from` are replaced in a run without an ssh connection. The
// login test trusts `from`, so it would miss a typo made both there and in the firewall.
func (r *run) findUntestedAddressChange(list *model.Access) []model.Problem {
	if !r.access.ReplacesAllAddresses(list) || r.l.Guest != nil || resources.HasConnection() {
		return nil
	}
	return []model.Problem{{
		Pos: list.Places[list.From[0]], Property: "access.from",
		Message:    "the list keeps none of its previous addresses (" + strings.Join(r.access.List.From, ", ") + ") whole, and this run has no ssh login that confirms a new address",
		Suggestion: "add the new address, apply, log in from there, and then drop the previous one; or apply over ssh",
	}}
}
