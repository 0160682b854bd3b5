package service

import (
	"cmp"
	"context"
	"maps"
	"os"
	"os/user"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/providers/servers/system"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// The aspects of a unit that pruning reverts when its resource is deleted from the manifest.
const (
	partEnabled = "enabled"
	partStarted = model.PartStarted
)

// traces returns the ownership records for applying w to a unit in state u. settle does not take ownership of a unit that
// the system started, even if settle restarts it after a failure or stop.
func (s *service) traces(w *work, u units.Unit, m Manager) (list []model.Trace) {
	add := func(part string, how model.TraceKind) {
		list = append(list, model.Trace{Object: model.UnitObject(s.unit), Part: part, How: how, Proof: m.Name})
	}
	for _, part := range s.listFound(u) {
		add(part, model.TraceFound)
	}
	for _, step := range w.steps {
		switch {
		case step.verb == "enable" && u.File != "enabled" && !step.maybe:
			add(partEnabled, model.TraceCreated)
		case step.verb == "start" && (u.Active == "inactive" || u.Active == "failed" && u.File != "enabled"):
			add(partStarted, model.TraceCreated)
		case step.verb == "disable":
			add(partEnabled, model.TraceGone)
		case step.verb == "stop":
			add(partStarted, model.TraceGone)
		}
	}
	return list
}

// listFound returns which of the declared states (started, enabled) the unit is already in.
func (s *service) listFound(u units.Unit) (parts []string) {
	if s.ensure == "running" && u.Active == "active" {
		parts = append(parts, partStarted)
	}
	if s.enable != nil && *s.enable && u.File == "enabled" {
		parts = append(parts, partEnabled)
	}
	return parts
}

// leftover is the pruning step that stops or disables a unit that is no longer declared.
type leftover struct{ *service }

func (m *machine) remove(l model.Leftover) model.Spec {
	d := declaration{unit: l.Name, ensure: "stopped", isLeftover: true}
	if l.Part == partEnabled {
		d.ensure, d.enable = "any", new(false)
	}
	if len(l.Proofs) > 0 {
		d.provider = l.Proofs[len(l.Proofs)-1]
	}
	m.query.add(&d)
	return leftover{&service{declaration: d, machine: m}}
}

// Check keeps the unit if a resource still declares it under an alias.
func (l leftover) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	m, _, unmanaged := l.manager()
	if unmanaged != nil {
		return model.Decision{Reason: "its service manager does not run here"}, nil // so the unit is not running either
	}
	d, err := l.service.Check(ctx, ask)
	if d.Traces, d.LastState = nil, ""; err != nil || !d.Act {
		return d, err
	}
	if d.Action = model.ActionRemove; l.ensure == "stopped" {
		d.Stops = []model.Object{model.UnitObject(l.unit)}
	}
	u, err := l.machine.query.look(ctx, m, &l.declaration, ask.Moment())
	for _, value := range l.machine.declared.Range {
		other := value.(*service)
		if other.provider != "" && other.provider != m.Name {
			continue
		}
		if known, err := l.machine.query.look(ctx, m, &other.declaration, ask.Moment()); err == nil && known.ID == u.ID {
			return model.Decision{
				Keep: other.ref.String() + " declares it as " + other.unit,
			}, nil
		}
	}
	return d, err
}

// listNeeds implements model.Usage.Needs. It returns the objects that declared services need in order to run.
func (m *machine) listNeeds(ctx context.Context, _ int) (map[model.Object]string, error) {
	return m.listNeedsAfter(ctx, model.ComingFiles{})
}

