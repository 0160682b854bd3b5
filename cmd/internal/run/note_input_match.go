package run

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	"github.com/settle-cm/settle/providers/inputs"
)

// This file has what the notes about the `inputs` of a command share.

// listInputs returns the paths and patterns under `inputs` of r.
func listInputs(r *model.Resource) (list []*fileset.Input) {
	for _, read := range r.Objects.Reads {
		if read.By == model.ByInputs && read.Input != nil {
			list = append(list, read.Input)
		}
	}
	return list
}

// matchesBelow reports whether p, as an item of `inputs`, matches the file with this path relative to p.Base. A plain path
// matches its whole tree without .git. In a pattern, a wildcard at the start of a name does not match a hidden name.
func matchesBelow(p fileset.Pattern, below string) bool {
	if p.Rest == "" {
		return !slices.Contains(strings.Split(below, "/"), ".git")
	}
	return inputs.Match(p.Rest, below, false) && !checkout.SkipsHidden(p.Rest, below)
}

// newInputsNote returns a note at the `inputs` of a command.
func (r *run) newInputsNote(command *model.Resource, message, suggestion string) model.Problem {
	advice := model.Advice{Message: r.scope.Redact(message), Suggestion: r.scope.Redact(suggestion)}
	return model.Problem{Pos: command.Pos, ID: command.ID(), Property: "inputs", Advice: advice, Note: true}
}
