package main

import (
	"context"
	"fmt"
	"reflect"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
)

// origin is the program and the configuration with which an agent was started.
type origin struct {
	program *runningProgram
	config  *config.Config
	texts   string // of fleet.yaml and its NATS context
	context *bus.Context
}

func newOrigin(c *config.Config) (*origin, error) {
	running, err := openRunningProgram()
	o := &origin{program: running, config: c}
	o.texts = o.readTexts()
	if c.NATS != "" {
		o.context, _ = bus.LoadContext(c.NATS) // the agent has just loaded it
	}
	return o, err
}

// readTexts returns the files of the configuration, one after the other.
func (o *origin) readTexts() (texts string) {
	for _, path := range []string{o.config.Path, o.config.NATS} {
		text, _ := bounded.ReadFile(path, bounded.Text) // a file that is missing now differs, and loading it says why
		texts += string(text)
	}
	return texts
}

// replaced reports whether an agent that started now would be another one. The error says why it
// would not start.
func (o *origin) replaced(ctx context.Context) (bool, error) {
	upgraded, err := o.program.Replaced(ctx)
	if err != nil || o.readTexts() == o.texts {
		return upgraded, err
	}
	c, err := config.Load(o.config.Path)
	var nats *bus.Context
	if err == nil && c.NATS != "" {
		nats, err = bus.LoadContext(c.NATS)
	}
	if err != nil && upgraded {
		return true, nil // the new program may know keys that this one does not
	}
	if err != nil {
		return false, fmt.Errorf("the agent would not start with its new configuration, and keeps the old one: %w", err)
	}
	return upgraded || !reflect.DeepEqual(c, o.config) || !reflect.DeepEqual(nats, o.context), nil
}
