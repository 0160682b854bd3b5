package unpack

import (
	"archive/zip"
	"compress/bzip2"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/klauspost/compress/flate"

	"github.com/settle-cm/settle/providers/bounded"
)

const (
	encrypted    = 0x1     // in the flags of an entry
	zipBzip2     = 12      // a method of compression
	zipDeflate64 = 9       // a method that no library of settle reads
	maxLinkText  = 4 << 10 // bytes of a link's target
)

// hasZipDirectory reports whether a file ends as a zip archive does.
func hasZipDirectory(archive *os.File) bool {
	info, err := archive.Stat()
	if err == nil {
		_, err = zip.NewReader(archive, info.Size())
	}
	return err == nil
}

// addZip unpacks a zip archive. Only its central directory counts: the headers before
// each file may say something else, and programs that read them would be misled.
func (t *tree) addZip(archive *os.File) error {
	info, err := archive.Stat()
	if err != nil {
		return err
	}
	z, err := zip.NewReader(archive, info.Size())
	if errors.Is(err, zip.ErrFormat) {
		return errors.New("the archive is cut short, or no zip archive")
	}
	if err != nil {
		return describeDamage(err)
	}
	z.RegisterDecompressor(zip.Deflate, flate.NewReader)
	z.RegisterDecompressor(zipBzip2, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })
	for _, f := range z.File {
		if err := t.addZipEntry(f); err != nil {
			return err
		}
	}
	return nil
}

// addZipEntry turns a header into an entry. Zip has no field for links: their target is
// the content of the entry.
func (t *tree) addZipEntry(f *zip.File) error {
	name := zipName(&f.FileHeader)
	e := entry{name: name, mode: zipMode(&f.FileHeader, name), size: int64(f.UncompressedSize64), modified: f.Modified}
	switch {
	case name == "/": // some programs list the top directory
		return nil
	case t.Strip > 0 && strings.HasPrefix(name, "__MACOSX/"): // Finder's attributes, which strip would mix with the files
		return nil
	case f.Flags&encrypted != 0:
		return t.refuse(name, "it is encrypted")
	case e.size < 0:
		return t.refuse(name, "its size is damaged")
	}
	switch e.mode & fs.ModeType {
	case fs.ModeDir:
		e.kind = directory
		return t.add(e)
	case 0, fs.ModeSymlink:
	default:
		return t.refuse(name, "it is a device or a pipe")
	}
	if f.Method == zipDeflate64 {
		return t.refuse(name, "it is compressed with Deflate64, which settle cannot read: unpack the archive with unzip in an exec")
	}
	r, err := f.Open()
	if err != nil {
		return t.refuse(name, err.Error())
	}
	defer r.Close()
	if e.mode&fs.ModeSymlink == 0 {
		e.kind, e.content = regular, r
		return t.add(e)
	}
	text, err := bounded.Read(r, maxLinkText)
	if err != nil {
		return t.refuse(name, "its link is damaged")
	}
	e.kind, e.target, e.size = symlink, string(text), 0
	return t.add(e)
}
