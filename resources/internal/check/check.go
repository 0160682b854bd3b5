// Package check builds runnable health checks, either from a manifest entry (Options.Decode) or from the "form", the
// serialized check that an earlier run stored (Options.Restore). Packages resources and resources/exec use it.
package check

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/fetch"
)

// Ask runs a health check once. The check passes if Reading.Err is nil.
type Ask = func(context.Context) model.Reading

// Options supplies the functions that run commands and probe URLs.
type Options struct {
	DecodeCommand  func(*model.Body) (Ask, Command)
	RestoreCommand func(Command) Ask
	Probe          func(context.Context, fetch.Probe) error
	Settled        func(path string) string // maps a project path to a path that is stable across runs
}

// Decode returns the Spec of a health check. The loader has already rejected conflicting properties.
func (o *Options) Decode(b *model.Body) model.Spec {
	var s *spec
	if b.Has("command") {
		ask, command := o.DecodeCommand(b)
		s = &spec{ask: ask, form: command.listFields().encode(), environ: command.Environment}
	} else {
		s = o.decodeURL(b)
	}
	if b.Bool("sensitive") {
		s.form = nil
	}
	return s
}

var errUnreadable = errors.New("the stored form of the check cannot be read")

// Restore rebuilds a health check from its serialized form.
func (o *Options) Restore(form []byte) (model.FactReader, error) {
	f, err := decodeFields(form)
	if err != nil {
		return nil, err
	}
	return o.restore(f, form)
}

// RestoreAnywhere is like Restore, but runs a command in / if its working directory no longer exists, as when the project
// has been deleted.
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

// Wrap turns a function into a health check that cannot be serialized.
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

// spec is a health check. Check and Run exist only to satisfy model.Spec, and are never called.
type spec struct {
	ask     Ask
	form    []byte
	inputs  []string
	environ []string
}

func (s *spec) Read(ctx context.Context) model.Reading { return s.ask(ctx) }

// Form returns the serialized health check, or nil if the check is `sensitive`. It implements model.StorableCheck.
func (s *spec) Form() []byte { return s.form }

// FormWithoutMode returns Form without Command.LaunchMode. It implements model.StorableCheck.
func (s *spec) FormWithoutMode() []byte {
	f, _ := decodeFields(s.form) // this package has encoded it
	delete(f, launchModeField)
	return f.encode()
}

func (s *spec) About() model.About {
	return model.About{
		Process: model.ProcessTraits{Spawns: true}, Files: model.SpecFiles{Inputs: s.inputs},
		Shown: model.Display{Environ: s.environ},
	}
}

func (*spec) Check(context.Context, model.Ask) (model.Decision, error) { return model.Decision{}, nil }

func (*spec) Run(context.Context, model.Stage) (model.Effect, error) { return model.Effect{}, nil }
