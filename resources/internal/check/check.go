// Package check makes the Spec of a check: from its declaration, or from the form that an earlier run has stored.
package check

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/fetch"
)

// Ask asks a check once. The check passes with a Reading without an error.
type Ask = func(context.Context) model.Reading

// Options are the functions that checks need from the program.
type Options struct {
	DecodeCommand  func(*model.Body) (Ask, Command)
	RestoreCommand func(Command) Ask
	Probe          func(context.Context, fetch.Probe) error
	Settled        func(path string) string // returns a path of the project as it is in every run
}

// Decode returns the Spec of a check. The loader has checked that its properties go together.
func (o *Options) Decode(b *model.Body) model.Spec {
	var s *spec
	if b.Has("command") {
		ask, command := o.DecodeCommand(b)
		s = &spec{ask: ask, form: command.listFields().encode()}
	} else {
		s = o.decodeURL(b)
	}
	if b.Bool("sensitive") {
		s.form = nil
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
	return o.restore(f, form)
}

// RestoreAnywhere is Restore for a machine that may no longer have the project. A command starts in / when its directory is gone.
func (o *Options) RestoreAnywhere(form []byte) (model.FactReader, error) {
	f, err := decodeFields(form)
	if err != nil {
		return nil, err
	}
	if dir := f.text("cwd"); dir != "" {
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
			f["cwd"] = []string{"/"}
		}
	}
	return o.restore(f, form)
}

// Wrap returns a check that cannot be stored.
func Wrap(ask Ask) model.FactReader { return &spec{ask: ask} }

func (o *Options) restore(f fields, form []byte) (model.FactReader, error) {
	if f.text("url") != "" {
		probe, err := readProbe(f)
		if err != nil {
			return nil, err
		}
		return &spec{ask: o.newProbe(probe, false), form: form}, nil
	}
	command, err := readCommand(f)
	if err != nil {
		return nil, err
	}
	return &spec{ask: o.RestoreCommand(command), form: form}, nil
}

// spec is a check. It is no resource, so no run calls Check or Run.
type spec struct {
	ask    Ask
	form   []byte
	inputs []string // as in model.About
}

func (s *spec) Read(ctx context.Context) model.Reading { return s.ask(ctx) }

// Form implements model.StorableCheck. It is nil for a sensitive check.
func (s *spec) Form() []byte { return s.form }

func (s *spec) About() model.About { return model.About{Guarded: true, Inputs: s.inputs} }

func (*spec) Check(context.Context, model.Ask) (model.Decision, error) { return model.Decision{}, nil }

func (*spec) Run(context.Context, model.Stage) (model.Effect, error) { return model.Effect{}, nil }
