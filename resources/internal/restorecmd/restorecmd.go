// Package restorecmd builds the settle restore command line for a note about a backup.
package restorecmd

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/shelltext"
)

// Spell returns the command line that restores paths from the backup in backupDir. listFlags returns the flags that select the
// run's state, and may be nil.
func Spell(backupDir string, paths []string, listFlags func() []string) string {
	words := slices.Concat([]string{"settle", "restore", filepath.Base(backupDir)}, paths, []string{"--force"})
	if listFlags != nil {
		words = append(words, listFlags()...)
	}
	for i, word := range words {
		words[i] = shelltext.Quote(word)
	}
	return strings.Join(words, " ")
}
