package file

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model/disk"
)

// noteExposure returns a note if a new file contains a secret and would be world-readable.
func (f *file) noteExposure(c *comparison) []string {
	const readByOthers = 0o004
	if c.kind != disk.Regular || !f.declaresSecret() {
		return nil
	}
	mode := cmp.Or(c.mode, c.defaultMode)
	if mode == nil {
		mode = new(0o666 &^ umask())
	}
	if *mode&readByOthers == 0 {
		return nil
	}
	return []string{fmt.Sprintf(`its content has a secret, and mode %04o lets everyone read the new file; set mode: "%04o", and as owner the user who reads it`, *mode, *mode&0o700)}
}

// umask returns the process's umask. It prefers /proc, because a program that imports this package may have changed its umask.
var umask = sync.OnceValue(func() uint32 { return readUmask("/proc/self/status") })

// readUmask returns the umask in a status file of /proc, or initialUmask if there is none, as on macOS.
func readUmask(path string) uint32 {
	mask := initialUmask
	status, _ := os.ReadFile(path)
	_, rest, _ := strings.Cut(string(status), "\nUmask:")
	_, _ = fmt.Sscanf(rest, "%o", &mask)
	return mask
}
