"""Gives restic a consistent copy of each SQLite database below the paths of a backup, in the place of its file.

    copies.py make DIRECTORY RESERVE PATH... -- EXCLUDE...   writes the copies; exits 3 if one of them has no room
    copies.py mount DIRECTORY RESTIC ARGUMENT...             mounts them, and runs restic; needs a mount namespace

DIRECTORY/list has the path of each database, ended by a NUL. Its copy is DIRECTORY/N, where N is its index in the list.
"""
from __future__ import annotations

import contextlib
import os
import re
import shutil
import sqlite3
import stat
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

from common import SQLITE_JOURNALS, read_sqlite_header
from snapshot import Excludes, escape

LOCK_SECONDS = 5
ATTEMPTS = 12
NO_ROOM = 3
IGNORE_SCHEMA = "PRAGMA writable_schema = ON"  # an application's newer SQLite may write SQL that this version cannot parse
READ_HEADER = "PRAGMA schema_version"  # fails for a truncated file, but only before IGNORE_SCHEMA
GONE = (FileNotFoundError, NotADirectoryError)  # a database may be deleted during the backup


class NoRoom(Exception):
    """A copy would use the space that has to stay free."""


def find_databases(top: str, excludes: Excludes) -> Iterator[str]:
    """Yields the SQLite databases below top. Like restic, it follows no symlink."""
    pending = [top]
    while pending:
        path = pending.pop()
        if read_sqlite_header(path):
            if not excludes.cover(path):
                yield path
            continue
        with contextlib.suppress(OSError), os.scandir(path) as entries:  # restic reports an unreadable directory
            for entry in entries:
                is_entered = entry.is_dir(follow_symlinks=False) and not excludes.cover(entry.path)
                if is_entered or entry.is_file(follow_symlinks=False):
                    pending.append(entry.path)


@contextlib.contextmanager
def pin(path: str) -> Iterator[int]:
    """Opens a path that has no symlink. Its owner may have replaced a part of it since the search."""
    descriptor = os.open(path, os.O_PATH | os.O_NOFOLLOW)
    try:
        if os.readlink(f"/proc/self/fd/{descriptor}") != path or os.path.islink(path):
            raise FileNotFoundError(path)
        yield descriptor
    finally:
        os.close(descriptor)


@contextlib.contextmanager
def confine(directory: str) -> Iterator[None]:
    """Chroots into the directory. SQLite runs as root, and a journal written by another user can name any file."""
    with pin("/") as root, pin(directory) as inner:
        os.fchdir(inner)
        os.chroot(".")
        try:
            yield
        finally:
            os.fchdir(root)
            os.chroot(".")


def connect(path: str) -> sqlite3.Connection:
    """Opens the database read-only.

    An idle WAL database is opened read-write, so that SQLite deletes the -wal and -shm files that it creates.
    """
    is_wal = read_sqlite_header(path)[18:19] == b"\2"
    mode = "rw" if is_wal and not os.path.exists(path + "-wal") else "ro"
    return sqlite3.connect(f"file:{quote(os.fsencode(path))}?mode={mode}", uri=True, timeout=0, isolation_level=None)


def begin_reading(source: sqlite3.Connection) -> int:
    """Returns the size of the database. The open transaction keeps a writer from making the copy start again and again.

    SQLite's own timeout tries too rarely to find a gap between the commits of a busy writer.
    """
    deadline = time.monotonic() + LOCK_SECONDS
    source.execute("BEGIN")
    while True:
        try:
            source.execute(READ_HEADER).fetchall()
            source.execute(IGNORE_SCHEMA)
            return source.execute("PRAGMA page_count").fetchone()[0] * source.execute("PRAGMA page_size").fetchone()[0]
        except sqlite3.OperationalError as error:
            if "locked" not in str(error) or time.monotonic() > deadline:
                raise
        time.sleep(0.001)


