package client

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/spool"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/providers/bounded"
)

// DistVariable is the environment variable that names a directory of release archives or binaries, for hosts on other platforms.
const DistVariable = "SETTLE_DIST_DIR"

// Programs finds a suitable settle binary for each host. Each binary is read once.
type Programs struct {
	version, dist string
	own           func() (*program, error)

	mu     sync.Mutex
	others map[platform]func() (*program, error)
}

// NewPrograms returns a Programs that offers the running binary, and the archives or binaries for version in dist, which may be
// "". It starts hashing the running binary in the background, which is faster than a login. project is the directory sent
// to the hosts.
func NewPrograms(version, dist, project string) *Programs {
	own := sync.OnceValues(func() (*program, error) { return readOwn(project) })
	p := &Programs{version: version, dist: dist, own: own, others: map[platform]func() (*program, error){}}
	go func() { _, _ = p.own() }() // Programs.start reports the error
	return p
}

// platform is a GOOS and GOARCH pair.
type platform struct{ os, arch string }

var platformWord = model.Pattern(`^[a-z0-9_]{1,20}$`)

// parsePlatform parses the output of uname -sm.
func parsePlatform(system, machine string) (platform, error) {
	names := map[string]string{"x86_64": "amd64", "aarch64": "arm64", "armv6l": "arm", "armv7l": "arm", "i686": "386", "loongarch64": "loong64"}
	p := platform{strings.ToLower(system), cmp.Or(names[machine], machine)}
	if !platformWord().MatchString(p.os) || !platformWord().MatchString(p.arch) { // both become part of a file path
		return p, fmt.Errorf("settle does not run on %.40q", system+" "+machine)
	}
	return p, nil
}

type program struct {
	digest     string
	read       func() io.Reader // returns a new reader for the binary
	size       int64
	compressed func() (*spool.Spool, error)
}

func newProgram(read func() io.Reader, size int64, digest string) *program {
	p := &program{digest: digest, read: read, size: size}
	p.compressed = sync.OnceValues(func() (*spool.Spool, error) { return spool.Compress(read()) })
	return p
}

// open returns a reader for the binary, and its size.
func (p *program) open(isCompressed bool) (io.Reader, int64, error) {
	if !isCompressed {
		return p.read(), p.size, nil
	}
	packed, err := p.compressed()
	if err != nil {
		return nil, 0, err
	}
	return packed.Reader(), packed.Size(), nil
}

func readOwn(project string) (*program, error) {
	var file *os.File // kept open, because an upgrade may replace the binary during a run
	path, err := os.Executable()
	if err == nil {
		file, err = os.Open(path)
	}
	if err != nil {
		return nil, fmt.Errorf("read this program: %w", err)
	}
	info, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("read this program: %w", err)
	}
	digest, err := findDigest(file, findNote(path, project), time.Now())
	read := func() io.Reader { return io.NewSectionReader(file, 0, info.Size()) }
	return newProgram(read, info.Size(), digest), err
}

// archive returns the base name of a platform's release archive, as written by .packaging/build. A plain binary has the same name.
func (p *Programs) archive(of platform) string {
	return fmt.Sprintf("settle_%s_%s_%s", p.version, of.os, of.arch)
}

func (p *Programs) fromDist(of platform) (*program, error) {
	p.mu.Lock()
	if p.others[of] == nil {
		p.others[of] = sync.OnceValues(func() (*program, error) {
			data, hash := &spool.Spool{}, sha256.New()
			if err := p.copyFromDist(io.MultiWriter(data, hash), of); err != nil {
				return nil, err
			}
			return newProgram(data.Reader, data.Size(), hex.EncodeToString(hash.Sum(nil))), nil
		})
	}
	read := p.others[of]
	p.mu.Unlock()
	return read()
}

// copyFromDist writes a platform's binary to w, from the release archive or, if there is none, from a plain file.
func (p *Programs) copyFromDist(w io.Writer, of platform) error {
	name := p.archive(of) + ".tar.gz"
	err := copyFromArchive(w, filepath.Join(p.dist, name), p.archive(of)+"/bin/settle")
	if errors.Is(err, os.ErrNotExist) {
		name = p.archive(of)
		err = copyFromFile(w, filepath.Join(p.dist, name))
	}
	switch {
	case errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("%s (%s) has neither %s.tar.gz nor %[3]s; %s", p.dist, DistVariable, name, p.adviseBuild(of))
	case err != nil:
		return fmt.Errorf("read %s in %s (%s): %w", name, p.dist, DistVariable, model.WithoutPath(err))
	}
	return nil
}

