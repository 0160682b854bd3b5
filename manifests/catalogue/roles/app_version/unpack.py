"""unpack.py NAME STRIP FILE_NAME: puts the artifact on standard input into the working directory, which is empty.

NAME is the declared name of the artifact, and FILE_NAME is its name in the project or the URL.
It runs as the application's user, who cannot read this folder, so it imports no other module of the role.
"""
from __future__ import annotations

import bz2
import gzip
import lzma
import os
import shutil
import stat
import sys
import tarfile
import zipfile
import zlib
from pathlib import Path
from typing import IO, Any, Callable

ZIP_MAGIC = (b"PK\x03\x04", b"PK\x05\x06")
ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
DECOMPRESSORS: dict[bytes, Callable[[IO[bytes]], Any]] = {b"\x1f\x8b": gzip.open, b"BZh": bz2.open, b"\xfd7zXZ\0": lzma.open}
ARCHIVE_SUFFIXES = (".tar", ".gz", ".tgz", ".bz2", ".xz", ".zst", ".zip")
JAVA_SUFFIXES = (".jar", ".war")
DAMAGE = (tarfile.TarError, zipfile.BadZipFile, zlib.error, lzma.LZMAError, EOFError)
ZIP_UTF8 = 0x800  # the flag of an entry whose name is UTF-8
MAX_LINK = 4096  # bytes of a link's target


class Refusal(Exception):
    """The artifact cannot be deployed as it is."""


class Tree:
    """Writes entries below the working directory. Symlinks are created last, so no entry is written through a symlink."""

    def __init__(self, strip: int) -> None:
        self.strip = strip
        self.top: tuple[str, ...] | None = None  # the directories that strip removes
        self.symlinks: dict[Path, str] = {}

    def locate(self, name: str, is_directory: bool = False) -> Path:
        """Returns the path of an entry. With strip, all files must be below one directory, or some would be lost."""
        path = Path(name)
        if path.is_absolute() or ".." in path.parts:
            raise Refusal(f"{name!r} leads outside the directory")
        has_dot = self.strip > 0 and name.startswith("./")  # tar and the type archive count it as a directory
        depth = self.strip - has_dot
        top, rest = path.parts[:depth], path.parts[depth:]
        if self.strip and not is_directory:
            if self.top is None:
                self.top = top
            if not rest or top != self.top:
                advice = "on macOS, use zip -r, or tar with COPYFILE_DISABLE=1" if path.name.startswith("._") else "lower or remove strip"
                raise Refusal(f"strip needs all files below one directory, but {name!r} is not: {advice}")
        return Path(*rest)

    def add_directory(self, name: str) -> None:
        self.locate(name, is_directory=True).mkdir(parents=True, exist_ok=True)

    def add_file(self, name: str, content: IO[bytes], mode: int) -> None:
        """Keeps only the executable bit, as git does. With the fixed time of a reproducible archive, browsers would miss a change."""
        path = self.locate(name)
        make_room(path)
        with path.open("xb") as file:
            shutil.copyfileobj(content, file)
        path.chmod(0o755 if mode & stat.S_IXUSR else 0o644)

    def add_hard_link(self, name: str, target: str) -> None:
        path = self.locate(name)
        original = self.locate(target)
        if not original.is_file():
            raise Refusal(f"{name!r} is a hard link to {target!r}, which is no unpacked file")
        if original != path:  # tar stores a file that it was given twice as a link to itself
            make_room(path)
            os.link(original, path)

    def add_symlink(self, name: str, target: str) -> None:
        self.symlinks[self.locate(name)] = target

    def finish(self) -> None:
        for path, target in self.symlinks.items():
            if path.exists() or any(parent in self.symlinks for parent in path.parents):
                raise Refusal(f"the link {str(path)!r} overlaps another entry")
            make_room(path)
            path.symlink_to(target)
        for path, target in self.symlinks.items():  # only now, because a target can lead through another symlink
            if not Path(os.path.realpath(path)).is_relative_to(Path.cwd()):
                raise Refusal(f"the link {str(path)!r} leads outside the directory, to {target!r}")
        if not os.listdir():
            raise Refusal("it has no file")


