package resources

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// pins are the versions that the package resources of a manifest declare. The programs of types get
// them in SETTLE_PINS, so that an upgrade of the system and a package do not undo each other.
type pins struct {
	mu    sync.Mutex
	lines map[string]bool
}

func (p *pins) add(name, version string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines[name+"="+version] = true
}

func (p *pins) formatVariable() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return "SETTLE_PINS=" + strings.Join(slices.Sorted(maps.Keys(p.lines)), "\n")
}

// export returns a copy of env whose system commands get the pins.
func (p *pins) export(env *kit.Env) *kit.Env {
	exporting := *env
	exporting.System = func(argv []string, extra ...string) model.Command {
		return env.System(argv, append(slices.Clip(extra), p.formatVariable())...)
	}
	return &exporting
}
