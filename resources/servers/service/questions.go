package service

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// DisabledPrefix is prepended to a service's id to form the id of the fault "will not start at boot". With a separate id,
// that fault cannot mask a later outage of the service.
const DisabledPrefix = "disabled:"

// form is the model.Question.Form of a service's stored health check. It is persisted, so the JSON keys must not change.
type form struct {
	Ensure    string `json:"ensure"`
	Provider  string `json:"provider,omitempty"`
	IsEnabled bool   `json:"enable,omitempty"`
}

// listQuestions implements model.Type.ListQuestions. It returns the services' health checks for `settle check`.
func (m *machine) listQuestions() (questions []model.Question) {
	for unit, value := range m.declared.Range {
		s, ok := value.(*service)
		if !ok || unit != s.unit || s.ensure == "stopped" {
			continue
		}
		f := form{Ensure: s.ensure, Provider: s.provider, IsEnabled: isTrue(s.enable) && !s.isLinkless}
		text, _ := json.Marshal(f) // cannot fail for this type
		questions = append(questions, model.Question{ID: s.ref.String(), Kind: model.AskService, Unit: s.unit, Form: text})
	}
	return questions
}

// Ask runs the stored health checks of services, with one query per service manager. It returns an error for each service
// that is down, keyed by id, and for each that is wrongly disabled, keyed by DisabledPrefix plus id.
func Ask(ctx context.Context, opts Options, questions []model.Question) map[string]error {
	m, faults := &machine{Options: opts}, map[string]error{}
	byManager := map[string][]questioned{}
	for _, q := range questions {
		var f form
		unread := json.Unmarshal(q.Form, &f)
		s := &service{machine: m, unit: q.Unit, ensure: f.Ensure, provider: f.Provider}
		chosen, _, err := s.manager()
		switch err = cmp.Or(unread, err); {
		case f.Ensure == "any" && !f.IsEnabled && !isSSHD(q.Unit):
		case err != nil:
			faults[q.ID] = err
		case chosen.IsBooted():
			byManager[chosen.Name] = append(byManager[chosen.Name], questioned{service: s, id: q.ID, mustBeEnabled: f.IsEnabled})
		}
	}
	for _, manager := range m.Managers {
		if services := byManager[manager.Name]; len(services) > 0 {
			manager.addFaults(ctx, services, faults)
		}
	}
	return faults
}

// questioned is a service that a stored health check refers to.
type questioned struct {
	*service
	id            string
	mustBeEnabled bool
}

func (m Manager) addFaults(ctx context.Context, services []questioned, faults map[string]error) {
	batch := make([]asked, len(services))
	for i, s := range services {
		batch[i] = asked{unit: s.unit, files: s.mustBeEnabled}
	}
	list, err := m.ask(ctx, batch)
	for i, s := range services {
		if i >= len(list) {
			faults[s.id] = fmt.Errorf("%s does not answer: %w", m.Name, err)
			continue
		}
		u := list[i]
		if why := s.explainFault(ctx, m, u); why != nil {
			s.blamePart(why)
			faults[s.id] = fmt.Errorf("%s: %w; see %s", u.Name, why, s.About().Shown.Command)
		}
		if s.mustBeEnabled && (u.File == "disabled" || u.File == "masked") {
			faults[DisabledPrefix+s.id] = fmt.Errorf("%s is %s, and will not start at boot; see settle plan", u.Name, u.File)
		}
	}
}

// explainFault returns why a unit is unhealthy, or nil. In addition to the built-in health check (readSign), a timer must
// be scheduled, and a oneshot with RemainAfterExit must be active.
func (s *service) explainFault(ctx context.Context, m Manager, u units.Unit) error {
	sign, hasSign := s.readSign(ctx, m, u)
	staysActive := s.ensure == "running" && u.IsOneshot && !u.Transient // for example a firewall
	switch {
	case !hasSign && !staysActive:
		return nil
	case u.Load == "not-found":
		return errors.New("there is no such unit")
	case u.Active == "activating" && u.Restarts > 1:
		return fmt.Errorf("restarts again and again (NRestarts %d)", u.Restarts)
	case units.Suffix(u.ID) == ".timer" && u.Sub == "elapsed":
		return errors.New("no further start is scheduled")
	}
	if failed := m.listFailedParts(ctx, u); len(failed) > 0 {
		return &partError{failed[0]}
	}
	return sign.Err
}
