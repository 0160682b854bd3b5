package service

import (
	"context"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// listNeeds is model.Usage.Needs: the objects without which a declared service cannot run.
func (m *machine) listNeeds(ctx context.Context, _ int) (map[model.Object]string, error) {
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
	found, err := manager.ListNeeds(ctx, showTimeout, names)
	for _, name := range slices.Backward(names) {
		for _, o := range found[name] {
			needs[o] = ids[name]
		}
	}
	return needs, err
}

// suspend is model.Usage.Suspend. It leaves a unit alone that a declared service is or needs.
func (m *machine) suspend(ctx context.Context, unit model.Object) (resume func(context.Context, bool) error, err error) {
	needs, err := m.listNeeds(ctx, 0)
	if _, isDeclared := m.declared.Load(unit.Name); err != nil || isDeclared || needs[unit] != "" {
		return nil, err
	}
	s := &service{machine: m, declaration: declaration{unit: unit.Name, ensure: "stopped", isLeftover: true}}
	manager, d, err := s.manager()
	if err != nil {
		return nil, err
	}
	r := newRun(manager, d, s, model.Stage{})
	m.query.forget()
	if u, err := r.look(ctx); err != nil || !u.IsRunning() {
		return nil, err
	}
	held := m.Ports()
	err = r.changeState(ctx, step{verb: "stop", unit: d.unit}, 0)
	for port := range m.Ports() {
		delete(held, port)
	}
	return func(ctx context.Context, force bool) error {
		for port := range m.Ports() {
			if held[port] && !force {
				return nil
			}
		}
		return r.changeState(ctx, step{verb: "start", unit: d.unit}, 0)
	}, err
}
