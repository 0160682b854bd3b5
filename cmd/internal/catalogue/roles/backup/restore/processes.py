"""Finds the processes that use files. A process follows a renamed file, so it keeps using the data that is put aside."""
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

    def describe(self) -> str:
        unit = f"unit {self.unit}" if self.unit else "no unit"
        return f"{self.name} (pid {self.pid}, {unit}) has {self.path} open"


def find_processes(tops: Iterable[str]) -> list[Process]:
    """Returns the processes that use one of these paths, or anything below it."""
    paths: dict[int, str] = {}
    for top in tops:
        for path in walk(top):
            with contextlib.suppress(FileNotFoundError):
                status = os.lstat(path)
                paths.update(dict.fromkeys(index_processes().get((status.st_dev, status.st_ino), []), path))
    processes = []
    for pid, path in sorted(paths.items()):
        with contextlib.suppress(OSError):  # the process has ended
            processes.append(Process(pid, read_proc(pid, "comm").strip(), read_unit(pid), path))
    return processes


@functools.cache
def index_processes() -> dict[Inode, set[int]]:
    """Returns the processes that use each inode."""
    pids: dict[Inode, set[int]] = {}
    for pid in [int(name) for name in os.listdir("/proc") if name.isdigit()]:
        with contextlib.suppress(OSError):  # the process has ended
            for link in list_links(pid):
                with contextlib.suppress(OSError):  # the file was closed
                    status = os.stat(link)
                    pids.setdefault((status.st_dev, status.st_ino), set()).add(pid)
    return pids


def list_links(pid: int) -> Iterator[str]:
    """Returns paths in /proc for the working directory, the open and mapped files, and the bind mounts of a process."""
    yield f"/proc/{pid}/cwd"
    yield from glob.glob(f"/proc/{pid}/fd/*")
    yield from glob.glob(f"/proc/{pid}/map_files/*")
    # A container writes to its bind mount without keeping a file open. Every process inherits the mounts of the host.
    for _, point in list_bind_mounts(pid) - list_bind_mounts(os.getpid()):
        yield f"/proc/{pid}/root" + re.sub(r"\\([0-7]{3})", lambda octal: chr(int(octal[1], 8)), point)


@functools.cache
def list_bind_mounts(pid: int) -> set[tuple[str, str]]:
    """Returns the source and the mount point of each bind mount that a process sees."""
    rows = [line.split(" ") for line in read_proc(pid, "mountinfo").split("\n") if line]
    return {(row[3], row[4]) for row in rows if row[3] != "/"}


def read_unit(pid: int) -> str:
    """Returns the outermost unit in the control group, because systemctl does not know the units inside it."""
    match = re.search(r"(?m)/([^/\n]+\.(service|scope))(/|$)", read_proc(pid, "cgroup"))
    return match[1] if match else ""


def read_proc(pid: int, name: str) -> str:
    return os.fsdecode(Path(f"/proc/{pid}/{name}").read_bytes())
