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

// umask returns the process's umask. It reads /proc, because the system call can only read the umask by changing it for all
// threads.
var umask = sync.OnceValue(func() uint32 {
	mask := uint32(0o022)
	status, _ := os.ReadFile("/proc/self/status") // on error, assume 022
	_, rest, _ := strings.Cut(string(status), "\nUmask:")
	_, _ = fmt.Sscanf(rest, "%o", &mask)
	return mask
})
