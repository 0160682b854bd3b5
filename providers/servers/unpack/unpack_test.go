package unpack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ulikunitz/xz"

	"github.com/settle-cm/settle/testdata/tier"
)

// unpackTar unpacks the entries of a tar archive that is made byte by byte, into
// a directory beside a file that must stay as it is.
func unpackTar(t *testing.T, o Options, headers ...tar.Header) (dir string, r Result, err error) {
	t.Helper()
	dir = t.TempDir()
	file, createErr := os.Create(filepath.Join(dir, "a.tar"))
	if createErr != nil {
		t.Fatal(createErr)
	}
	defer file.Close()
	w := tar.NewWriter(file)
	for i := range headers {
		h := headers[i]
		content := h.Uname // of these tests only
		h.Uname, h.Size = "", int64(len(content))
		if err := w.WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	o.Format = "tar"
	r, err = unpackFile(t, dir, file, o)
	return dir, r, err
}

func unpackFile(t *testing.T, dir string, file *os.File, o Options) (Result, error) {
	t.Helper()
	into := filepath.Join(dir, "tree")
	if err := os.Mkdir(into, 0o755); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(into)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	return Unpack(t.Context(), file, root, o)
}

func plainFile(name string) tar.Header {
	return tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o644, Uname: "text"}
}

func link(name, target string) tar.Header {
	return tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target}
}

func TestAttacksAreRefused(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		entries []tar.Header
		want    string
	}{
		"an absolute name":              {[]tar.Header{plainFile("/etc/x")}, "absolute"},
		"a name that leads out":         {[]tar.Header{plainFile("../x")}, "leads out"},
		"a name that leads out inside":  {[]tar.Header{plainFile("a/../../x")}, "leads out"},
		"a name through a link":         {[]tar.Header{link("l", "."), plainFile("l/x")}, "link or a file"},
		"an absolute link":              {[]tar.Header{link("l", "/etc")}, "may lead out"},
		"a link that leads out":         {[]tar.Header{link("a/l", "../../x")}, "may lead out"},
		"a link through a link":         {[]tar.Header{link("d", "."), link("e", "d/d/../..")}, "may lead out"},
		"a link up from a link":         {[]tar.Header{link("a/d", "."), link("a/e", "d/../x")}, "may lead out"},
		"a link up from nothing":        {[]tar.Header{link("a/e", "missing/../x")}, "may lead out"},
		"a link out and in again":       {[]tar.Header{link("e", "a/../../tree/x"), plainFile("a/x")}, "may lead out"},
		"a link without a target":       {[]tar.Header{link("e", "")}, "may lead out"},
		"a hard link to an absolute":    {[]tar.Header{{Name: "h", Typeflag: tar.TypeLink, Linkname: "/etc/passwd"}}, "leads out"},
		"a hard link through a link":    {[]tar.Header{link("l", "."), plainFile("x"), {Name: "h", Typeflag: tar.TypeLink, Linkname: "l/x"}}, "no file before"},
		"a hard link to itself":         {[]tar.Header{{Name: "h", Typeflag: tar.TypeLink, Linkname: "h"}}, "no file before"},
		"a hard link to a directory":    {[]tar.Header{plainFile("d/x"), {Name: "h", Typeflag: tar.TypeLink, Linkname: "d"}}, "no file before"},
		"a file as a directory":         {[]tar.Header{plainFile("x"), plainFile("x/y")}, "link or a file"},
		"a block device":                {[]tar.Header{{Name: "n", Typeflag: tar.TypeBlock}}, "device"},
		"an unknown type":               {[]tar.Header{{Name: "n", Typeflag: 'Z'}}, "unknown type"},
		"a name that leads back":        {[]tar.Header{plainFile("a/b/../c")}, "its name has .. in it"},
		"a name on two lines":           {[]tar.Header{plainFile("../a\nb\x1b[2J")}, `entry "../a\nb\x1b[2J": its name leads out`},
		"a name that is too long":       {[]tar.Header{plainFile(strings.Repeat("n/n", 2000))}, "longer than 4096 bytes"},
		"a name that is too deep":       {[]tar.Header{plainFile(strings.Repeat("d/", 300) + "x")}, "256 directories deep"},
		"more directories than entries": {[]tar.Header{plainFile("a/b/c/d/e/f")}, "more than 4 directories"},
		"a hard link that leads out":    {[]tar.Header{{Name: "h", Typeflag: tar.TypeLink, Linkname: "../x"}}, "leads out"},
		"a hard link to a link":         {[]tar.Header{link("l", "x"), {Name: "h", Typeflag: tar.TypeLink, Linkname: "l"}}, "no file before"},
		"a device":                      {[]tar.Header{{Name: "n", Typeflag: tar.TypeChar}}, "device"},
		"a pipe":                        {[]tar.Header{{Name: "p", Typeflag: tar.TypeFifo}}, "pipe"},
		"more bytes than allowed":       {[]tar.Header{plainFile("a"), plainFile("b"), plainFile("c")}, "more than 10 bytes"},
		"more entries than allowed":     {[]tar.Header{link("a", "x"), link("b", "x"), link("c", "x"), link("d", "x"), link("e", "x")}, "more than 4 entries"},
		"no entry":                      {nil, "no entry"},
		"a directory that becomes link": {[]tar.Header{plainFile("d/x"), link("d", ".")}, "directory before"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, _, err := unpackTar(t, Options{MaxEntries: 4, MaxBytes: 10}, tt.entries...)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v", err)
			}
		})
	}
}

