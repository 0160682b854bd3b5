"""Finds the processes and bind mounts that use files.

An open file stays open after a rename, and a mount stays too, so they keep using the data that is put aside.
"""
from __future__ import annotations

import contextlib
import functools
import glob
import os
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from files import walk

Inode = tuple[int, int]  # the device and the number. Unlike a path, they are the same inside a container


@dataclass
class Process:
    pid: int
    name: str
    unit: str  # empty if the process belongs to no unit
    path: str  # one of the files or directories that it uses
    has_only_cwd: bool  # it uses nothing there but its working directory

    def is_service(self) -> bool:
        return self.unit.endswith(".service")

    def describe(self) -> str:
        unit = f"unit {self.unit}" if self.unit else "no unit"
        how = "as its working directory" if self.has_only_cwd else "open"
        return f"{self.name} (pid {self.pid}, {unit}) has {self.path} {how}"


@dataclass
class Users:
    processes: list[Process]
    mounts: dict[str, str]  # the bind mounts of the host: each mount point with the path that it leads to

    def list_names(self) -> list[str]:
        names = {process.unit if process.is_service() else process.name for process in self.processes}
        return sorted(names) + [f"the mount {point}" for point in sorted(self.mounts)]

    def list_warnings(self) -> list[str]:
        lines = [f"warning: {process.describe()}" for process in self.processes]
        return lines + [f"warning: the bind mount {point} leads to {path}" for point, path in sorted(self.mounts.items())]


def find_users(tops: Iterable[str]) -> Users:
    """Returns what uses one of these paths, or anything below it."""
    opened: dict[int, str] = {}
    entered: dict[int, str] = {}
    mounts: dict[str, str] = {}
    for top in tops:
        for path in walk(top):
            with contextlib.suppress(FileNotFoundError):
                status = os.lstat(path)
                inode = (status.st_dev, status.st_ino)
                for pid, is_cwd in index_processes().get(inode, []):
                    (entered if is_cwd else opened)[pid] = path
                mounts.update(dict.fromkeys(index_mounts().get(inode, []), path))
    processes = []
    for pid, path in sorted((entered | opened).items()):
        with contextlib.suppress(OSError):  # the process has ended
            processes.append(Process(pid, read_proc(pid, "comm").strip(), read_unit(pid), path, pid not in opened))
    return Users(processes, mounts)


@functools.cache
def index_processes() -> dict[Inode, set[tuple[int, bool]]]:
    """Returns the processes that use each inode, and whether they use it as their working directory."""
    uses: dict[Inode, set[tuple[int, bool]]] = {}
    for pid in [int(name) for name in os.listdir("/proc") if name.isdigit()]:
        with contextlib.suppress(OSError):  # the process has ended
            for link in list_links(pid):
                with contextlib.suppress(OSError):  # the file was closed
                    status = os.stat(link)
                    uses.setdefault((status.st_dev, status.st_ino), set()).add((pid, link == f"/proc/{pid}/cwd"))
    return uses


@functools.cache
def index_mounts() -> dict[Inode, set[str]]:
    """Returns the mount points of the host's bind mounts that lead to each inode."""
    points: dict[Inode, set[str]] = {}
    for _, point in list_bind_mounts(os.getpid()):
        with contextlib.suppress(OSError):  # another mount hides it
            status = os.stat(point)
            points.setdefault((status.st_dev, status.st_ino), set()).add(point)
    return points


def list_links(pid: int) -> Iterator[str]:
    """Returns paths in /proc for the working directory, the open and mapped files, and the bind mounts of a process."""
    yield f"/proc/{pid}/cwd"
    yield from glob.glob(f"/proc/{pid}/fd/*")
    yield from glob.glob(f"/proc/{pid}/map_files/*")
    # A container writes to its bind mount without keeping a file open.
    # Every process inherits the mounts of the host, so index_mounts has those.
    for _, point in list_bind_mounts(pid) - list_bind_mounts(os.getpid()):
        yield f"/proc/{pid}/root{point}"


@functools.cache
def list_bind_mounts(pid: int) -> set[tuple[str, str]]:
    """Returns the source and the mount point of each bind mount that a process sees."""
    rows = [line.split(" ") for line in read_proc(pid, "mountinfo").split("\n") if line]
    return {(row[3], unescape(row[4])) for row in rows if row[3] != "/"}


def unescape(point: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda octal: chr(int(octal[1], 8)), point)


def read_unit(pid: int) -> str:
    """Returns the outermost unit in the control group, because systemctl does not know the units inside it."""
    match = re.search(r"(?m)/([^/\n]+\.(service|scope))(/|$)", read_proc(pid, "cgroup"))
    return match[1] if match else ""


def read_proc(pid: int, name: str) -> str:
    return os.fsdecode(Path(f"/proc/{pid}/{name}").read_bytes())
