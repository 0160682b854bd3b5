package system

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Stamp returns a text that changes whenever one of the files that fit the patterns
// does: it holds their names, sizes and times. Without any file it is "".
func Stamp(patterns ...string) string {
	var b strings.Builder
	for _, pattern := range patterns {
		names, _ := filepath.Glob(pattern) // the patterns are the program's own, and well-formed
		for _, name := range names {
			switch info, err := os.Stat(name); {
			case err != nil:
			case info.IsDir(): // in a container, its size changes when apt only opens a lock in it
				fmt.Fprintf(&b, "%s %d\n", name, info.ModTime().UnixNano())
			default:
				fmt.Fprintf(&b, "%s %d %d\n", name, info.Size(), info.ModTime().UnixNano())
			}
		}
	}
	return b.String()
}
