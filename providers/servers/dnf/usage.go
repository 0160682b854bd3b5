package dnf

import (
	"context"
	"slices"
	"strings"
)

// FindHolders returns the installed packages that own each of the paths.
func (m Manager) FindHolders(ctx context.Context, paths []string) (map[string][]string, error) {
	const most = 500 // paths per command line
	holders := map[string][]string{}
	for chunk := range slices.Chunk(paths, most) {
		// rpm lists all files of each owning package, and its exit code is the number of unowned paths.
		exit, err := m.Ask(ctx, m.Command(append([]string{"rpm", "-qf", "--qf", `[%{=NAME} %{FILENAMES}\n]`, "--"}, chunk...)))
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(exit.Reply)) {
			name, path, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
			if slices.Contains(chunk, path) && !slices.Contains(holders[path], name) {
				holders[path] = append(holders[path], name)
			}
		}
	}
	return holders, nil
}

// ListFiles returns the paths owned by the named installed packages.
func (m Manager) ListFiles(ctx context.Context, names []string) ([]string, error) {
	text, err := m.Query(ctx, append([]string{"rpm", "-ql", "--"}, names...)...)
	return strings.Split(text, "\n"), err
}
