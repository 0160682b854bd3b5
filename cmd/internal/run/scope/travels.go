package scope

import (
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/ci"
	"github.com/settle-cm/settle/cmd/internal/run/portable"
	"github.com/settle-cm/settle/providers/journal"
)

func (p *Project) travels(dir string) bool { return Travels(dir, filepath.Dir(p.Report.Manifest)) }

// Travels reports whether the state in dir may be copied to where others can read it; see journal.Store.Travels.
// project is the directory of the manifest.
func Travels(dir, project string) bool {
	if dir == "" {
		return false
	}
	project, err := filepath.Abs(project)
	return ci.Detect(os.Getenv).IsJob || err == nil && journal.IsInProject(dir, project)
}

// LocateState is like project.Loaded.LocateState, and also sets Travels.
func (p *Project) LocateState(dir string) (journal.Store, error) {
	store, err := p.Loaded.LocateState(dir)
	store.Travels = p.travels(store.Dir)
	return store, err
}

// NewPortableSecrets returns the secrets of the latest load, which a state that travels must not contain. A value of
// --var counts as its environment variable, because `settle undo` and `settle check` have no such flag.
func (p *Project) NewPortableSecrets() *portable.Secrets {
	environ := os.Environ()
	for _, v := range p.Source.Vars {
		environ = append(environ, portable.VariablePrefix+v.Key+"="+v.Text)
	}
	return portable.NewSecrets(p.Secrets, environ)
}
