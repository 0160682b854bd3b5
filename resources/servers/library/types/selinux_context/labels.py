"""Finds the files of a rule, and has restorecon judge and change their labels."""
import os
import re
import stat
import sys
from typing import Iterator

from system import run

# By kind: the letter of semanage, and the test of a mode. They stand in the order of the constants of libsemanage.
KINDS = {
    "any": ("a", bool), "file": ("f", stat.S_ISREG), "directory": ("d", stat.S_ISDIR), "character": ("c", stat.S_ISCHR),
    "block": ("b", stat.S_ISBLK), "socket": ("s", stat.S_ISSOCK), "link": ("l", stat.S_ISLNK), "pipe": ("p", stat.S_ISFIFO),
}


def find_stem(target: str) -> str:
    """Returns the text with which each path of a rule begins."""
    if "|" in re.sub(r"\(.*\)", "", target):
        return "/"
    literal = re.match(r"(?:(?:\\\W|[^\\.^$?*+|\[({])(?![?*{]))*", target)[0]
    return re.sub(r"\\(.)", r"\1", literal)


def walk(directory: str, stem: str) -> Iterator[str]:
    """Yields the entries below a directory that begin with a stem. It follows no link."""
    pending = [directory]
    while pending:
        try:
            entries = [entry for entry in os.scandir(pending.pop()) if entry.path.startswith(stem) and entry.path not in ("/proc", "/sys")]
        except (FileNotFoundError, NotADirectoryError):
            continue
        pending += [entry.path for entry in entries if entry.is_dir(follow_symlinks=False)]
        yield from (entry.path for entry in entries)


def read_types(target: str, kind: str) -> dict:
    """Returns the present type of each path that matches a rule."""
    stem, pattern, types = find_stem(target), re.compile(target, re.DOTALL), {}
    if target.endswith("(/.*)?") and re.fullmatch(r"(\\\W|[\w/@-])*", target[:-6]):  # the usual form spares the neighbours
        paths = [stem] + ([] if os.path.islink(stem) else list(walk(stem, stem)))
    else:
        paths = walk(os.path.dirname(stem), stem)
    for path in filter(pattern.fullmatch, paths):
        try:
            if kind == "any" or KINDS[kind][1](os.lstat(path).st_mode):
                types[path] = os.getxattr(path, "security.selinux", follow_symlinks=False).decode().rstrip("\0").split(":")[2]
        except OSError:  # it is gone, or its file system has no labels
            continue
    return types


def restorecon(paths: list, *flags: str) -> list:
    """Returns the lines about the paths that get another label. restorecon leaves a type that the policy calls customizable, unless it has -F."""
    if not paths:
        return []
    succeeded, output = run("restorecon", "-vi0", *flags, "-f", "-", feed="\0".join(paths) + "\0")
    if not succeeded:
        sys.exit(output.strip()[-2000:])
    return [line for line in output.splitlines() if line.startswith(("Would relabel ", "Relabeled "))]
