//go:build linux

package catalogue_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// packing prepares each row of TestUnpackArtifact. It creates the tree top, and defines craft, which writes an archive
// that tar and zip would not write. Each argument of craft is a file NAME, a symlink NAME>TARGET or a hard link NAME=TARGET.
const packing = `PATH=/usr/bin:/bin
mkdir -p top/bin; echo program >top/bin/run; echo text >top/read; chmod 4700 top/bin/run; chmod 666 top/read
craft() { python3 -ISc '
import io, re, sys, tarfile, zipfile
kind, *entries = sys.argv[1:]
with (zipfile.ZipFile if kind == "zip" else tarfile.open)("artifact", "w") as archive:
    for entry in entries:
        name, sign, target = re.fullmatch("([^>=]*)([>=]?)(.*)", entry).groups()
        if kind == "zip":
            info = zipfile.ZipInfo(name)
            info.external_attr = (0o120777 if sign else 0o100755) << 16
            archive.writestr(info, target or "content")
        else:
            info = tarfile.TarInfo(name)
            info.type, info.linkname = {"": tarfile.REGTYPE, ">": tarfile.SYMTYPE, "=": tarfile.LNKTYPE}[sign], target
            archive.addfile(info, io.BytesIO())
' "$@"; }
overwrite() { printf XXXX | dd of=artifact bs=1 seek="$1" conv=notrunc status=none; }
`

const (
	wholeTree    = "top/bin/run 755 8, top/read 644 5"
	strippedTree = "bin/run 755 8, read 644 5"
	outside      = "leads outside the directory"
	damaged      = "it is damaged"
)

var artifacts = []struct {
	name, pack  string
	file        string // the name of the artifact; by default web
	source      string // the name of its file, if code.name replaces it
	strip       int
	want, fault string // the unpacked files and links, or a part of the message
}{
	{name: "tar", pack: "tar -cf artifact top", want: wholeTree},
	{name: "gzip, whatever its name", pack: "tar -czf artifact top", file: "web.zip", want: wholeTree},
	{name: "bzip2", pack: `tar -c top | python3 -c 'import bz2, sys; bz2.open("artifact", "w").write(sys.stdin.buffer.read())'`, want: wholeTree},
	{name: "xz", pack: `tar -c top | python3 -c 'import lzma, sys; lzma.open("artifact", "w").write(sys.stdin.buffer.read())'`, want: wholeTree},
	{name: "zip", pack: "python3 -m zipfile -c artifact top", want: wholeTree},
	{name: "a program", pack: "echo program >artifact", want: "web 755 8"},
	{name: "a jar", pack: "craft zip a", file: "web.jar", want: "web.jar 755 107"},
	{name: "a war", pack: "craft zip a", file: "web.WAR", want: "web.WAR 755 107"},
	{name: "a jar with another name", pack: "craft zip a", source: "s-1.0.jar", want: "web 755 107"},
	{name: "UTF-8 in a zip", pack: "craft zip ├╢", want: "├╢ 755 7"},
	{name: "UTF-8 without the flag, as Debian's zip writes it", pack: `craft zip grXXe; LC_ALL=C sed -i 's/XX/ö/g' artifact`, want: "gröe 755 7"},
	{name: "cp437 in a zip", pack: `craft zip grXe; LC_ALL=C sed -i 's/grX/gr\x94/g' artifact`, want: "gröe 755 7"},
	{name: "zstd", pack: `printf '\050\265\057\375' >artifact`, fault: "zstd is not supported"},
	{name: "a compressed program", pack: "gzip <top/bin/run >artifact", fault: "is compressed, but is no tar archive"},
	{name: "a large compressed program", pack: "gzip </bin/sh >artifact", fault: "deploy the uncompressed file"},
	{name: "a compressed tar of V7", pack: "tar --format=v7 -czf artifact top", want: wholeTree},
	{name: "an empty compressed archive", pack: "tar -czf artifact -T /dev/null", fault: "it has no file"},
	{name: "a page in place of an archive", pack: "echo '<html>' >artifact", file: "web.tar.gz", fault: "has the name of an archive"},
	{name: "an empty file", pack: ": >artifact", fault: "it is empty"},
	{name: "an empty archive", pack: "craft zip", fault: "it has no file"},

	{name: "strip of tar", pack: "tar -czf artifact top", strip: 1, want: strippedTree},
	{name: "strip of zip", pack: "python3 -m zipfile -c artifact top", strip: 1, want: strippedTree},
	{name: "a leading dot", pack: "tar -cf artifact -C top .", want: strippedTree},
	{name: "strip counts a leading dot", pack: "tar -cf artifact ./top", strip: 2, want: strippedTree},
	{name: "strip of a file at the top", pack: "tar -cf artifact -C top bin read", strip: 1, fault: "but 'read' is not"},
	{name: "strip of a symlink at the top", pack: "craft zip t/a 'b>t/a'", strip: 1, fault: "but 'b' is not"},
	{name: "strip of a hard link at the top", pack: "craft tar t/a b=t/a", strip: 1, fault: "but 'b' is not"},
	{name: "strip of two top directories", pack: "craft tar bin/x lib/x", strip: 1, fault: "but 'lib/x' is not: lower or remove strip"},
	{name: "strip of a dot and another directory", pack: "craft tar ./x lib/x", strip: 1, fault: "but 'lib/x' is not"},
	{name: "strip of metadata from macOS", pack: "craft tar ._t t/a", strip: 1, fault: "COPYFILE_DISABLE=1"},
	{name: "strip of a program", pack: "echo program >artifact", strip: 1, fault: "remove strip"},

	{name: "links", pack: "craft tar t/a 't/b/c>../a' t/d=t/a", strip: 1, want: "a 644 0, b/c > ../a, d 644 0"},
	{name: "a link in a zip", pack: "craft zip a 'b>a'", want: "a 755 7, b > a"},
	{name: "an entry twice", pack: "craft tar a a a=a", want: "a 644 0"},
	{name: "a parent in tar", pack: "craft tar a/../../escaped", fault: outside},
	{name: "a parent in zip", pack: "craft zip ../escaped", fault: outside},
	{name: "a parent that strip would remove", pack: "craft tar ../escaped", strip: 1, fault: outside},
	{name: "an absolute name", pack: `craft tar "$PWD/escaped"`, fault: outside},
	{name: "an absolute link", pack: `craft tar "a>$PWD"`, fault: outside},
	{name: "a link to the parent", pack: "craft zip 'a>..'", fault: outside},
	{name: "a link that leaves through a later link", pack: "craft tar 'a>b/..' 'b>.'", fault: outside},
	{name: "a link that leaves after strip", pack: "craft tar 't/a>../b'", strip: 1, fault: outside},
	{name: "a file below a link", pack: "craft tar 'a>..' a/escaped", fault: "overlaps another entry"},
	{name: "a link below a link", pack: "craft tar 'a>..' 'a/escaped>b'", fault: "overlaps another entry"},
	{name: "a hard link to the outside", pack: "craft tar a=../top/read", fault: outside},
	{name: "a hard link through a link", pack: "craft tar 'a>..' b=a/top/read", fault: "no unpacked file"},
	{name: "a named pipe", pack: "mkfifo pipe; tar -cf artifact pipe", fault: "no file, directory or link"},

	{name: "tar ends in a file", pack: "tar -c top/read | head -c 514 >artifact", fault: damaged},
	{name: "tar ends between two files", pack: "tar -c top/read top/bin | head -c 1024 >artifact", fault: damaged},
	{name: "a wrong header of tar", pack: "tar -cf artifact top/read top/bin; overwrite 1024", fault: damaged},
	{name: "gzip is truncated", pack: "tar -czf artifact top; truncate -s -4 artifact", fault: damaged},
	{name: "a wrong checksum of gzip", pack: "tar -czf artifact top; overwrite $(($(wc -c <artifact) - 8))", fault: damaged},
	{name: "zip is truncated", pack: "craft zip a; truncate -s -9 artifact", fault: damaged},
	{name: "a wrong checksum of zip", pack: "craft zip a; overwrite 31", fault: damaged},
	{name: "a jar is truncated", pack: "craft zip a; truncate -s -9 artifact", file: "web.jar", fault: damaged},
}

