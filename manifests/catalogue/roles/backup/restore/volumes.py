"""Finds what limits a rename: the file systems, which it cannot leave, and the repositories, which it must not move."""
from __future__ import annotations

import functools
import json
import os
import subprocess
from pathlib import Path

WORK_PREFIX = ".settle-restore-"  # the backup leaves these directories out


@functools.cache
def list_mounts(*options: str) -> set[str]:
    # findmnt exits 1 for an empty table.
    output = subprocess.run(["findmnt", "--json", "--list", "--output", "TARGET", *options], capture_output=True).stdout
    points = [entry["target"] or "" for entry in json.loads(os.fsdecode(output) or "{}").get("filesystems", [])]
    return {os.path.realpath(point) for point in points if point.startswith("/")}


@functools.cache
def list_repositories() -> set[str]:
    """Returns the local repositories of all backups of this machine."""
    paths = [json.loads(file.read_text()).get("repository", "") for file in Path("/etc/default").glob("restore-*.json")]
    return {os.path.realpath(path) for path in paths if os.path.isdir(path)}


def is_volume(path: str) -> bool:
    """Only the table has a bind mount, and only ismount sees a subvolume of btrfs."""
    return path in list_mounts() or (os.path.isdir(path) and os.path.ismount(path))


def find_volume(path: str) -> str:
    while not is_volume(path):
        path = os.path.dirname(path)
    return path


def locate_work(path: str, run_id: str) -> Path:
    """Returns the directory for the new and the old files of a path. At the top of the volume, no rename moves it."""
    return Path(find_volume(path), WORK_PREFIX + run_id)
