package lockout

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// NewMachine returns the tests of the key access on this machine.
func NewMachine(w resources.World) Machine {
	return Machine{
		TestAccess: func(ctx context.Context, list *model.Access) model.AccessRows {
			return resources.TestAccess(ctx, w, list)
		},
		Survey: func(ctx context.Context, admins []string) model.AccessSurvey {
			return resources.SurveyAccess(ctx, w, admins)
		},
		FindOpenings: func(ctx context.Context, q model.OpeningQuery) model.Openings {
			return resources.FindOpenings(ctx, w, q)
		},
	}
}
