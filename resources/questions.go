package resources

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/check"
	"github.com/settle-cm/settle/resources/internal/programs"
	"github.com/settle-cm/settle/resources/service"
)

// Asker answers the questions that an apply has stored.
type Asker struct {
	checks   *check.Options
	runner   *programs.Runner
	services service.Options
}

// Restore returns what asks a question that is not about a service.
func (a Asker) Restore(q model.Question) (model.FactReader, error) {
	switch q.Kind {
	case model.AskCheck:
		return a.checks.RestoreAnywhere(q.Form)
	case model.AskHealth:
		return check.Wrap(func(ctx context.Context) model.Reading { return model.Reading{Err: a.runner.AskHealth(ctx, q)} }), nil
	case model.AskService:
	}
	return nil, fmt.Errorf("this settle cannot ask a question of the kind %q", q.Kind)
}

// AskServices returns why each of the services of some questions is down or disabled, by the id of the fault.
func (a Asker) AskServices(ctx context.Context, questions []model.Question) map[string]error {
	return service.Ask(ctx, a.services, questions)
}
