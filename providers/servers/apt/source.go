package apt

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// CheckSource returns an error if apt would reject its sources after text is written to path, a file in sources.list.d. It
// works on a copy of that directory, and does not use the network.
func (m Manager) CheckSource(ctx context.Context, path, text string) error {
	dir, err := os.MkdirTemp("", "settle-sources-")
	if err != nil {
		return fmt.Errorf("check the source: %w", err)
	}
	defer os.RemoveAll(dir)
	others, _ := os.ReadDir(filepath.Dir(path)) // the directory may be missing
	err = os.WriteFile(filepath.Join(dir, filepath.Base(path)), []byte(text), 0o600)
	for _, other := range others {
		if err == nil && other.Name() != filepath.Base(path) {
			err = os.Symlink(filepath.Join(filepath.Dir(path), other.Name()), filepath.Join(dir, other.Name()))
		}
	}
	if err != nil {
		return fmt.Errorf("check the source: %w", err)
	}
	exit, err := m.Ask(ctx, m.Command([]string{"apt-get", "update", "--print-uris", "-o", "Dir::Etc::SourceParts=" + dir}))
	if err != nil || exit.Code == 0 {
		return err
	}
	cause := strings.ReplaceAll(FirstError(exit.Output), dir, filepath.Dir(path))
	switch {
	case strings.HasPrefix(cause, "Conflicting values"):
		return fmt.Errorf("apt has this repository already, with other options (%s): give both the same key and options, or remove the other source first if it is obsolete", cause)
	case strings.Contains(cause, path):
		return fmt.Errorf("apt refuses the source: %s", cause)
	}
	return nil // the error is in another file, so this resource does not report it
}
