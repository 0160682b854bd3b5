//go:build linux

package unpack

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

var archives = flag.Int("archives", 30, "how many random archives are compared with tar and unzip")

// programs compress a tar archive; the name is the ending of the archive.
var programs = map[string][]string{
	"tar": nil, "tar.gz": {"gzip"}, "tar.bz2": {"bzip2"}, "tar.zst": {"zstd", "-q"}, "tar.xz": {"xz", "-0", "--block-size=4096"},
}

// TestRandomArchivesAreUnpackedAsTarAndUnzipDo packs random trees with the system's
// own programs, and compares what these unpack with what Unpack does.
func TestRandomArchivesAreUnpackedAsTarAndUnzipDo(t *testing.T) {
	t.Parallel()
	formats := append(slices.Sorted(maps.Keys(programs)), "zip")
	for n := range *archives {
		format := formats[n%len(formats)]
		t.Run(fmt.Sprintf("%d %s", n, format), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			w := &randomTree{t: t, r: rand.New(rand.NewPCG(21, uint64(n))), root: filepath.Join(dir, "from"), zip: format == "zip"}
			strip := w.r.IntN(2)
			if format == "zip" {
				strip = 0
			}
			w.fill(strip == 1)
			file := pack(t, w, dir, format, strip)
			into := filepath.Join(dir, "tree")
			if _, err := unpackFile(t, dir, file, Options{Format: format, Strip: strip}); err != nil {
				t.Fatal(err)
			}
			want, got := listTree(t, filepath.Join(dir, "want")), listTree(t, into)
			if !slices.Equal(want, got) {
				t.Errorf("want\n%s\ngot\n%s", strings.Join(want, "\n"), strings.Join(got, "\n"))
			}
		})
	}
}

// pack makes the archive and unpacks it with the program of its format.
func pack(t *testing.T, w *randomTree, dir, format string, strip int) *os.File {
	t.Helper()
	name, want := filepath.Join(dir, "a."+format), filepath.Join(dir, "want")
	if err := os.Mkdir(want, 0o755); err != nil {
		t.Fatal(err)
	}
	if format == "zip" {
		run(t, w.root, "zip", "-q", "-r", "-y", name, ".")
		run(t, want, "unzip", "-q", name)
	} else {
		kind := []string{"gnu", "posix"}[w.r.IntN(2)]
		archive := filepath.Join(dir, "a")
		what := []string{"."}
		if strip == 1 {
			what = []string{"top"}
		}
		run(t, w.root, "tar", append([]string{"--sparse", "--format=" + kind, "-cf", archive}, what...)...)
		run(t, want, "tar", "--no-same-owner", "-p", fmt.Sprintf("--strip-components=%d", strip), "-xf", archive)
		if program := programs[format]; program != nil {
			run(t, dir, program[0], append(program[1:], archive)...)
		}
		packed, err := filepath.Glob(archive + "*")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range packed {
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && (programs[format] == nil) == (path == archive) {
				name = path
			}
		}
	}
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() }) // it was read
	return file
}

func run(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		t.Skipf("%s is not installed", name) // .ci/run installs it
	}
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "LC_ALL=C.UTF-8", "TZ=UTC")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
}

// randomTree makes files, directories and links of all kinds that archives have.
type randomTree struct {
	t     *testing.T
	r     *rand.Rand
	root  string
	zip   bool // has no hard links, and no names that unzip changes
	dirs  []string
	files []string
}

func (w *randomTree) fill(top bool) {
	w.make(os.MkdirAll(w.root, 0o755))
	w.dirs = []string{"."}
	if top {
		w.make(os.Mkdir(filepath.Join(w.root, "top"), 0o755))
		w.dirs = []string{"top"}
	}
	w.addFile()
	for range 3 + w.r.IntN(12) {
		[]func(){w.addFile, w.addFile, w.addDirectory, w.addDirectory, w.addSymlink, w.addHardlink}[w.r.IntN(6)]()
	}
}

