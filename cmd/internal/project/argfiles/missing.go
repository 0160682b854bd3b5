package argfiles

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model/shelltext"
)

// misspelledManifest is DefaultManifest with the other usual extension. settle does not read it by default.
const misspelledManifest = "settle.yml"

// explainMissingDefault returns the error for a working directory without DefaultManifest. It suggests settle init only if
// it finds no file that the user may have meant.
func explainMissingDefault() error {
	if mayExist(misspelledManifest) {
		return explainMisspelled(misspelledManifest)
	}
	top := git.FindTop(".")
	if path := findUpTo(top, DefaultManifest); path != "" {
		return explainManifestAbove("the checkout", path)
	}
	if path := findUpTo(top, misspelledManifest); path != "" {
		return explainMisspelled(path)
	}
	if path := findUpTo(findOutermostTop(top), DefaultManifest); path != "" {
		return explainManifestAbove("the checkout around this one", path)
	}
	if path := findUpTo(top, listRunnerFiles()...); path != "" {
		return fmt.Errorf("no such file, and settle does not read %s: %s", shelltext.Quote(path), AdviseOnRunnerFile(path).Suggestion)
	}
	return errors.New("no such file: name a manifest, or make one with settle init")
}

func explainMisspelled(path string) error {
	return fmt.Errorf("no such file, but there is %s: rename it to %s", shelltext.Quote(path), DefaultManifest)
}

// explainManifestAbove names the manifest at path, which is in a parent directory. checkout describes where it was found.
func explainManifestAbove(checkout, path string) error {
	if belongsToOther(path) {
		return fmt.Errorf("no such file, and %s belongs to another user: name a manifest that you trust", shelltext.Quote(path))
	}
	return fmt.Errorf("no such file, but %s has %s: change to its directory, or name that manifest (for settle task, with -f)",
		checkout, shelltext.Quote(path))
}

// findOutermostTop returns the root of the outermost checkout that contains the checkout at top, such as the superproject
// of a submodule. It returns top if there is none.
func findOutermostTop(top string) string {
	for top != "" && top != filepath.Dir(top) {
		outer := git.FindTop(filepath.Dir(top))
		if outer == "" {
			break
		}
		top = outer
	}
	return top
}
