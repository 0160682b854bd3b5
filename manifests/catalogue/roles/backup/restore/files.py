"""Unpacks files, and exchanges them with the present ones by renaming."""
from __future__ import annotations

import contextlib
import glob
import os
import stat
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from common import SQLITE_JOURNALS, Failure, Settings, Swap, is_within, read_sqlite_header
from plan import SERVERS, Plan, Target
from snapshot import Excludes
from volumes import WORK_PREFIX, list_mounts, list_repositories, locate_work

SQLITE_SUFFIXES = ("", *SQLITE_JOURNALS)


@dataclass
class Access:
    """The owner, group and mode of a directory that stays while its entries are exchanged."""
    path: str
    former: list[int]
    wanted: list[int]

    def apply(self) -> None:
        uid, gid, mode = self.wanted
        if is_directory(self.path):
            os.chown(self.path, uid, gid)
            os.chmod(self.path, mode)


def read_access(path: str) -> list[int]:
    status = os.lstat(path)
    return [status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode)]


def is_directory(path: str) -> bool:
    return os.path.isdir(path) and not os.path.islink(path)


def walk(path: str) -> Iterator[str]:
    yield path
    if is_directory(path):
        for name in list_names(path):
            yield from walk(f"{path}/{name}")


def list_names(directory: str) -> list[str]:
    try:
        return os.listdir(directory)
    except FileNotFoundError:  # a running program has removed it
        return []


def locate_aside(live: str, run_id: str) -> str:
    return f"{locate_work(live, run_id)}/old{live}"


def locate_unpacked(plan: Plan, target: Target, run_id: str) -> Path:
    return locate_work(target.live, run_id) / "new" / str(plan.targets.index(target))


def unpack(plan: Plan, target: Target, run_id: str) -> bool:
    """Returns whether the files include a SQLite database."""
    directory = locate_unpacked(plan, target, run_id)
    inner = [other.source for other in plan.targets if other != target and is_within(other.source, target.source)]
    plan.snapshot.unpack(target.source, inner, directory)
    has_sqlite = False
    seen = set()  # a file with several links must get its owner only once
    for path in walk(f"{directory}{target.source}"):
        status = os.lstat(path)
        if status.st_nlink > 1:
            if status.st_ino in seen:
                continue
            seen.add(status.st_ino)
        plan.owners.apply(path, status)
        has_sqlite = has_sqlite or bool(read_sqlite_header(path))
    return has_sqlite


class Exchange:
    """Lists the renames for one target. A directory moves as a whole, unless something in it has to stay."""

    def __init__(self, settings: Settings, plan: Plan, target: Target, run_id: str) -> None:
        self.target = target
        self.run_id = run_id
        self.unpacked = f"{locate_unpacked(plan, target, run_id)}{target.source}"
        self.excludes = Excludes([*settings.exclude, WORK_PREFIX + "*", "lost+found"])
        self.former_excludes = Excludes(plan.snapshot.excludes)
        self.fixed = list_mounts() | list_repositories() | {other.source for other in plan.targets}
        self.fixed |= {os.path.realpath(path) for path in SERVERS.values()}
        self.fixed |= {os.path.realpath(path) + suffix for path in settings.sqlite for suffix in SQLITE_SUFFIXES}
        self.swaps: list[Swap] = []
        self.accesses: list[Access] = []

    def collect(self) -> None:
        live = self.target.live
        if self.target.kind == "sqlite" or read_sqlite_header(self.unpacked):  # a journal that stayed would corrupt the restored database
            for suffix in SQLITE_SUFFIXES:
                self.add(live + suffix)
        elif is_directory(live):  # a container or a shell may have it open
            self.enter(live)
        else:
            self.add(live)

    def locate_incoming(self, live: str) -> str:
        return self.unpacked + live.removeprefix(self.target.live)

    def stays(self, live: str) -> bool:
        if live in self.fixed:
            return True
        database = live.rpartition("-")[0]
        if live.endswith(SQLITE_JOURNALS) and read_sqlite_header(self.locate_incoming(database)):
            return self.stays(database)  # even if exclude covers the journal
        source = self.target.source + live.removeprefix(self.target.live)
        is_excluded = self.excludes.cover(live) or self.former_excludes.cover(source)
        return is_excluded and os.path.lexists(live)

    def add(self, live: str) -> None:
        self.swaps.append(Swap(self.target.kind, live, self.locate_incoming(live), locate_aside(live, self.run_id)))

    def enter(self, directory: str) -> None:
        incoming = self.locate_incoming(directory)
        names = set(list_names(directory))
        if is_directory(incoming):
            names.update(os.listdir(incoming))
            self.accesses.append(Access(directory, read_access(directory), read_access(incoming)))
        elif os.path.lexists(incoming):
            raise Failure(f"{directory} is no directory in the snapshot; move the present one away")
        for name in sorted(names):
            live = f"{directory}/{name}"
            if self.stays(live):
                continue
            if any(self.stays(path) for path in walk(live)):
                self.enter(live)
            else:
                self.add(live)


def refuse_obstacles(swaps: list[Swap]) -> None:
    """A link, a mount or a repository may have appeared since the paths were chosen."""
    for live in [swap.live for swap in swaps if swap.kind in ("file", "sqlite")]:
        parent = os.path.dirname(live)
        if os.path.realpath(parent) != parent:
            raise Failure(f"a link now leads from {parent} to {os.path.realpath(parent)}; remove it")
        for path in list_mounts() | list_repositories():
            if is_within(path, live):
                raise Failure(f"{live} cannot be put aside, because {path} is a mount point or a repository; move that away")


class Files:
    """The renames of files. Each can be repeated after a kill."""
    suffixes: tuple[str, ...] = ("",)  # those of the files that belong together

    def exists(self, name: str) -> bool:
        return os.path.lexists(name)

    def count_clients(self, name: str) -> int:
        return 0

    def put_aside(self, swap: Swap) -> None:
        if self.exists(swap.live) and not self.exists(swap.aside):
            self.rename(swap.live, swap.aside)

    def put_in_place(self, swap: Swap) -> None:
        if not self.exists(swap.incoming):
            return
        stray = f"{swap.aside}_{os.urandom(2).hex()}"
        for suffix in self.suffixes:
            if self.exists(swap.live + suffix):  # a program has created it again meanwhile
                self.rename(swap.live + suffix, stray + suffix)
        self.rename(swap.incoming, swap.live)

    def rename(self, old: str, new: str) -> None:
        os.makedirs(os.path.dirname(new), exist_ok=True)
        os.rename(old, new)


class SQLite(Files):
    suffixes = SQLITE_SUFFIXES

    def count_clients(self, name: str) -> int:
        count = 0
        for descriptor in glob.glob("/proc/[0-9]*/fd/*"):
            with contextlib.suppress(OSError):  # it was closed meanwhile
                count += os.readlink(descriptor) == name
        return count
