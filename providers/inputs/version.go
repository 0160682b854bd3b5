package inputs

import (
	"crypto/sha256"
	"fmt"
	"os"
)

// maxVersioned is the size in bytes above which ReadVersion does not read a file.
const maxVersioned = 1 << 20

// ReadVersion returns a text that changes with the content of a file. For a large or unreadable file, it has the size and the
// modification time instead. It returns "" unless path is a regular file. The text is not keyed, so it must not be stored.
func ReadVersion(path string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	if size := info.Size(); size == 0 { // also a file in /proc, whose content may differ at each read
		return "empty"
	} else if size <= maxVersioned {
		if content, err := os.ReadFile(path); err == nil {
			return fmt.Sprintf("%x", sha256.Sum256(content))
		}
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano())
}
