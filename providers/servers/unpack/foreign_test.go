package unpack

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// listModes returns the paths that were unpacked below dir, each with its mode.
func listModes(t *testing.T, dir string) []string {
	t.Helper()
	var list []string
	err := fs.WalkDir(os.DirFS(filepath.Join(dir, "tree")), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		info, err := e.Info()
		if err == nil {
			list = append(list, fmt.Sprintf("%s %o", path, info.Mode().Perm()))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func TestZipsOfOtherSystems(t *testing.T) {
	t.Parallel()
	const unix = 3 << 8
	unicodePath := func(plain, name string) []byte {
		field := binary.LittleEndian.AppendUint16([]byte{0x75, 0x70}, uint16(5+len(name)))
		return append(binary.LittleEndian.AppendUint32(append(field, 1), crc32.ChecksumIEEE([]byte(plain))), name...)
	}
	finder := []zip.FileHeader{{Name: "tool/tool", CreatorVersion: unix, ExternalAttrs: 0o100755 << 16}, {Name: "__MACOSX/tool/._tool"}}
	for name, tt := range map[string]struct {
		entries []zip.FileHeader
		strip   int
		want    []string
	}{
		"Java":                 {[]zip.FileHeader{{Name: "lib/"}, {Name: "lib/a"}}, 0, []string{"lib 755", "lib/a 644"}},
		"Unix without modes":   {[]zip.FileHeader{{Name: "lib/", CreatorVersion: unix}}, 0, []string{"lib 755"}},
		"read-only":            {[]zip.FileHeader{{Name: "d/", ExternalAttrs: 0x11}, {Name: "d/a", ExternalAttrs: 0x21}}, 0, []string{"d 755", "d/a 444"}},
		"PowerShell":           {[]zip.FileHeader{{Name: `site\empty\`}, {Name: `site\a`}}, 0, []string{"site 755", "site/a 644", "site/empty 755"}},
		"a backslash of Unix":  {[]zip.FileHeader{{Name: `a\x2db.mount`, CreatorVersion: unix}}, 0, []string{`a\x2db.mount 644`}},
		"code page 437":        {[]zip.FileHeader{{Name: "Men\x81 \xe1\xfd", NonUTF8: true}}, 0, []string{"Menü ß² 644"}},
		"UTF-8 without a flag": {[]zip.FileHeader{{Name: "Menü", NonUTF8: true}}, 0, []string{"Menü 644"}},
		"a Unicode path":       {[]zip.FileHeader{{Name: "\x8f", NonUTF8: true, Extra: unicodePath("\x8f", "П")}}, 0, []string{"П 644"}},
		"a void Unicode path":  {[]zip.FileHeader{{Name: "new", Extra: unicodePath("old", "öld")}}, 0, []string{"new 644"}},
		"the top directory":    {[]zip.FileHeader{{Name: "/"}, {Name: "a"}}, 0, []string{"a 644"}},
		"Finder, with strip":   {finder, 1, []string{"tool 755"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var b bytes.Buffer
			w := zip.NewWriter(&b)
			for _, h := range tt.entries {
				if _, err := w.CreateHeader(&h); err != nil {
					t.Fatal(err)
				}
			}
			if err := w.Close(); err != nil {
				t.Fatal(err)
			}
			dir, err := unpackBytes(t, b.Bytes(), Options{Format: "zip", Strip: tt.strip})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, listModes(t, dir)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestArchivesAsProgramsWriteThem(t *testing.T) {
	t.Parallel()
	const pad = " >out; truncate -s %10240 out; cat out"
	for name, tt := range map[string]struct{ script, name, file, fails string }{
		"padded gzip":          {script: "tar -cz a" + pad, name: "x.tar.gz"},
		"padded bzip2":         {script: "tar -c a | bzip2" + pad, name: "x.tar.bz2"},
		"padded gzip members":  {script: "tar -cf t a; (head -c 600 t | gzip; tail -c +601 t | gzip)" + pad, name: "x.tgz"},
		"padded zstd":          {script: "tar -c a | zstd -q" + pad, name: "x.tar.zst"},
		"data after zstd":      {script: "tar -c a | zstd -q" + pad + " a", name: "x.tar.zst", fails: "other data follows its end"},
		"data after the zeros": {script: "tar -cz a" + pad + " a", name: "x.tgz", fails: "other data follows its end"},
		"pzstd":                {script: "tar -c a | pzstd -qc", name: "x.tar.zst"},
		"a long window":        {script: "tar -c a | zstd -q --long=30", name: "x.tar.zst", fails: "zstd --long"},
		"xz with a filter":     {script: "tar -c a | xz --x86 --lzma2=preset=0", name: "x.tar.xz"},
		"the same, and cut":    {script: "tar -c a | xz --x86 --lzma2=preset=0 >z; head -c -8 z", name: "x.tar.xz", fails: "Unexpected end of input"},
		"a volume label":       {script: "tar -c --label=backup a", name: "x.tar"},
		"gzip by content":      {script: "tar -cz a", name: "tarball"},
		"xz by content":        {script: "tar -c a | xz -0", name: "download"},
		"tar by content":       {script: "tar -c a", name: "decompressed.tar.gz"},
		"zip by content":       {script: "zip -q - a", name: "app.war"},
		"zip with bzip2":       {script: "zip -qZ bzip2 z.zip a; cat z.zip", name: "x.zip"},
		"zip after a script":   {script: "zip -q z.zip a; echo '#!/bin/sh'; cat z.zip", name: "app.jar"},
		"a single gzip":        {script: "gzip <a", name: "tool_1.2.gz", file: "tool_1.2"},
		"a single bzip2":       {script: "bzip2 <a", name: "tool.bz2", file: "tool"},
		"a single zstd":        {script: "zstd -q <a", name: "tool", file: "tool"},
		"a cut single file":    {script: "gzip <a >z; head -c 900 z", name: "tool.gz", fails: "cut short"},
		"a large single file":  {script: "cat a a a | gzip", name: "tool.gz", fails: "more than 10000 bytes"},
		"no tar in a tar.gz":   {script: "gzip <a", name: "x.tar.gz", fails: "not a tar archive"},
		"a page":               {script: "echo '<html>'", name: "download", fails: `not a tar, zip, gzip, bzip2, xz or zstd file (starts with "<html")`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, program := range []string{"bzip2", "pzstd", "xz", "zip", "zstd", "truncate"} {
				if _, err := exec.LookPath(program); err != nil && strings.Contains(tt.script, program) {
					t.Skip(err)
				}
			}
			pack := exec.Command("sh", "-ec", "seq 1000 >a; "+tt.script)
			pack.Dir = t.TempDir()
			packed, err := pack.Output()
			if err != nil {
				t.Fatal(err)
			}
			dir, err := unpackBytes(t, packed, Options{Format: Format(tt.name), Name: tt.name, MaxBytes: 10_000})
			if err != nil || tt.fails != "" {
				if err == nil || tt.fails == "" || !strings.Contains(err.Error(), tt.fails) {
					t.Fatalf("error %v, want %q", err, tt.fails)
				}
				return
			}
			if tt.file == "" {
				tt.file = "a"
			}
			if text, err := os.ReadFile(filepath.Join(dir, "tree", tt.file)); !bytes.HasSuffix(text, []byte("999\n1000\n")) {
				t.Errorf("%d bytes, %v", len(text), err)
			}
		})
	}
}

func TestDeflate64IsRefusedByName(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	_, err := w.CreateRaw(&zip.FileHeader{Name: "a", Method: zipDeflate64})
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := unpackBytes(t, packed.Bytes(), Options{Format: "zip"}); err == nil || !strings.Contains(err.Error(), "Deflate64") {
		t.Errorf("got %v", err)
	}
}
