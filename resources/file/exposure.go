package file

import (
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// isExposed reports whether everyone can read an existing file with a secret, and `mode` does not say so. A narrower mode is
// no safe default, because a service may read the file as another user.
func (f *file) isExposed(c *comparison) bool {
	if c.kind != disk.Regular || c.have.Kind != disk.Regular || f.hasMode() || kit.IsPrivate(c.have.Mode) {
		return false
	}
	hasSecret := f.sensitive && !f.hasOnlyAttributes() || f.insertsSecret()
	return hasSecret && !f.w.SecretFiles.HasMode(c.path) && !kit.IsInClosedDirectory(f.w.Disk, c.path, f.base.Dir)
}

func (f *file) adviseMode(c *comparison) string {
	const advice = `set mode: "%04o", and set owner to the user who reads it; mode: "%04o" keeps it readable`
	return fmt.Sprintf(advice, f.narrowMode(c.have.Mode), c.have.Mode)
}

// checkExposure refuses to write a secret into an existing file that everyone can read.
func (f *file) checkExposure(c *comparison) error {
	if !c.showsContent || !f.isExposed(c) {
		return nil
	}
	return fmt.Errorf("write %s: its new content has a secret, and everyone can read the existing file; %s", c.path, f.adviseMode(c))
}

// reportExposure adds a message to d if the unchanged content has a secret, and everyone can read it. It reports whether it did.
func (f *file) reportExposure(d *model.Decision, c *comparison) bool {
	if c.showsContent || !f.isExposed(c) {
		return false
	}
	isDeclared := f.sensitive || f.declared.InsertsSecret(f.w.RedactDeclared)
	kit.ReportExposure(d, c.path+" has a secret, and everyone can read it; "+f.adviseMode(c), isDeclared)
	return true
}

// narrowMode returns the mode to suggest for a file with a secret: the owner's bits, and read access for a declared
// group.
func (f *file) narrowMode(mode uint32) uint32 {
	if f.group != "" {
		return mode&0o700 | 0o040
	}
	return mode & 0o700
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