func (w *randomTree) make(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// newPath returns a free path. Names are short, long, of any script, or look like options.
func (w *randomTree) newPath() string {
	names := []string{"a", "-rf", "with space", "ünï-文字-🙂", strings.Repeat("long", 30), strings.Repeat("é", 100), "UPPER", "upper", ".hidden", "~", "%s$x'\"*"}
	if !w.zip {
		names = append(names, "two\nlines", `back\slash`, "\x1b[31m", "not\xffutf8")
	}
	name := names[w.r.IntN(len(names))]
	return filepath.Join(w.dirs[w.r.IntN(len(w.dirs))], fmt.Sprintf("%s%d", name, len(w.dirs)+len(w.files)))
}

func (w *randomTree) addFile() {
	path := w.newPath()
	content := bytes.Repeat([]byte{byte(w.r.Uint32()), 'x'}, []int{0, 1, 300, 5000}[w.r.IntN(4)])
	name := filepath.Join(w.root, path)
	if w.r.IntN(5) == 0 { // with holes
		f, err := os.Create(name)
		w.make(err)
		_, err = f.WriteAt([]byte("middle"), 700_000)
		w.make(err)
		w.make(f.Truncate(900_000))
		w.make(f.Close())
	} else {
		w.make(os.WriteFile(name, content, 0o600))
	}
	modes := []fs.FileMode{0o644, 0o755, 0o400, 0o777, 0o666 | fs.ModeSetuid, 0o755 | fs.ModeSetgid}
	w.make(os.Chmod(name, modes[w.r.IntN(len(modes))]))
	w.files = append(w.files, path)
}

func (w *randomTree) addDirectory() {
	path := w.newPath()
	w.make(os.Mkdir(filepath.Join(w.root, path), 0o755))
	w.make(os.Chmod(filepath.Join(w.root, path), []fs.FileMode{0o755, 0o700, 0o777 | fs.ModeSticky}[w.r.IntN(3)]))
	w.dirs = append(w.dirs, path)
}

// addSymlink makes a link to something that may exist, also by way of "..".
func (w *randomTree) addSymlink() {
	path := w.newPath()
	all := append(slices.Clone(w.files), w.dirs...)
	target, err := filepath.Rel(filepath.Dir(path), all[w.r.IntN(len(all))])
	w.make(err)
	switch dir := w.dirs[len(w.dirs)-1]; {
	case w.r.IntN(4) == 0:
		target = "missing"
	case w.r.IntN(3) == 0 && filepath.Dir(dir) == filepath.Dir(path) && dir != "." && dir != "top":
		target = filepath.Base(dir) + "/../" + target
	}
	w.make(os.Symlink(target, filepath.Join(w.root, path)))
	w.files = append(w.files, path)
}

func (w *randomTree) addHardlink() {
	path, old := w.newPath(), w.files[0] // a regular file
	if !w.zip {
		w.make(os.Link(filepath.Join(w.root, old), filepath.Join(w.root, path)))
		w.files = append(w.files, path)
	}
}

// listTree returns a line for each entry, without the rights that Unpack never gives.
func listTree(t *testing.T, root string) (lines []string) {
	t.Helper()
	first := map[uint64]string{} // names by inode, to compare hard links
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		line := fmt.Sprintf("%q %s", strings.TrimPrefix(path, root), info.Mode().Type())
		switch {
		case e.IsDir():
			line += fmt.Sprintf(" %o", info.Mode().Perm()&^0o022)
		case info.Mode().IsRegular():
			content, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			inode := info.Sys().(*syscall.Stat_t).Ino
			if first[inode] == "" {
				first[inode] = path[len(root):]
			}
			line += fmt.Sprintf(" %o %d %x %d %q", info.Mode().Perm()&^0o022, len(content), sha256.Sum256(content), info.ModTime().Unix(), first[inode])
		default:
			target, err := os.Readlink(path)
			if err != nil {
				return err
			}
			line += " " + target
		}
		lines = append(lines, line)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}
