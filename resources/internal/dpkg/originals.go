package dpkg

import (
	"archive/tar"
	"context"
	"crypto/md5"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// Sum returns the checksum that dpkg records for a content.
func Sum(content []byte) string { return fmt.Sprintf("%x", md5.Sum(content)) }

// FindCopy returns a file below /usr that a package with configuration ships with this checksum, or "".
func (db *Database) FindCopy(sum string) string {
	if db.shipped == nil {
		db.shipped = map[string]string{}
		for _, p := range db.Packages {
			if p.topics == nil && !strings.Contains(p.scripts(), "/etc/") {
				continue
			}
			for name, its := range p.sums() {
				db.shipped[its] = name
			}
		}
	}
	return db.shipped[sum]
}

// templates has the true originals of some files of ucf. An upgrade reads the admin's settings from such a file
// into debconf, and writes them into the text that ucf records as the package's.
var templates = map[string]string{
	"/etc/ssh/sshd_config":                "/usr/share/openssh/sshd_config",
	"/etc/default/grub":                   "/usr/share/grub/default/grub",
	"/etc/samba/smb.conf":                 "/usr/share/samba/smb.conf",
	"/etc/apt/apt.conf.d/20auto-upgrades": "/usr/share/unattended-upgrades/20auto-upgrades",
}

// IsShipped reports whether the original of a configuration file is part of a package. An original that a script has made may hold a password.
func (db *Database) IsShipped(name string) bool {
	return db.Conffiles[name].IsExpected || db.FindCopy(db.Conffiles[name].Sum) != ""
}

// FindOriginal returns a configuration file as its package has made it, if a cache or a template still has that.
func (db *Database) FindOriginal(ctx context.Context, name string) (text string, ok bool) {
	c, isRecorded := db.Conffiles[name]
	if !isRecorded {
		return "", false
	}
	content, _ := os.ReadFile("/var/lib/ucf/cache/" + strings.ReplaceAll(name, "/", ":")) // the sum judges each source
	for _, source := range []string{name, name + ".dpkg-dist", db.FindCopy(c.Sum)} {
		if Sum(content) != c.Sum {
			content, _ = os.ReadFile(source)
		}
	}
	if Sum(content) != c.Sum && c.Package != nil {
		content = extract(ctx, c.Package, name)
	}
	return string(content), Sum(content) == c.Sum
}

// extract returns a file of a package in apt's cache, or nil.
func extract(ctx context.Context, p *Package, name string) []byte {
	const script = `eval "$(apt-config shell dir Dir::Cache::archives/d)" && exec dpkg-deb --fsys-tarfile "$dir$1"`
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", script, "sh", p.Name+"_"+strings.ReplaceAll(p.Version, ":", "%3a")+"_"+p.Arch+".deb")
	out, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		return nil
	}
	defer func() { _, _ = out.Close(), cmd.Wait() }() // the rest of the archive is not needed
	for archive := tar.NewReader(out); ; {
		header, err := archive.Next()
		if err != nil {
			return nil
		}
		if header.Name == "."+name {
			content, _ := io.ReadAll(archive)
			return content
		}
	}
}

// IsGeneratedPAM reports whether one of the files common-* of PAM has only the rules that pam-auth-update has recorded.
func (db *Database) IsGeneratedPAM(kind, text string) bool {
	known := strings.Join(strings.Fields(db.read("/var/lib/pam/"+kind)), " ") + " pam_deny.so pam_permit.so "
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		_, rule, _ := strings.Cut(strings.Join(strings.Fields(line), " "), "pam_")
		if rule != "" && !strings.Contains(known, "pam_"+rule+" ") {
			return false
		}
	}
	return true
}