def copy_with_sqlite(path: str, copy: Path, room: int) -> bool:
    """Returns False if SQLite cannot start to read, as when the database stays locked or has the journal of a crash."""
    directory, name = os.path.split(path)
    with contextlib.closing(sqlite3.connect(copy)) as target:
        target.executescript("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
        with confine(directory), contextlib.ExitStack() as stack:
            try:
                source = stack.enter_context(contextlib.closing(connect("/" + name)))
                size = begin_reading(source)
            except sqlite3.OperationalError:
                return False
            if size >= room:
                raise NoRoom
            source.backup(target)
    return True


def stat_parts(path: str) -> dict[str, tuple[int, int]]:
    """Returns the size and ctime of the database and of each journal, by suffix."""
    statuses = {"": os.lstat(path)}
    for suffix in ("-journal", "-wal"):
        with contextlib.suppress(FileNotFoundError):
            statuses[suffix] = os.lstat(path + suffix)
    return {suffix: (status.st_size, status.st_ctime_ns) for suffix, status in statuses.items() if stat.S_ISREG(status.st_mode)}


def copy_between_writes(path: str, copy: Path, room: int) -> bool:
    """Copies the files without a lock, and recovers the copy as after a crash. Returns False if a file has changed meanwhile."""
    parts = stat_parts(path)
    if sum(size for size, _ in parts.values()) >= room:
        raise NoRoom
    time.sleep(0.02)  # two writes within one tick of the kernel's clock give the same ctime
    with tempfile.TemporaryDirectory(dir=copy.parent) as work:
        try:
            for suffix in parts:
                with pin(path + suffix) as original:
                    shutil.copyfile(f"/proc/self/fd/{original}", f"{work}/database{suffix}")
        except FileNotFoundError:
            return False
        if stat_parts(path) != parts:
            return False
        with confine(os.path.realpath(work)), contextlib.closing(sqlite3.connect("/database")) as database:
            database.executescript(f"{READ_HEADER}; {IGNORE_SCHEMA}; PRAGMA page_count; PRAGMA wal_checkpoint(TRUNCATE)")
        os.replace(f"{work}/database", copy)
    return True


def copy_database(path: str, copy: Path, reserve: int) -> None:
    room = shutil.disk_usage(copy.parent).free - reserve
    if not any(copy_with_sqlite(path, copy, room) or copy_between_writes(path, copy, room) for _ in range(ATTEMPTS)):
        raise TimeoutError("it stays locked and keeps changing; exclude it, and save an export of its application")
    with pin(path) as original:
        status = os.fstat(original)
        os.chown(copy, status.st_uid, status.st_gid)
        shutil.copystat(f"/proc/self/fd/{original}", copy)


def make_copies(directory: Path, reserve: int, tops: list[str], excludes: Excludes) -> int:
    """Copies each database, writes the list, and returns the exit code.

    A damaged database is no failure, because it may be a test fixture.
    """
    copied: list[str] = []
    code = 0
    for path in dict.fromkeys(path for top in tops for path in find_databases(top, excludes)):
        copy = directory / str(len(copied))
        try:
            copy_database(path, copy, reserve)
            copied.append(path)
            continue
        except GONE:
            pass
        except (OSError, sqlite3.OperationalError) as error:
            print(f"{path} is saved as a plain file: {error}", file=sys.stderr)
            code = code or 1
        except NoRoom:
            print(f"{path} is saved as a plain file, because its copy has no room", file=sys.stderr)
            code = NO_ROOM
        except sqlite3.DatabaseError as error:
            print(f"{path} is saved as a plain file, because it is damaged: {error}", file=sys.stderr)
        copy.unlink(missing_ok=True)
    (directory / "list").write_bytes(b"".join(os.fsencode(path) + b"\0" for path in copied))
    return code


def format_pattern(path: str) -> bytes:
    """Returns a line for --exclude-file, in which restic expands variables."""
    return os.fsencode(re.sub("[\r\n]", "?", escape(path)).replace("$", "$$") + "\n")


def mount_copies(directory: Path, command: list[str]) -> None:
    """Bind-mounts each copy over its database, and executes restic.

    A snapshot records --exclude, and a restore would then keep a newer journal. It does not record --exclude-file.
    """
    patterns: list[bytes] = []
    for number, path in enumerate(os.fsdecode((directory / "list").read_bytes()).split("\0")[:-1]):
        with contextlib.suppress(*GONE), pin(path) as original:
            mount = ["mount", "--no-mtab", "--no-canonicalize", "--bind", f"{directory}/{number}", f"/proc/self/fd/{original}"]
            subprocess.run(mount, pass_fds=[original], check=True)
            patterns += [format_pattern(path + suffix) for suffix in SQLITE_JOURNALS]
    (directory / "journals").write_bytes(b"".join(patterns))
    os.execv(command[0], [*command, f"--exclude-file={directory}/journals"])


def main(verb: str, directory: str, *arguments: str) -> int:
    if verb == "mount":
        mount_copies(Path(directory), list(arguments))
    split = arguments.index("--")
    return make_copies(Path(directory), int(arguments[0]), list(arguments[1:split]), Excludes(list(arguments[split + 1:])))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
