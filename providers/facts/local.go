package facts

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
)

const localFacts = "etc/ansible/facts.d"

// readLocalFacts returns a map from the name of each .fact file to its content, or to the error from reading it. If the
// directory cannot be read, it returns an error instead of the map.
func readLocalFacts(root fs.FS) any {
	entries, err := fs.ReadDir(root, localFacts)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read /%s: %w", localFacts, errors.Unwrap(err))
	}
	all := map[string]any{}
	for _, entry := range entries {
		if name := entry.Name(); strings.HasSuffix(name, ".fact") && name[0] != '.' {
			all[strings.ReplaceAll(name, ".fact", "")] = readLocalFact(root, localFacts+"/"+name)
		}
	}
	return all
}

func readLocalFact(root fs.FS, name string) any {
	const limit = 1 << 20
	info, err := fs.Stat(root, name)
	switch {
	case err != nil:
		return fmt.Errorf("read /%s: %w", name, errors.Unwrap(err))
	case !info.Mode().IsRegular() || info.Size() > limit:
		return fmt.Errorf("/%s is no regular file of at most 1 MiB", name)
	case info.Mode()&0o100 != 0:
		return fmt.Errorf("/%s is a program, which settle does not run", name)
	}
	text, err := fs.ReadFile(root, name)
	if err != nil {
		return fmt.Errorf("read /%s: %w", name, errors.Unwrap(err))
	}
	return string(text)
}
