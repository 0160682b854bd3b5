package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// readSigns is model.Type.ReadSigns. A manager that does not answer gives no sign: that
// says nothing about its services.
func (m *machine) readSigns(ctx context.Context) (signs []model.Sign) {
	ids, names := map[string][]string{}, map[string][]string{} // by manager
	for unit, value := range m.declared.Range {
		s := value.(*service)
		if unit != s.unit || s.ensure != "running" {
			continue
		}
		if chosen, d, err := s.manager(); err == nil {
			ids[chosen.Name], names[chosen.Name] = append(ids[chosen.Name], s.ref.String()), append(names[chosen.Name], d.unit)
		}
	}
	for _, manager := range m.Managers {
		if len(names[manager.Name]) == 0 {
			continue
		}
		list, _ := manager.Show(ctx, showTimeout, names[manager.Name]...)
		for i, u := range list {
			if !u.IsOneshot {
				signs = append(signs, model.Sign{ID: ids[manager.Name][i], Err: explainDown(u), IsYoung: !u.IsRunning() || u.Up < loopTime})
			}
		}
	}
	slices.SortFunc(signs, func(a, b model.Sign) int { return cmp.Compare(a.ID, b.ID) })
	return signs
}

// explainDown returns why a unit does not do its job, nil when it does.
func explainDown(u units.Unit) error {
	switch {
	case u.Active == "inactive" && u.IsTriggered && u.Load == "loaded":
		return nil
	case !u.IsRunning():
		return errors.New(u.WhyNotRunning())
	case u.Restarts > 0 && u.Up < loopTime: // a unit in a crash loop mostly runs when it is looked at
		return fmt.Errorf("it ended by itself and was restarted %s ago (NRestarts %d)", u.Up.Round(time.Second), u.Restarts)
	}
	return nil
}
