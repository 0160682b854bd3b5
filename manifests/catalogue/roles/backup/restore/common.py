"""What each module of the restore needs."""
from __future__ import annotations

import os
import stat
import subprocess
from dataclasses import dataclass
from pathlib import Path

STATE = Path("/var/lib/settle-restore")
SQLITE_JOURNALS = ("-journal", "-wal", "-shm")


class Failure(Exception):
    """Ends the program with a message."""


@dataclass
class Settings:
    """The properties of the role."""
    name: str
    repository: str  # empty unless it is a local directory
    paths: list[str]
    exclude: list[str]
    postgres: list[str] | None  # None stands for all databases of the server
    mysql: list[str] | None
    sqlite: list[str]
    stop: list[str]


@dataclass
class Swap:
    """live is renamed to aside, and then incoming to live. Either may be missing."""
    kind: str  # file, sqlite, postgres or mysql
    live: str
    incoming: str
    aside: str
    was_present: bool = False


def run(*command: str, text: str = "", source: Path | None = None) -> str:
    """Returns the output of a command that reads text or the file source."""
    if source:
        with source.open("rb") as file:
            result = subprocess.run(command, stdin=file, capture_output=True)
    else:
        result = subprocess.run(command, input=os.fsencode(text), capture_output=True)
    if result.returncode != 0:
        raise Failure(result.stderr.decode(errors="replace").strip()[-2000:] or f"{command[0]} has failed")
    return os.fsdecode(result.stdout)


def write_durably(path: Path, text: str) -> None:
    """After a kill or a power failure, the file is either as before or whole."""
    draft = path.with_name(path.name + ".draft")
    draft.write_bytes(os.fsencode(text))
    run("sync", str(draft))
    draft.rename(path)
    run("sync", str(path.parent))


def is_within(path: str, directory: str) -> bool:
    return path == directory or path.startswith(directory.rstrip("/") + "/")


def read_sqlite_header(path: str) -> bytes:
    """Returns the first bytes of a SQLite database, and nothing for any other file."""
    try:
        status = os.lstat(path)
        if not stat.S_ISREG(status.st_mode) or status.st_size % 512:  # a database consists of pages
            return b""
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb", buffering=0) as file:
            header = file.read(100) or b""
    except OSError:
        return b""
    return header if header.startswith(b"SQLite format 3\0") else b""


def format_size(size: int) -> str:
    if size >= 10**9:
        return f"{size / 10**9:.1f} GB"
    if size >= 10**6:
        return f"{size / 10**6:.1f} MB"
    return f"{size / 10**3:.1f} kB"
