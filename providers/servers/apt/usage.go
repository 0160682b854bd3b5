package apt

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// FindHolders returns the installed packages that own each of the paths.
func (m Manager) FindHolders(ctx context.Context, paths []string) (map[string][]string, error) {
	const most = 500 // paths per command line
	holders, literal := map[string][]string{}, strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`)
	for chunk := range slices.Chunk(paths, most) {
		argv := []string{"dpkg-query", "--search", "--"}
		for _, path := range chunk {
			argv = append(argv, literal.Replace(path))
		}
		exit, err := m.Ask(ctx, m.Command(argv))
		switch {
		case err != nil:
			return nil, err
		case exit.Code > 1 || exit.Signal != "": // exit code 1 means that no package owns some path
			return nil, fmt.Errorf("dpkg-query: %s: %s", exit, FirstError(exit.Output))
		}
		for line := range strings.Lines(string(exit.Reply)) {
			names, path, ok := strings.Cut(strings.TrimSuffix(line, "\n"), ": /")
			if ok && !strings.Contains(names, "diversion ") {
				holders["/"+path] = strings.Split(names, ", ")
			}
		}
	}
	return holders, nil
}

// ListFiles returns the paths owned by the named installed packages.
func (m Manager) ListFiles(ctx context.Context, names []string) ([]string, error) {
	text, err := m.Query(ctx, append([]string{"dpkg-query", "--listfiles", "--"}, names...)...)
	return strings.Split(text, "\n"), err
}

// ListOrphans returns the dependencies that become unused if the package is removed.
func (m Manager) ListOrphans(ctx context.Context, name string) ([]string, error) {
	with, err := m.listAutoremoved(ctx, name)
	if err != nil || len(with) < 2 {
		return nil, err
	}
	without, err := m.listAutoremoved(ctx)
	base, _ := SplitName(name)
	return slices.DeleteFunc(with, func(other string) bool { return other == name || other == base || slices.Contains(without, other) }), err
}

func (m Manager) listAutoremoved(ctx context.Context, names ...string) (removed []string, err error) {
	text, err := m.Query(ctx, append([]string{"apt-get", "-s", "-q", "-o", noPlannerLog, "-o", noPurge, "autoremove", "--"}, names...)...)
	for _, change := range ParseSimulation(text) {
		if change.New == "" {
			removed = append(removed, change.Name)
		}
	}
	return removed, err
}

// CanInstall reports whether the packages in names can be installed while those in removed are removed.
func (m Manager) CanInstall(ctx context.Context, names, removed []string) bool {
	argv := append([]string{"apt-get", "-s", "-q", "-y", "-o", noPlannerLog, "install", "--"}, names...)
	for _, name := range removed {
		argv = append(argv, name+"-")
	}
	_, err := m.Query(ctx, argv...)
	return err == nil
}
