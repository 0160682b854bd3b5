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

// form is the Form of a question. Its keys are stored, so they stay as they are.
type form struct {
	Ensure   string `json:"ensure"`
	Provider string `json:"provider,omitempty"`
}

// listQuestions is model.Type.ListQuestions.
func (m *machine) listQuestions() (questions []model.Question) {
	for unit, value := range m.declared.Range {
		s, ok := value.(*service)
		if !ok || unit != s.unit || s.ensure == "stopped" {
			continue
		}
		text, _ := json.Marshal(form{s.ensure, s.provider}) // it has only strings
		questions = append(questions, model.Question{ID: s.ref.String(), Kind: model.AskService, Unit: s.unit, Form: text})
	}
	return questions
}

// Ask returns why each of the services of some questions is down, by id. One call of a manager answers for all.
func Ask(ctx context.Context, opts Options, questions []model.Question) map[string]error {
	m, down := &machine{Options: opts}, map[string]error{}
	services, names := map[string][]*service{}, map[string][]string{} // by manager
	ids := map[*service]string{}
	for _, q := range questions {
		var f form
		unread := json.Unmarshal(q.Form, &f)
		s := &service{machine: m, declaration: declaration{unit: q.Unit, ensure: f.Ensure, provider: f.Provider}}
		chosen, d, err := s.manager()
		switch err = cmp.Or(unread, err); {
		case f.Ensure == "any" && !isSSHD(q.Unit):
		case err != nil:
			down[q.ID] = err
		case chosen.IsBooted():
			services[chosen.Name], names[chosen.Name] = append(services[chosen.Name], s), append(names[chosen.Name], d.unit)
			ids[s] = q.ID
		}
	}
	for _, manager := range m.Managers {
		if len(names[manager.Name]) == 0 {
			continue
		}
		list, err := manager.Show(ctx, showTimeout, names[manager.Name]...)
		for i, s := range services[manager.Name] {
			if i >= len(list) {
				down[ids[s]] = fmt.Errorf("%s does not answer: %w", manager.Name, err)
			} else if why := s.explainFault(ctx, manager, list[i]); why != nil {
				down[ids[s]] = fmt.Errorf("%s: %w; see %s", list[i].Name, why, s.About().Command)
			}
		}
	}
	return down
}

// explainFault returns why a unit does not do its job, or nil. Beyond its sign, a timer has to be scheduled,
// and a oneshot with RemainAfterExit has to be active.
func (s *service) explainFault(ctx context.Context, m Manager, u units.Unit) error {
	sign, hasSign := s.readSign(ctx, m, u)
	staysActive := s.ensure == "running" && u.IsOneshot && !u.Transient // as a firewall does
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
	return sign.Err
}
