package file

import (
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// checkExposure refuses to write a secret into an existing world-readable file, unless `mode` is declared. A narrower
// mode is no safe default, because a service may read the file as another user.
func (f *file) checkExposure(c *comparison) error {
	isRewritten := c.kind == disk.Regular && c.have.Kind == disk.Regular && c.showsContent
	if !isRewritten || f.hasMode() || kit.IsPrivate(c.have.Mode) {
		return nil
	}
	if f.decrypted == nil && !f.insertsSecret() {
		return nil
	}
	const refusal = `write %s: its new content has a secret, and everyone can read the existing file; ` +
		`set mode: "%04o", and set owner to the user who reads it; mode: "%04o" keeps it readable`
	return fmt.Errorf(refusal, c.path, f.narrowMode(c.have.Mode), c.have.Mode)
}

// narrowMode returns the mode to suggest for a file with a secret: the owner's bits, and read access for a declared
// group.
func (f *file) narrowMode(mode uint32) uint32 {
	if f.group != "" {
		return mode&0o700 | 0o040
	}
	return mode & 0o700
}

// noteExposure returns a note if a change leaves a secret in a world-readable file.
func (f *file) noteExposure(c *comparison) []string {
	if c.kind != disk.Regular || !f.sensitive && !f.insertsSecret() {
		return nil
	}
	mode, noun := c.newFile(false).Mode, "new file"
	if c.have.Kind == disk.Regular {
		noun = "file"
	}
	if mode == nil || kit.IsPrivate(*mode) {
		return nil
	}
	const note = `its content has a secret, and mode %04o lets everyone read the %s; ` +
		`set mode: "%04o", and set owner to the user who reads it`
	return []string{fmt.Sprintf(note, *mode, noun, f.narrowMode(*mode))}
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