func TestDangerousBitsAreDroppedWithAWarning(t *testing.T) {
	t.Parallel()
	h := plainFile("top/bin/su")
	h.Mode, h.Uid = 0o6777, 4711
	dir, r, err := unpackTar(t, Options{Strip: 1}, h, plainFile("outside"))
	if err != nil || len(r.Warnings) != 1 || !strings.Contains(r.Warnings[0], "bin/su") {
		t.Fatalf("%+v, %v", r, err)
	}
	info, err := os.Stat(filepath.Join(dir, "tree", "bin", "su"))
	if err != nil || info.Mode() != 0o755 {
		t.Errorf("%v, %v", info, err)
	}
	if _, err := os.Stat(filepath.Join(dir, "tree", "outside")); err == nil {
		t.Error("an entry with fewer elements than strip is unpacked")
	}
}

func TestTheLastOfTwoEntriesOfOneNameWins(t *testing.T) {
	t.Parallel()
	// a file after a link of its name must replace the link, not write through it
	victim := plainFile("victim")
	victim.Uname = "kept"
	dir, _, err := unpackTar(t, Options{}, victim, link("x", "victim"), plainFile("x"), plainFile("y"), link("y", "victim"),
		tar.Header{Name: "x", Typeflag: tar.TypeLink, Linkname: "victim"}, plainFile("x"))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"victim": "kept", "x": "text", "y": "kept"} {
		if text, err := os.ReadFile(filepath.Join(dir, "tree", name)); string(text) != want {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
}

func TestStripCountsALeadingDotAsTarDoes(t *testing.T) {
	t.Parallel()
	dir, _, err := unpackTar(t, Options{Strip: 1}, plainFile("./app/x"))
	if err == nil {
		_, err = os.Stat(filepath.Join(dir, "tree", "app", "x"))
	}
	if err != nil {
		t.Error(err)
	}
}

func TestNothingIsLeftAfterStrip(t *testing.T) {
	t.Parallel()
	_, _, err := unpackTar(t, Options{Strip: 3}, plainFile("a/b"))
	if err == nil || !strings.Contains(err.Error(), "none of its 1 entries is left after strip: 3") {
		t.Error(err)
	}
}

// unpackZip unpacks a zip archive with one entry.
func unpackZip(t *testing.T, h zip.FileHeader, content string, change func(archive []byte)) error {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	f, err := w.CreateHeader(&h)
	if err == nil {
		_, err = f.Write([]byte(content))
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	change(b.Bytes())
	_, err = unpackBytes(t, b.Bytes(), Options{Format: "zip", MaxEntries: 10, MaxBytes: 1000})
	return err
}

func TestAttacksInZipAreRefused(t *testing.T) {
	t.Parallel()
	linkHeader := zip.FileHeader{Name: "l"}
	linkHeader.SetMode(fs.ModeSymlink | 0o777)
	device := zip.FileHeader{Name: "d"}
	device.SetMode(fs.ModeDevice | 0o666)
	// replace changes a field in the central directory, whose fields are what counts
	replace := func(old, now string) func([]byte) {
		return func(archive []byte) { copy(archive[bytes.LastIndex(archive, []byte(old)):], now) }
	}
	keep := func([]byte) {}
	for name, tt := range map[string]struct {
		header  zip.FileHeader
		content string
		change  func([]byte)
		want    string
	}{
		"an absolute name":       {zip.FileHeader{Name: "/etc/x"}, "x", keep, "absolute"},
		"a name that leads out":  {zip.FileHeader{Name: "a/../../x"}, "x", keep, "leads out"},
		"a name with backslash":  {zip.FileHeader{Name: `..\x`}, "x", keep, "leads out"},
		"a link that leads out":  {linkHeader, "../etc", keep, "may lead out"},
		"a link of a megabyte":   {linkHeader, strings.Repeat("x", 1<<20), keep, "link is damaged"},
		"a device":               {device, "", keep, "device"},
		"more bytes than said":   {zip.FileHeader{Name: "x", Method: zip.Deflate}, strings.Repeat("x", 900), replace("\x84\x03\x00\x00", "\x03\x00\x00\x00"), "damaged"},
		"more bytes than taken":  {zip.FileHeader{Name: "x", Method: zip.Deflate}, strings.Repeat("x", 2000), keep, "more than 1000 bytes"},
		"another name elsewhere": {zip.FileHeader{Name: "good/good"}, "x", replace("good/good", "../../bad"), "leads out"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := unpackZip(t, tt.header, tt.content, tt.change); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Error(err)
			}
		})
	}
}

