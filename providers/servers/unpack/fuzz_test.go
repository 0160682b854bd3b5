package unpack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
)

// FuzzUnpack checks that nothing of a damaged or hostile archive gets out of the
// directory, neither while it is unpacked nor by a link that is left.
func FuzzUnpack(f *testing.F) {
	names := []string{"tar", "tar.gz", "tar.bz2", "tar.zst", "tar.xz", "zip"}
	for i, seed := range fuzzSeeds(f) {
		f.Add(seed, i)
	}
	f.Fuzz(func(t *testing.T, archive []byte, format int) {
		if format < 0 || format >= len(names) {
			return
		}
		dir, err := unpackBytes(t, archive, Options{Format: names[format], MaxEntries: 50, MaxBytes: 1 << 20})
		if beside, _ := os.ReadDir(dir); len(beside) != 2 { // the archive and the tree
			t.Errorf("%v", beside)
		}
		if err != nil {
			return // the tree is thrown away
		}
		tree := filepath.Join(dir, "tree")
		root, err := os.OpenRoot(tree)
		if err != nil {
			t.Fatal(err)
		}
		defer root.Close()
		err = fs.WalkDir(root.FS(), ".", func(path string, e fs.DirEntry, err error) error {
			if err != nil || e.Type()&fs.ModeSymlink == 0 {
				return err
			}
			if end, err := filepath.EvalSymlinks(filepath.Join(tree, path)); err == nil {
				if rel, err := filepath.Rel(tree, end); err != nil || !filepath.IsLocal(rel) {
					t.Errorf("%q leads to %s", path, end)
				}
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
}

// fuzzSeeds returns a small archive of some formats, in the order of the names.
func fuzzSeeds(f *testing.F) [][]byte {
	var plain, zst, lzma, zipped bytes.Buffer
	w := tar.NewWriter(&plain)
	for _, h := range []tar.Header{
		{Name: "d/", Typeflag: tar.TypeDir, Mode: 0o755}, {Name: "d/x", Mode: 0o644},
		{Name: "d/l", Typeflag: tar.TypeSymlink, Linkname: "../d/x"}, {Name: "h", Typeflag: tar.TypeLink, Linkname: "d/x"},
	} {
		if err := w.WriteHeader(&h); err != nil {
			f.Fatal(err)
		}
	}
	z, err := zstd.NewWriter(&zst)
	if err != nil {
		f.Fatal(err)
	}
	x, err := xz.NewWriter(&lzma)
	if err != nil {
		f.Fatal(err)
	}
	zipWriter := zip.NewWriter(&zipped)
	entry, err := zipWriter.Create("d/x")
	if err != nil {
		f.Fatal(err)
	}
	for _, write := range []func() error{
		w.Close,
		func() error { _, err := z.Write(plain.Bytes()); return err }, z.Close,
		func() error { _, err := x.Write(plain.Bytes()); return err }, x.Close,
		func() error { _, err := entry.Write([]byte("text")); return err }, zipWriter.Close,
	} {
		if err := write(); err != nil {
			f.Fatal(err)
		}
	}
	return [][]byte{plain.Bytes(), nil, nil, zst.Bytes(), lzma.Bytes(), zipped.Bytes()}
}
