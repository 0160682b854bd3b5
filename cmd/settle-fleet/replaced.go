package main

import (
	"context"
	"fmt"
	"reflect"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/providers/bounded"
)

// origin is the binary and configuration that an agent was started with.
type origin struct {
	program *runningProgram
	config  *config.Config
	texts   string // contents of fleet.yaml and the NATS context file
	context *bus.Context
}

func newOrigin(c *config.Config) (*origin, error) {
	running, err := openRunningProgram()
	o := &origin{program: running, config: c}
	o.texts = o.readTexts()
	if c.NATS != "" {
		o.context, _ = bus.LoadContext(c.NATS) // the agent has just loaded this file successfully
	}
	return o, err
}

// readTexts returns the concatenated contents of the configuration files.
func (o *origin) readTexts() (texts string) {
	for _, path := range []string{o.config.Path, o.config.NATS} {
		text, _ := bounded.ReadFile(path, bounded.Text) // a missing file counts as a change, and loading it then fails
		texts += string(text)
	}
	return texts
}

// replaced reports whether the agent's binary or configuration has changed since it started. It returns an error if a
// restarted agent would fail to start.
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
		return true, nil // the new binary may accept configuration keys that this one rejects
	}
	if err != nil {
		return false, fmt.Errorf("the agent would not start with its new configuration, and keeps the old one: %w", err)
	}
	return upgraded || !reflect.DeepEqual(c, o.config) || !reflect.DeepEqual(nats, o.context), nil
}
