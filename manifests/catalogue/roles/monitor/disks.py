#!/usr/bin/python3 -I
"""Prints what is wrong with the file systems, and then fails. Managed by settle.

settle-alert-disks root [PERCENT]     / has used PERCENT of its bytes or inodes, by default over 90
settle-alert-disks others [PERCENT]   the same for the other local file systems that can be written
settle-alert-disks read-only          a volume that /etc/fstab declares as writable is read-only
"""

from __future__ import annotations

import json
import os
import subprocess
import sys

# Nobody can write to the first five, and a container gets the others read-only.
NO_VOLUMES = {"cramfs", "erofs", "iso9660", "squashfs", "udf", "cgroup", "cgroup2", "proc", "sysfs"}
# An entry of fstab with one of these options may be read-only on purpose.
MAY_BE_READ_ONLY = {"ro", "noauto", "bind", "rbind"}


def run(*command: str) -> str:
    """Ignores the exit code: df fails for a single bad mount, and findmnt without an fstab."""
    return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False).stdout


def list_mounts(source: str) -> dict[str, set[str]]:
    """Returns the options and the type of each mount point. Of two mounts in one place, the later one counts."""
    output = run("findmnt", source, "--list", "--json", "--output", "TARGET,FSTYPE,OPTIONS")
    mounts = json.loads(output)["filesystems"] if output else []
    return {os.path.normpath(mount["target"]): set(f"{mount['fstype']},{mount['options']}".split(",")) for mount in mounts}


def find_read_only() -> list[str]:
    mounted = list_mounts("--kernel")
    found = []
    for target, declared in list_mounts("--fstab").items():
        actual = mounted.get(target, set())
        if declared & MAY_BE_READ_ONLY or actual & NO_VOLUMES:
            continue
        if "ro" in actual:
            found.append(f"{target} has become read-only")
    return found


def reaches(used: str, percent: int) -> bool:
    """df prints "-" for a file system that does not count."""
    return used.endswith("%") and int(used[:-1]) >= percent


def find_full(wants_root: bool, percent: int) -> list[str]:
    mounted = list_mounts("--kernel")
    found = []
    for line in run("df", "--local", "--exclude-type=efivarfs", "--output=pcent,ipcent,target").splitlines()[1:]:
        used_bytes, used_inodes, target = line.split(maxsplit=2)
        if (target == "/") != wants_root or "rw" not in mounted.get(target, set()):
            continue
        if reaches(used_bytes, percent):
            found.append(f"{target} is {used_bytes} full")
        if reaches(used_inodes, percent):
            found.append(f"{target} has used {used_inodes} of its inodes")
    return found


def main(subject: str = "others", percent: str = "91") -> int:
    if subject == "read-only":
        found = find_read_only()
        advice = "see findmnt and journalctl -k"
    else:
        found = find_full(subject == "root", int(percent))
        advice = "see df -h and df -i"
    if not found:
        return 0
    print(*found, advice, sep="; ")
    return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
