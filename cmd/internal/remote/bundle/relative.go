package bundle

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
)

// placed is a resource of a rendered manifest, with the properties that say where it acts.
type placed struct {
	kind, name string

	Path          string          `json:"path"`
	ExtractParent string          `json:"extract_parent"`
	Cwd           string          `json:"cwd"`
	User          string          `json:"user"`
	When          string          `json:"when"`
	Creates       json.RawMessage `json:"creates"` // a path or a list
}

// listPlaced returns the resources of a manifest that settle has rendered as JSON.
func listPlaced(rendered []byte) ([]placed, error) {
	var manifest struct {
		Resources []map[string][]map[string]json.RawMessage `json:"resources"`
		Waiting   []map[string][]map[string]json.RawMessage `json:"x-waiting"` // the paths of those that use a fact
	}
	if err := json.Unmarshal(rendered, &manifest); err != nil {
		return nil, fmt.Errorf("read rendered manifest: %w", err)
	}
	var all []placed
	for _, entry := range append(manifest.Resources, manifest.Waiting...) {
		for kind, resources := range entry {
			for _, resource := range resources {
				for name, text := range resource {
					p := placed{kind: kind, name: name}
					_ = json.Unmarshal(text, &p) // a property of another kind is not a path
					all = append(all, p)
				}
			}
		}
	}
	return all, nil
}

// CheckRelative refuses relative paths and commands without cwd in a manifest that settle has
// rendered as JSON. Each release has a directory of its own, so anything that is made in it
// would begin anew. The error names every such resource.
func CheckRelative(rendered []byte) error {
	all, err := listPlaced(rendered)
	problems := []error{err}
	for _, p := range all {
		switch {
		case p.kind != "exec" && p.Path != "" && !filepath.IsAbs(p.Path):
			problems = append(problems, fmt.Errorf("%s#%s: path %s is relative", p.kind, p.name, p.Path))
		case p.kind == "exec" && p.Cwd == "" && p.User == "":
			problems = append(problems, fmt.Errorf("exec#%s: it has no cwd: add cwd: /", p.name))
		case p.kind == "exec" && p.Cwd != "" && !filepath.IsAbs(p.Cwd):
			problems = append(problems, fmt.Errorf("exec#%s: cwd %s is relative", p.name, p.Cwd))
		}
	}
	return errors.Join(problems...)
}

// FindManaged is CheckRelative for a directory that keeps its path: a command may run there, and
// only paths that a resource manages are problems. Those of included files are rendered as
// absolute ones, and are found when they are below dir, which may be "".
func FindManaged(rendered []byte, dir string) (problems model.Problems) {
	all, _ := listPlaced(rendered) // a manifest that cannot be rendered has problems of its own
	for _, p := range all {
		check := func(property, base, path string) {
			whole := path
			if !filepath.IsAbs(path) {
				whole = filepath.Join(base, path)
			}
			isInside := !filepath.IsAbs(whole) || dir != "" && strings.HasPrefix(whole+"/", dir+"/")
			if isInside && path != "" && p.When != "false" && !strings.HasPrefix(whole, "${redacted.") {
				message := fmt.Sprintf("%q is relative to the manifest", strings.TrimPrefix(path, cmp.Or(dir, "\x00")+"/"))
				problems = append(problems, model.Problem{ID: p.kind + "#" + p.name, Property: property, Advice: model.Advice{Message: message}})
			}
		}
		if p.kind != "exec" {
			check("path", "", p.Path)
			check("extract_parent", "", p.ExtractParent)
		} else if p.Cwd != "" || p.User == "" { // else it runs in the home of the user
			for _, path := range p.listCreated() {
				check("creates", p.Cwd, path)
			}
		}
	}
	return problems
}

func (p *placed) listCreated() []string {
	paths := make([]string, 1)
	if json.Unmarshal(p.Creates, &paths[0]) != nil {
		_ = json.Unmarshal(p.Creates, &paths) // without the property there is one empty path
	}
	return paths
}
