package client

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
)

// notedProgram is a program with the place for its note.
type notedProgram struct {
	*testing.T
	path, note string
}

func newNotedProgram(t *testing.T) notedProgram {
	t.Helper()
	dir := t.TempDir()
	p := notedProgram{t, filepath.Join(dir, "settle"), filepath.Join(dir, "cache", "settle", "digest")}
	p.write(p.path, "first")
	return p
}

func (p notedProgram) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

// write gives each file the same mtime.
func (p notedProgram) write(path, text string) {
	p.must(os.WriteFile(path, []byte(text), 0o600))
	p.must(os.Chtimes(path, time.Time{}, time.Unix(1e9, 0)))
}

func (p notedProgram) readCtime() syscall.Timespec {
	var stat syscall.Stat_t
	p.must(syscall.Stat(p.path, &stat))
	return stat.Ctim
}

// expect checks that a command, an hour from now, takes the digest of a text.
func (p notedProgram) expect(text string) {
	p.Helper()
	file, err := os.Open(p.path)
	p.must(err)
	defer file.Close()
	got, err := findDigest(file, p.note, time.Now().Add(time.Hour))
	if got != site.Digest([]byte(text)) || err != nil {
		p.Errorf("got %s, %v; want the digest of %q", got, err, text)
	}
}

func TestNotedProgramIsNotRead(t *testing.T) {
	p := newNotedProgram(t)
	p.expect("first")
	unreadable, err := os.OpenFile(p.path, os.O_WRONLY, 0)
	p.must(err)
	defer unreadable.Close()
	if got, err := findDigest(unreadable, p.note, time.Now()); got != site.Digest([]byte("first")) || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestChangedProgramIsNoticed(t *testing.T) {
	p := newNotedProgram(t)
	p.expect("first")
	for before := p.readCtime(); p.readCtime() == before; { // the clock of files is coarse
		p.write(p.path, "other")
	}
	p.expect("other")
	p.write(p.path+".new", "third")
	p.must(os.Rename(p.path+".new", p.path))
	p.expect("third")
}

func TestYoungProgramGetsNoNote(t *testing.T) {
	p := newNotedProgram(t)
	file, err := os.Open(p.path)
	p.must(err)
	defer file.Close()
	_, err = findDigest(file, p.note, readStamp(file).changed.Add(time.Second))
	p.must(err)
	if _, err := os.Stat(p.note); err == nil {
		t.Error("there is a note, although the program could change and keep its times")
	}
}

func TestBadNoteOnlyCostsTheHash(t *testing.T) {
	p := newNotedProgram(t)
	p.expect("first")
	data, err := os.ReadFile(p.note)
	p.must(err)
	good, other := string(data), site.Digest([]byte("other"))
	for _, damaged := range []string{"", good[:40], other + good[len(other):]} {
		p.write(p.note, damaged)
		p.expect("first")
	}
	p.must(os.Remove(p.note))
	p.must(os.Mkdir(p.note, 0o700))
	p.expect("first")
	p.note = filepath.Join(p.path, "below a file")
	p.expect("first")
}

func TestNoNoteLiesInTheProject(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", filepath.Join(home, ".cache"))
	if got := findNote("/bin/settle", home); got != "" {
		t.Errorf("got %s for a project that is the home directory", got)
	}
	if got := findNote("/bin/settle", filepath.Join(home, "project")); filepath.Dir(got) != filepath.Join(home, ".cache", "settle") {
		t.Errorf("got %q for a project beside the cache", got)
	}
}
