package user

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

const publicMode uint32 = 0o644

// pairState is the state of the files of a key pair.
type pairState struct {
	path                       string // path of the private key
	directory, private, public disk.State
}

func (s *pairState) isWhole() bool {
	return s.private.Kind != disk.Missing && s.public.Kind != disk.Missing
}

// pairPath returns the path at which ssh looks for the private key.
func (u *user) pairPath(home string) string { return path.Join(home, keyDirectory, "id_"+u.keyPair) }

// claimPair declares the key pair's files, so that resources that read them run later, and `purge` keeps them.
func (u *user) claimPair(b *model.Body, home string) {
	for _, file := range []string{u.pairPath(home), u.pairPath(home) + ".pub"} {
		b.Owns("ssh_key_pair", model.PathObject(file), model.Whole)
		b.Makes = append(b.Makes, file)
	}
	for _, name := range []string{"openssh-client", "openssh-server", "openssh"} { // any of these provides ssh-keygen
		b.Needs(model.PackageObject(name))
	}
}

// readPair stats the key pair's files without reading them.
func (u *user) readPair(home string) (s pairState, err error) {
	s.path = u.pairPath(home)
	if s.directory, err = u.lookFor(path.Dir(s.path), disk.Directory); err != nil || s.directory.Kind == disk.Missing {
		return s, err
	}
	if s.private, err = u.env.Disk.Look(s.path); err != nil {
		return s, err
	}
	s.public, err = u.env.Disk.Look(s.path + ".pub")
	switch {
	case err != nil || s.isWhole():
	case s.public.Kind != disk.Missing: // do not overwrite a public key that other hosts may trust
		err = fmt.Errorf("%s is missing, but its public key is there: restore it, or remove %[1]s.pub to get a new pair", s.path)
	default:
		_, err = u.lookFor(s.path, disk.Regular)
	}
	return s, err
}

// comparePair plans the creation of the key pair's missing files.
func (c *comparison) comparePair(home string) error {
	if c.Owner != nil && home != c.assumeHome() { // claimPair declared the wrong paths, so `purge` would delete the pair
		if other, _ := model.ParseRef(c.Owner(model.PathObject(path.Join(home, keyDirectory)))); other.Type == "file" {
			return fmt.Errorf("%s manages the directory of the key pair, or a file in it: set home: %s, so that it leaves the pair alone", other, home)
		}
	}
	s, err := c.readPair(home)
	if s.private.Kind == disk.Regular {
		c.noteUselessKey(s.path, s.private)
	}
	if err != nil || s.isWhole() {
		return err
	}
	if s.directory.Kind == disk.Missing {
		c.leaveEntry(model.Outcome{Object: model.PathObject(path.Dir(s.path)), Directory: true}, directoryMode)
	}
	if s.private.Kind == disk.Missing {
		c.Differs("ssh_key_pair", "none", c.keyPair)
		c.Show("+", "private key "+s.path)
		c.leaveEntry(model.Outcome{Object: model.PathObject(s.path), Unknown: true, Private: true}, fileMode)
	} else {
		c.Differs("ssh_key_pair", "without its public key", c.keyPair)
	}
	c.Show("+", "public key "+s.path+".pub")
	c.leaveEntry(model.Outcome{Object: model.PathObject(s.path + ".pub"), Unknown: true}, publicMode)
	cmd := c.env.System([]string{"ssh-keygen"})
	if _, err := proc.LookPath(cmd.Argv[0], cmd.Dir, cmd.Path); err != nil && !c.Early && c.ahead.Doubt() == "" {
		c.Obstacles = append(c.Obstacles, fmt.Errorf("%w: declare the package openssh-client (Debian) or openssh", err))
	}
	return nil
}

// noteUselessKey adds a note if ssh would reject an existing private key because of its mode or owner.
func (c *comparison) noteUselessKey(name string, key disk.State) {
	if key.Mode&0o077 != 0 {
		c.Note(fmt.Sprintf("ssh ignores %s while its mode is %04o: run chmod 600 on it", name, key.Mode))
	}
	if c.Action != model.ActionCreate && key.UID != c.have.UID {
		c.Note(fmt.Sprintf("%s belongs to another user, so %s cannot use it: run chown %[2]s on it", name, c.name))
	}
}

// writePair creates the key pair's missing files. ssh-keygen runs in a root-owned temporary directory, since it would
// follow symlinks planted in the home.
func (u *user) writePair(ctx context.Context, account *passwd.User, effect *model.Effect) error {
	s, err := u.readPair(path.Clean(account.Home))
	if err != nil || s.isWhole() {
		return err
	}
	dir, err := os.MkdirTemp("", "settle-key-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	key := path.Join(dir, path.Base(s.path))
	if s.private.Kind == disk.Missing {
		err = u.writePrivateKey(ctx, key, s, account, effect)
	} else {
		err = u.copyKey(s, key)
	}
	if err != nil {
		return err
	}
	public, err := u.runKeygen(ctx, "-y", "-P", "", "-f", key)
	if err != nil {
		return fmt.Errorf("%w; restore %s.pub, or write it with ssh-keygen -y", err, s.path)
	}
	return u.put(s.path+".pub", account, effect, disk.NewFile{Kind: disk.Regular, Mode: new(publicMode), Was: &s.public, Content: copyText(public)})
}

// writePrivateKey generates a key at a temporary path, and copies it into the home.
func (u *user) writePrivateKey(ctx context.Context, key string, s pairState, account *passwd.User, effect *model.Effect) error {
	host, _ := os.Hostname() // only used in the key's comment
	if _, err := u.runKeygen(ctx, "-q", "-t", u.keyPair, "-N", "", "-C", u.name+"@"+cmp.Or(host, "localhost"), "-f", key); err != nil {
		return err
	}
	text, err := os.ReadFile(key)
	if err == nil && s.directory.Kind == disk.Missing {
		err = u.put(path.Dir(s.path), account, effect, disk.NewFile{Kind: disk.Directory, Mode: new(directoryMode), Was: &s.directory})
	}
	if err != nil {
		return err
	}
	return u.put(s.path, account, effect, disk.NewFile{Kind: disk.Regular, Mode: new(fileMode), Was: &s.private, Content: copyText(string(text))})
}

// copyKey copies the existing private key to a temporary path.
func (u *user) copyKey(s pairState, to string) error {
	r, err := u.env.Disk.Open(s.path)
	if err != nil {
		return err
	}
	defer r.Close()
	text, err := kit.ReadText(r, s.path, s.private.Size)
	if err != nil {
		return err
	}
	return os.WriteFile(to, []byte(text), os.FileMode(fileMode))
}

// runKeygen runs ssh-keygen and returns its output. It does not change the account, so its model.Effect is discarded.
func (u *user) runKeygen(ctx context.Context, args ...string) (string, error) {
	var effect model.Effect
	err := u.env.RunSystem(ctx, model.Stage{}, &effect, kit.Program{Argv: append([]string{"ssh-keygen"}, args...)})
	return strings.TrimSpace(effect.Output) + "\n", err
}

func copyText(text string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	}
}
