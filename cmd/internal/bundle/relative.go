package bundle

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
)

// CheckRelative looks for managed paths below the manifest's directory in a manifest that
// settle has rendered as JSON. A new bundle replaces that directory, and what was made in
// it would begin anew. The error names every such path.
func CheckRelative(rendered []byte) error {
	var manifest struct {
		Resources []map[string][]map[string]json.RawMessage `json:"resources"`
	}
	if err := json.Unmarshal(rendered, &manifest); err != nil {
		return fmt.Errorf("read rendered manifest: %w", err)
	}
	var problems []error
	for _, entry := range manifest.Resources {
		for kind, resources := range entry {
			for _, resource := range resources {
				for name, text := range resource {
					if err := checkPaths(kind, text); err != nil {
						problems = append(problems, fmt.Errorf("%s#%s: %w", kind, name, err))
					}
				}
			}
		}
	}
	return errors.Join(problems...)
}

// checkPaths refuses the relative paths among the properties of one resource.
func checkPaths(kind string, text json.RawMessage) error {
	var p struct {
		Path string `json:"path"`
		Cwd  string `json:"cwd"`
		User string `json:"user"`
	}
	_ = json.Unmarshal(text, &p) // a property of another kind is not a path
	switch {
	case kind != "exec" && p.Path != "" && !filepath.IsAbs(p.Path):
		return fmt.Errorf("path %s is relative", p.Path)
	case kind == "exec" && p.Cwd == "" && p.User == "":
		return errors.New("it has no cwd")
	case kind == "exec" && p.Cwd != "" && !filepath.IsAbs(p.Cwd):
		return fmt.Errorf("cwd %s is relative", p.Cwd)
	}
	return nil
}
