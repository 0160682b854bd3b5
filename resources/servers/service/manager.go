package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/units"
)

// Manager is a service manager as functions. Timeouts of 0 mean no limit.
type Manager struct {
	Name string
	// IsInstalled and IsBooted report whether the manager's programs are there, and
	// whether it manages this machine. A manager that is not booted changes files only.
	IsInstalled, IsBooted func() bool
	// Show returns the state of each unit, in the order of names.
	Show func(ctx context.Context, timeout time.Duration, names ...string) ([]units.Unit, error)
	// ShowWithSockets is Show, and also fills Unit.Sockets. It is nil for a manager without sockets.
	ShowWithSockets func(ctx context.Context, timeout time.Duration, names ...string) ([]units.Unit, error)
	// ShowSockets returns the socket units that are not inactive. It is nil for a manager without sockets.
	ShowSockets func(ctx context.Context, timeout time.Duration) ([]units.Unit, error)
	// ReadFileStates reads from the disk whether units start at boot or are masked. It is
	// nil where Show does that itself, and not from the memory of the manager.
	ReadFileStates func(ctx context.Context, timeout time.Duration, list []*units.Unit) error
	Do             func(ctx context.Context, stage model.Stage, timeout time.Duration, verb, unit string) (output string, err error)
	// Log returns the last lines that a unit wrote since a moment; nil where the manager keeps none.
	Log func(ctx context.Context, timeout time.Duration, unit string, since time.Time) string
	// FindFailedDependency returns the failed unit that kept another one from starting, "" for none.
	FindFailedDependency func(ctx context.Context, timeout time.Duration, unit string) string
	// AskedLinks returns the links that enabling a unit makes, and HasLink reports whether one
	// exists. Both are nil where a unit does not choose its links.
	AskedLinks func(unit string) []string
	HasLink    func(link string) bool
	// ListNeeds returns the files and units without which each unit cannot run. It is nil where a
	// unit is only its script.
	ListNeeds func(ctx context.Context, timeout time.Duration, names []string) (map[string][]model.Object, error)
	// ListNeedsAfter is ListNeeds for the unit files as a run will leave them. May be nil.
	ListNeedsAfter func(ctx context.Context, timeout time.Duration, names []string, files model.ComingFiles) (map[string][]model.Object, error)
	// Names returns the names of the units that have a file, with their suffix.
	Names func() []string

	ShowsMany  bool // one process of Show answers for any number of units
	CannotMask bool
}

// showTimeout is the limit for a query of the service manager.
const showTimeout = 30 * time.Second

// choose returns the manager that handles a resource: the one that its provider
// names, else the one that is booted, else one that is installed.
func choose(managers []Manager, d *declaration) (Manager, error) {
	var installed []Manager
	for _, m := range managers {
		switch {
		case d.provider != "" && d.provider != m.Name:
		case m.IsBooted():
			return m, nil
		case m.IsInstalled():
			installed = append(installed, m)
		}
	}
	switch {
	case len(installed) == 0 && d.provider != "":
		return Manager{}, fmt.Errorf("%s is not installed here: drop provider, and settle takes the service manager that runs", d.provider)
	case len(installed) == 0:
		return Manager{}, errors.New("no service manager is installed here that settle knows (systemd, openrc)")
	case d.ensure != "any": // whether it will run is not known before the machine boots
		return Manager{}, fmt.Errorf("no service manager runs here (%s is installed, and did not boot this machine): "+
			`set ensure: any to change only what happens at boot, or when: host.virtualization != "docker"`, installed[0].Name)
	}
	return installed[0], nil
}

// missingError is the error about a unit that does not exist.
type missingError struct{ unit string }

func (e *missingError) Error() string { return "there is no unit " + e.unit }

// suggestUnit adds the closest unit that exists to the error about one that does not.
func suggestUnit(err error, m Manager) error {
	var missing *missingError
	if !errors.As(err, &missing) {
		return err
	}
	suffix := units.Suffix(missing.unit)
	var names []string
	for _, name := range m.Names() {
		if base, ok := strings.CutSuffix(name, suffix); ok && name != missing.unit { // a link without a target is listed
			names = append(names, base)
		}
	}
	if meant := spelling.Suggest(strings.TrimSuffix(missing.unit, suffix), names); meant != "" {
		return fmt.Errorf("%w; did you mean %s%s?", err, meant, suffix)
	}
	return err
}

// nameFor returns the unit's name as the manager writes it: OpenRC has services
// only, and their names have no suffix.
func (m Manager) nameFor(unit string) string {
	if m.Name == "openrc" {
		return strings.TrimSuffix(unit, ".service")
	}
	return unit
}