// unpackBytes unpacks an archive that is in memory.
func unpackBytes(t *testing.T, archive []byte, o Options) (dir string, err error) {
	t.Helper()
	dir = t.TempDir()
	name := filepath.Join(dir, "archive")
	if err := os.WriteFile(name, archive, 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	_, err = unpackFile(t, dir, file, o)
	return dir, err
}

func TestBombsEndEarly(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	tarred := tar.NewWriter(w)
	if err := tarred.WriteHeader(&tar.Header{Name: "zeros", Size: 1 << 30, Mode: 0o644}); err != nil {
		t.Fatal(err)
	}
	zeros := make([]byte, 1<<20)
	for range 4 { // cut, but the size is refused before
		if _, err := tarred.Write(zeros); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	_, err := unpackBytes(t, packed.Bytes(), Options{Format: "tar.gz", MaxBytes: 1 << 20, MaxEntries: 10})
	if err == nil || !strings.Contains(err.Error(), "more than 1048576 bytes") {
		t.Error(err)
	}

	// zeros behind the end of the archive are read for the checksum only, within the bounds
	packed.Reset()
	w = gzip.NewWriter(&packed)
	tarred = tar.NewWriter(w)
	err = errors.Join(tarred.WriteHeader(&tar.Header{Name: "x", Mode: 0o644}), tarred.Close())
	for range 4 {
		_, writeErr := w.Write(zeros)
		err = errors.Join(err, writeErr)
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	_, err = unpackBytes(t, packed.Bytes(), Options{Format: "tar.gz", MaxBytes: 1 << 20, MaxEntries: 10})
	if err == nil || !strings.Contains(err.Error(), "larger than settle unpacks") {
		t.Error(err)
	}
}

func TestXZDictionariesAreBounded(t *testing.T) {
	t.Parallel()
	var stream bytes.Buffer
	w, err := xz.NewWriter(&stream)
	if err == nil {
		_, err = w.Write([]byte("text"))
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	const dictionaryAt, gibibyte = 16, 36 // in the header of the first block
	greedy := bytes.Clone(stream.Bytes())
	greedy[dictionaryAt] = gibibyte
	for _, packed := range [][]byte{greedy, append(stream.Bytes(), greedy...)} {
		if _, err := unpackBytes(t, packed, Options{Format: "tar.xz"}); err == nil || !strings.Contains(err.Error(), "dictionary of 1024 MiB") {
			t.Error(err)
		}
	}
}

func TestCutArchivesAreErrors(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	w, err := xz.WriterConfig{DictCap: 1 << 16}.NewWriter(&packed)
	if err != nil {
		t.Fatal(err)
	}
	tarred := tar.NewWriter(w)
	if err := errors.Join(tarred.WriteHeader(&tar.Header{Name: "x", Mode: 0o644}), tarred.Close(), w.Close()); err != nil {
		t.Fatal(err)
	}
	for length := range packed.Len() {
		if _, err := unpackBytes(t, packed.Bytes()[:length], Options{Format: "tar.xz"}); err == nil {
			t.Errorf("%d of %d bytes are enough", length, packed.Len())
		}
	}
}

// An uncompressed archive may end at the end of a file, as it does for GNU tar, and
// nowhere else: not in the padding of a file either.
func TestCutTarIsAnErrorUnlessAFileEndsThere(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds")
	}
	t.Parallel()
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	for _, name := range []string{"a", "b"} {
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: 4}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte("text")); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	for length := tier.Choose(64, 1); length < packed.Len(); length += tier.Choose(64, 1) {
		_, err := unpackBytes(t, packed.Bytes()[:length], Options{Format: "tar"})
		if complete := length%1024 == 0 || length >= 2048 && length%512 == 0; (err == nil) != complete {
			t.Errorf("%d of %d bytes: %v", length, packed.Len(), err)
		}
	}
}

func TestAnErrorPageIsNoArchive(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ format, content, want string }{
		{"tar.gz", "<!DOCTYPE html>", `not a gzip file (starts with "<!DOC")`},
		{"tar", "<!DOCTYPE html>", `not a tar file (starts with "<!DOC")`},
		{"tar.gz", "", "the file is empty"},
		{"zip", "", "the file is empty"},
	} {
		dir := t.TempDir()
		name := filepath.Join(dir, "archive")
		if err := os.WriteFile(name, []byte(row.content), 0o600); err != nil {
			t.Fatal(err)
		}
		file, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		_, err = unpackFile(t, dir, file, Options{Format: row.format})
		if err == nil || err.Error() != row.want {
			t.Errorf("%s of %q: %v", row.format, row.content, err)
		}
	}
}
