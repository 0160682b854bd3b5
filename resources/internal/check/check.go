// Package check makes the Spec of a check: from its declaration, or from the form that an earlier run has stored.
package check

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/model"
)

// Ask asks a check once. The check passes with a Reading without an error.
type Ask = func(context.Context) model.Reading

// Options are the functions that checks need from the program.
type Options struct {
	DecodeCommand  func(*model.Body) (Ask, Command)
	RestoreCommand func(Command) Ask
}

// Decode returns the Spec of a check. The loader has checked that its properties go together.
func (o *Options) Decode(b *model.Body) model.Spec {
	ask, command := o.DecodeCommand(b)
	s := &spec{ask: ask}
	if !b.Bool("sensitive") {
		s.form = command.listFields().encode()
	}
	return s
}

var errUnreadable = errors.New("the stored form of the check cannot be read")

// Restore returns the check whose Form is given.
func (o *Options) Restore(form []byte) (model.FactReader, error) {
	f, err := decodeFields(form)
	if err != nil {
		return nil, err
	}
	command, err := readCommand(f)
	if err != nil {
		return nil, err
	}
	return &spec{ask: o.RestoreCommand(command), form: form}, nil
}

// spec is a check. It is no resource, so no run calls Check or Run.
type spec struct {
	ask  Ask
	form []byte
}

func (s *spec) Read(ctx context.Context) model.Reading { return s.ask(ctx) }

// Form implements model.StorableCheck. It is nil for a sensitive check.
func (s *spec) Form() []byte { return s.form }

func (*spec) About() model.About { return model.About{Guarded: true} }

func (*spec) Check(context.Context, model.Ask) (model.Decision, error) { return model.Decision{}, nil }

func (*spec) Run(context.Context, model.Stage) (model.Effect, error) { return model.Effect{}, nil }