// TestUnpackArtifact runs unpack.py of app_version. cmd/settle/e2e/catalogue tests the user and a full disk.
func TestUnpackArtifact(t *testing.T) {
	tier.SkipIfShort(t)
	if _, err := os.Stat("/usr/bin/python3"); err != nil {
		t.Skip("needs /usr/bin/python3, as the role does")
	}
	script, err := filepath.Abs("roles/app_version/unpack.py")
	if err != nil {
		t.Fatal(err)
	}
	const unpack = `
mkdir code; cd code; umask 022; python3 -IS "$0" "$1" "$2" "$3" <../artifact
find . -type f -printf '%P %m %s\n' -o -type l -printf '%P > %l\n' | LC_ALL=C sort`
	for _, tt := range artifacts {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", packing+tt.pack+unpack, script, cmp.Or(tt.file, "web"), strconv.Itoa(tt.strip), tt.source)
			cmd.Dir = t.TempDir()
			out, err := cmd.CombinedOutput()
			got := strings.ReplaceAll(strings.TrimSpace(string(out)), "\n", ", ")
			if tt.fault == "" && (err != nil || got != tt.want) {
				t.Errorf("got %q, %v; want %q", got, err, tt.want)
			}
			if tt.fault != "" && (err == nil || !strings.Contains(got, tt.fault) || strings.Contains(got, "Traceback")) {
				t.Errorf("got %q, %v; want a failure with %q", got, err, tt.fault)
			}
			if _, err := os.Lstat(filepath.Join(cmd.Dir, "escaped")); err == nil {
				t.Error("an entry was written outside the directory")
			}
		})
	}
}
