package filters

import (
	"fmt"

	"github.com/settle-cm/settle/model"
)

// Check returns an error message with a suggestion if the named filter does not exist, and nil otherwise.
func Check(name string) *model.Advice {
	all := library().filters
	if all[name] != nil {
		return nil
	}
	mistake := &model.Advice{Message: fmt.Sprintf("the filter %q is not supported", name), Suggestion: all.suggest(name)}
	if mistake.Suggestion == giveValue {
		mistake.Suggestion = "settle help templates lists the filters"
	}
	return mistake
}