def make_room(path: Path) -> None:
    """Creates the parents of an entry, and removes an earlier entry with the same name."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)


def unpack_tar(stream: IO[bytes], tree: Tree) -> None:
    with tarfile.open(fileobj=stream, mode="r:") as archive:
        for entry in archive:
            if entry.isdir():
                tree.add_directory(entry.name)
            elif entry.issym():
                tree.add_symlink(entry.name, entry.linkname)
            elif entry.islnk():
                tree.add_hard_link(entry.name, entry.linkname)
            elif content := archive.extractfile(entry):
                tree.add_file(entry.name, content, entry.mode)
            else:
                raise Refusal(f"{entry.name!r} is no file, directory or link")
        # tarfile takes a damaged or missing header for the end of the archive.
        stream.seek(archive.offset)
        if stream.read(tarfile.BLOCKSIZE) != bytes(tarfile.BLOCKSIZE):
            raise tarfile.ReadError("it lacks the end of a tar archive")
    while stream.read(1 << 20):  # a decompressor verifies its checksum at the end
        pass


def unpack_compressed(stream: IO[bytes], tree: Tree) -> None:
    head = stream.read(tarfile.BLOCKSIZE)
    try:
        if any(head):  # an empty tar archive has only zeros
            tarfile.TarInfo.frombuf(head, "utf-8", "surrogateescape")
    except tarfile.HeaderError:
        raise Refusal("it is compressed, but is no tar archive: deploy the uncompressed file, or pack it with tar") from None
    stream.seek(0)
    unpack_tar(stream, tree)


def decode_name(entry: zipfile.ZipInfo) -> str:
    """Returns the name of an entry. Debian's zip writes UTF-8 without the flag, and zipfile then decodes it as cp437."""
    try:
        return entry.filename if entry.flag_bits & ZIP_UTF8 else entry.filename.encode("cp437").decode("utf-8")
    except UnicodeError:
        return entry.filename


def unpack_zip(file: IO[bytes], tree: Tree) -> None:
    with zipfile.ZipFile(file) as archive:
        for entry in archive.infolist():
            name = decode_name(entry)
            mode = entry.external_attr >> 16
            with archive.open(entry) as content:
                if entry.is_dir():
                    tree.add_directory(name)
                elif stat.S_ISLNK(mode):
                    tree.add_symlink(name, os.fsdecode(content.read(MAX_LINK)))
                else:
                    tree.add_file(name, content, mode)


def copy_whole(file: IO[bytes], name: str, tree: Tree) -> None:
    if tree.strip:
        raise Refusal("it is deployed as one file, so remove strip")
    file.seek(0)
    tree.add_file(name, file, 0o755)


def is_java(*names: str) -> bool:
    return any(name.lower().endswith(JAVA_SUFFIXES) for name in names)


def is_tar(head: bytes) -> bool:
    return head[257:262] == b"ustar"


def is_archive(head: bytes) -> bool:
    """Reports whether the first block of a file has a format that unpack unpacks."""
    return is_tar(head) or head.startswith((*ZIP_MAGIC, *DECOMPRESSORS))


def unpack(file: IO[bytes], name: str, file_name: str, tree: Tree) -> None:
    head = file.read(tarfile.BLOCKSIZE)
    file.seek(0)
    decompressors = [opener for magic, opener in DECOMPRESSORS.items() if head.startswith(magic)]
    if not head:
        raise Refusal("it is empty")
    if is_java(name, file_name):
        zipfile.ZipFile(file).close()  # fails if the file is truncated
        copy_whole(file, name, tree)
    elif is_tar(head):
        unpack_tar(file, tree)
    elif head.startswith(ZIP_MAGIC):
        unpack_zip(file, tree)
    elif decompressors:
        unpack_compressed(decompressors[0](file), tree)
    elif head.startswith(ZSTD_MAGIC):
        raise Refusal("zstd is not supported: compress it with gzip, bzip2 or xz")
    elif name.lower().endswith(ARCHIVE_SUFFIXES):  # such as the page of an error, which must not pass for a program
        raise Refusal("it has the name of an archive, but is no tar or zip archive")
    else:
        copy_whole(file, name, tree)
    tree.finish()


def main() -> None:
    try:
        unpack(sys.stdin.buffer, sys.argv[1], sys.argv[3], Tree(int(sys.argv[2])))
    except (Refusal, RuntimeError) as error:  # zipfile raises RuntimeError for a password or an unknown compression
        sys.exit(str(error))
    except (OSError, *DAMAGE) as error:
        is_of_system = getattr(error, "errno", None) is not None  # gzip and bz2 report damage as an OSError without errno
        sys.exit(str(error) if is_of_system else f"it is damaged, or no tar or zip archive: {error}")


if __name__ == "__main__":
    main()
