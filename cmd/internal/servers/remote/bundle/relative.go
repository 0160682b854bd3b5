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

// placed is a resource in a rendered manifest, reduced to the properties that determine which paths it changes.
type placed struct {
	kind, name string

	Path          string          `json:"path"`
	ExtractParent string          `json:"extract_parent"`
	Cwd           string          `json:"cwd"`
	User          string          `json:"user"`
	When          string          `json:"when"`
	Creates       json.RawMessage `json:"creates"` // a path or a list of paths
}

// listPlaced returns the resources of a manifest that settle has rendered as JSON.
func listPlaced(rendered []byte) ([]placed, error) {
	var manifest struct {
		Resources []map[string][]map[string]json.RawMessage `json:"resources"`
		Waiting   []map[string][]map[string]json.RawMessage `json:"x-waiting"` // resources that depend on an unread fact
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
					_ = json.Unmarshal(text, &p) // ignore properties of an unexpected type: they are not paths
					all = append(all, p)
				}
			}
		}
	}
	return all, nil
}

// CheckRelative returns an error listing every relative path, and every command without `cwd`, in a manifest rendered as
// JSON. Each fleet release is unpacked into a new directory, so files created there would be lost at the next release.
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

// FindManaged returns a validation error for each managed path inside the manifest's directory. Unlike CheckRelative, it
// allows commands to run there, because the directory keeps its path between runs. Paths from included manifests are
// rendered as absolute, and are detected only if they are under dir, which may be "".
func FindManaged(rendered []byte, dir string) (problems model.Problems) {
	all, _ := listPlaced(rendered) // rendering errors are reported elsewhere
	for _, p := range all {
		check := func(property, base, path string) {
			whole := path
			if !filepath.IsAbs(path) {
				whole = filepath.Join(base, path)
			}
			isInside := !filepath.IsAbs(whole) || dir != "" && strings.HasPrefix(whole+"/", dir+"/")
			if isInside && path != "" && p.When != "false" && !strings.HasPrefix(whole, "${redacted.") {
				message := fmt.Sprintf("%q is relative to the manifest", strings.TrimPrefix(path, cmp.Or(dir, "\x00")+"/"))
				problems = append(problems, model.Problem{ID: p.kind + "#" + p.name, Property: property, Message: message})
			}
		}
		if p.kind != "exec" {
			check("path", "", p.Path)
			check("extract_parent", "", p.ExtractParent)
		} else if p.Cwd != "" || p.User == "" { // with `user` and no `cwd`, the command runs in that user's home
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
		_ = json.Unmarshal(p.Creates, &paths) // if `creates` is absent, paths is [""]
	}
	return paths
}
