package expressions

import "github.com/settle-cm/settle/model/budget"

// Names describes the variables and the loop item that are in scope at some point of a manifest.
type Names struct {
	IsDeclared func(variable string) bool
	Budget     *budget.Budget // may be nil
	HasItem    bool
}
