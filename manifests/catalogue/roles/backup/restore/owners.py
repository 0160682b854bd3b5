"""Maps the owners of a snapshot's files to the accounts of this machine, by name."""
from __future__ import annotations

import functools
import grp
import os
import pwd
import stat
from dataclasses import dataclass, field

from snapshot import Node

ROOT = 0


@functools.cache
def find_id(kind: str, name: str) -> int | None:
    """Returns the number of a user or a group on this machine."""
    try:
        return pwd.getpwnam(name).pw_uid if kind == "user" else grp.getgrnam(name).gr_gid
    except KeyError:
        return None


def list_unknown(node: Node) -> list[str]:
    """Returns the owners of a file that this machine lacks, such as "the user ben"."""
    return [f"the {kind} {node[kind]}" for kind in ("user", "group") if node.get(kind) and find_id(kind, node[kind]) is None]


@dataclass
class Owners:
    """Maps the numbers in the snapshot to the numbers on this machine, or to None for an unknown name."""
    uids: dict[int, int | None] = field(default_factory=dict)
    gids: dict[int, int | None] = field(default_factory=dict)

    def add(self, node: Node) -> None:
        """An owner that had no name, as in a container's volume, keeps its number."""
        if node.get("user"):
            self.uids[node["uid"]] = find_id("user", node["user"])
        if node.get("group"):
            self.gids[node["gid"]] = find_id("group", node["group"])

    def apply(self, path: str, status: os.stat_result) -> None:
        """Changes the owner and the group of an unpacked file. root replaces an unknown name."""
        uid = self.uids.get(status.st_uid, status.st_uid)
        gid = self.gids.get(status.st_gid, status.st_gid)
        if (uid, gid) == (status.st_uid, status.st_gid):
            return
        mode = stat.S_IMODE(status.st_mode)
        if uid is None or gid is None:  # these bits would now grant the rights of root
            mode &= ~(stat.S_ISUID | stat.S_ISGID)
        os.lchown(path, ROOT if uid is None else uid, ROOT if gid is None else gid)
        if not stat.S_ISLNK(status.st_mode):
            os.chmod(path, mode)  # chown clears setuid and setgid