// adviseBuild returns the advice to build a platform's binary where copyFromDist finds it.
func (p *Programs) adviseBuild(of platform) string {
	output := `"$` + DistVariable + `"/` + p.archive(of)
	if dir, err := filepath.Abs(p.dist); err == nil && p.dist != "" { // the build runs in another directory
		output = shelltext.Quote(filepath.Join(dir, p.archive(of)))
	}
	return fmt.Sprintf("to build the binary, run this in a checkout of settle %s: CGO_ENABLED=0 GOOS=%s GOARCH=%s go build -ldflags='-s -w' -o %s ./cmd/settle",
		p.version, of.os, of.arch, output)
}

// copyFromFile writes a binary to w.
func copyFromFile(w io.Writer, path string) error {
	switch info, err := os.Stat(path); {
	case err != nil:
		return err
	case !info.Mode().IsRegular() || info.Size() == 0: // the host's shell would run an empty file as a script
		return errors.New("it is not a binary; replace it with the binary or the release archive")
	case info.Size() > bounded.Data:
		return fmt.Errorf("it is larger than %d MiB", bounded.Data>>20)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(w, file)
	return err
}

// copyFromArchive writes one entry of a tar.gz to w.
func copyFromArchive(w io.Writer, path, name string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	plain, err := gzip.NewReader(file)
	if err != nil {
		return err
	}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return errors.New("it has no " + name)
		case err != nil:
			return err
		case header.Name == name && header.Size > bounded.Data:
			return fmt.Errorf("%s is larger than %d MiB", name, bounded.Data>>20)
		case header.Name == name:
			_, err := io.CopyN(w, archive, header.Size)
			_, damage := io.Copy(io.Discard, plain) // read to the end to verify the gzip checksum
			return cmp.Or(err, damage)
		}
	}
}

// start launches settle on a host. It tries the running binary, then an installed binary of the same version, then a
// binary from SETTLE_DIST_DIR. system is the host description that start.sh printed.
func (p *Programs) start(c *conn, system []string) error {
	host, err := parsePlatform(system[0], system[1])
	if err != nil {
		return err
	}
	s := starter{conn: c, hasGzip: system[2] == "gzip"}
	if host == (platform{runtime.GOOS, runtime.GOARCH}) {
		s.offer(p.own, "")
	}
	s.order("installed " + wire.Identity(p.version))
	if p.dist != "" {
		s.offer(func() (*program, error) { return p.fromDist(host) }, wire.Identity(p.version))
	}
	switch {
	case s.isReady || s.err != nil:
		return s.err
	case s.refusal != "" && p.dist != "":
		return fmt.Errorf("%s of %s cannot be used there (%s); install settle %s on the host if its file system is noexec; otherwise, %s",
			p.archive(host), DistVariable, s.refusal, p.version, p.adviseBuild(host))
	case s.refusal != "":
		return fmt.Errorf("the program does not run there (%s); if its file system is noexec, install settle %s on the host", s.refusal, p.version)
	}
	return fmt.Errorf("the host is %s/%s, and this settle is for %s/%s: install settle %s there, or set %s to a directory with %s.tar.gz of that release, or with the binary; %s",
		host.os, host.arch, runtime.GOOS, runtime.GOARCH, p.version, DistVariable, p.archive(host), p.adviseBuild(host))
}

// starter sends commands to start.sh until settle is running or an error occurs.
type starter struct {
	*conn
	hasGzip bool
	isReady bool
	refusal string // why an uploaded binary did not run
	err     error
}

func (s *starter) isOver() bool { return s.isReady || s.err != nil }

func (s *starter) order(line string) { s.exchange(strings.NewReader(line + "\n")) }

func (s *starter) exchange(data io.Reader) {
	if s.isOver() {
		return
	}
	s.stream(data)
	answer, err := s.next()
	s.isReady, s.err = string(answer) == "ready", err
}

// offer starts the binary that read returns. If identity is not "", the binary must have that wire.Identity.
func (s *starter) offer(read func() (*program, error), identity string) {
	if s.isOver() {
		return
	}
	var p *program
	if p, s.err = read(); s.err != nil {
		return
	}
	if s.order("kept " + p.digest + " " + identity); s.isOver() {
		return
	}
	data, size, err := p.open(s.hasGzip)
	if s.err = err; err != nil {
		return
	}
	s.order(fmt.Sprintf("take %s %d", p.digest, size))
	s.exchange(data)
	if s.order("start " + p.digest + " " + identity); !s.isOver() {
		s.refusal = cmp.Or(model.LastLine(s.noise.take()), "it ended without a message")
	}
}
