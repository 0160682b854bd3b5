package model

import (
	"context"

	"github.com/settle-cm/settle/model/fileset"
)

// BoundInputs gives access to what a saved plan binds of a command with `inputs`.
type BoundInputs interface {
	// Read returns each item of `inputs`, without the files in outputs, and each variable that counts as an input.
	Read(ctx context.Context, outputs *fileset.Outputs) []BoundInput
}

// BoundInput is one input of a command at one moment.
type BoundInput struct {
	Key     string // identifies the command and the input, in any checkout
	Digest  string
	Change  string // the message for another Digest
	IsUnset bool   // it is a variable that is empty or not set
}