// listNeedsAfter implements model.Usage.NeedsAfter.
func (m *machine) listNeedsAfter(ctx context.Context, files model.ComingFiles) (map[model.Object]string, error) {
	ids, needs := map[string]string{}, map[model.Object]string{}
	var manager Manager
	for _, value := range m.declared.Range {
		s := value.(*service)
		chosen, d, err := s.manager()
		switch {
		case err != nil, s.ensure != "running" && (s.enable == nil || !*s.enable):
		case chosen.ListNeeds == nil:
			needs[model.PathObject("/etc/init.d/"+d.unit)] = s.ref.String()
		default:
			manager, ids[d.unit] = chosen, s.ref.String()
		}
	}
	if len(ids) == 0 {
		return needs, nil
	}
	names := slices.Sorted(maps.Keys(ids))
	found, err := manager.listNeeds(ctx, names, files)
	for _, name := range slices.Backward(names) {
		for _, o := range found[name] {
			if !isOfPerson(o) {
				needs[o] = ids[name]
			}
		}
	}
	return needs, err
}

// isOfPerson reports whether o is a human's account, or the group of the same name. A system account with authorized ssh
// keys counts as human. Offboarding removes such accounts even if a unit refers to them.
func isOfPerson(o model.Object) bool {
	if o.Kind != model.ObjectUser && o.Kind != model.ObjectGroup {
		return false
	}
	account, err := user.Lookup(o.Name)
	if err != nil {
		return false
	}
	id, isKnown := passwd.ParseID(account.Uid)
	keys, err := os.Stat(account.HomeDir + "/.ssh/authorized_keys")
	return isKnown && !passwd.IsSystemUID(id) || err == nil && keys.Size() > 0
}

func (m Manager) listNeeds(ctx context.Context, names []string, files model.ComingFiles) (map[string][]model.Object, error) {
	if m.ListNeedsAfter == nil {
		return m.ListNeeds(ctx, showTimeout, names)
	}
	return m.ListNeedsAfter(ctx, showTimeout, names, files)
}

// suspend implements model.Usage.Suspend.
func (m *machine) suspend(ctx context.Context, unit model.Object) (resume func(context.Context, bool) error, err error) {
	err = m.halt(ctx, unit.Name, func(ports []string) error {
		resume = func(ctx context.Context, force bool) error {
			_, err := m.resume(ctx, model.Suspension{Unit: unit.Name, Ports: ports}, force)
			return err
		}
		return nil
	})
	return resume, err
}

// halt implements model.Usage.Halt. It does not stop a unit that is declared, or that a declared service needs.
func (m *machine) halt(ctx context.Context, unit string, record func(ports []string) error) error {
	needs, err := m.listNeeds(ctx, 0)
	if _, isDeclared := m.declared.Load(unit); err != nil || isDeclared || needs[model.UnitObject(unit)] != "" {
		return err
	}
	r, runs, err := m.lookAtDeparting(ctx, unit)
	if err != nil || !runs {
		return err
	}
	ports := system.ListPorts()
	if err := record(nil); err != nil {
		return err
	}
	err = r.changeState(ctx, step{verb: "stop", unit: r.unit}, units.Unit{})
	for port := range system.ListPorts() {
		delete(ports, port)
	}
	return cmp.Or(err, record(slices.Sorted(maps.Keys(ports))))
}

// resume implements model.Usage.Resume. The manifest may have changed since the unit was stopped.
func (m *machine) resume(ctx context.Context, s model.Suspension, force bool) (started bool, err error) {
	if declared, ok := m.declared.Load(s.Unit); ok && declared.(*service).ensure == "stopped" {
		return false, nil
	}
	taken := system.ListPorts()
	if !force && slices.ContainsFunc(s.Ports, func(port string) bool { return taken[port] }) {
		return false, nil
	}
	r, runs, err := m.lookAtDeparting(ctx, s.Unit)
	if err != nil || runs {
		return false, err
	}
	err = r.changeState(ctx, step{verb: "start", unit: r.unit}, units.Unit{})
	return err == nil, err
}

// lookAtDeparting returns a run for an undeclared unit, and reports whether the unit is running.
func (m *machine) lookAtDeparting(ctx context.Context, unit string) (r *run, runs bool, err error) {
	s := &service{machine: m, unit: unit, ensure: "stopped", isLeftover: true}
	manager, d, err := s.manager()
	if err != nil {
		return nil, false, err
	}
	r = newRun(manager, d, s, model.Stage{})
	m.query.forget()
	u, err := r.look(ctx)
	return r, u.IsRunning(), err
}
