"""Reads the repository. Only restic-NAME knows its password."""
from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from common import Failure, format_size, run

Node = dict[str, Any]  # a file, as restic prints it
NODE_START = '{"path":'


@dataclass
class Snapshot:
    restic: list[str]
    id: str
    time: str
    host: str
    tags: list[str]
    paths: list[str]
    excludes: list[str]
    size: int | None  # restic 0.14 does not record it

    def describe(self) -> str:
        if self.size is None:
            self.size = json.loads(run(*self.restic, "stats", "--json", self.id))["total_size"]
        is_own = Path("/etc/machine-id").read_text().strip() in self.tags
        machines = [tag[:8] for tag in self.tags if re.fullmatch("[0-9a-f]{32}", tag)]
        machine = "this machine" if is_own else " ".join(["another machine", *machines])
        time = run("date", "--utc", "--date", self.time, "+%F %T UTC").strip()
        mark = "  INCOMPLETE" if "incomplete" in self.tags else ""
        return f"{self.id[:8]}  {time}  {format_size(self.size):>9}  {self.host} ({machine}){mark}"

    def find_dumps(self) -> str:
        """Returns the directory of the dumps, which has the name that the backup had then."""
        for path in self.paths:
            if re.fullmatch("/var/lib/backup-[^/]+/dumps", path):
                return path
        raise Failure(f"the role backup has not made the snapshot {self.id[:8]}; use restic for it")

    def list_dumps(self) -> list[str]:
        rows = run(*self.restic, "ls", "--json", self.id, self.find_dumps()).split("\n")
        return [node["path"] for node in map(json.loads, filter(None, rows)) if node.get("type") == "file"]

    def list_nodes(self, patterns: list[str]) -> Iterator[Node]:
        """Unlike ls, find prints the names of the owners. Its output is one line, which may not fit into memory."""
        command = [*self.restic, "find", "--json", "--snapshot", self.id, *patterns]
        with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as process:
            assert process.stdout
            pieces = split_stream(process.stdout, NODE_START)
            next(pieces)  # the start of the list
            for piece in pieces:
                yield json.JSONDecoder().raw_decode(NODE_START + piece)[0]
        if process.returncode != 0:
            raise Failure(f"the snapshot {self.id[:8]} cannot be read; see settle help backups#damage")

    def unpack(self, path: str, without: list[str], directory: Path) -> None:
        """Writes directory/path."""
        patterns = [escape(path)] + ["!" + escape(part) for part in without]
        run(*self.restic, "restore", self.id, "--target", str(directory), *["--include=" + pattern for pattern in patterns])


def split_stream(stream: IO[str], separator: str) -> Iterator[str]:
    rest = ""
    while chunk := stream.read(65536):
        *pieces, rest = (rest + chunk).split(separator)
        yield from pieces
    yield rest


def escape(path: str) -> str:
    return re.sub(r"([\\*?\[])", r"\\\1", path)


def list_snapshots(name: str) -> list[Snapshot]:
    # A lost server may have left a lock, and the storage may be full or read-only.
    restic = [f"/usr/local/sbin/restic-{name}", "--no-lock", "--quiet"]
    snapshots = []
    for entry in json.loads(run(*restic, "snapshots", "--json")) or []:
        snapshots.append(Snapshot(
            restic=restic,
            id=entry["id"],
            time=entry["time"],
            host=entry.get("hostname", ""),
            tags=entry.get("tags", []),
            paths=entry["paths"],
            excludes=entry.get("excludes", []),
            size=entry.get("summary", {}).get("total_bytes_processed")))
    return snapshots


def find_snapshot(name: str, prefix: str) -> Snapshot:
    found = [snapshot for snapshot in list_snapshots(name) if snapshot.id.startswith(prefix)]
    if len(prefix) < 8 or len(found) != 1:
        raise Failure(f"{prefix} is not the id of a snapshot; restore-{name} lists them")
    return found[0]


class Excludes:
    """Patterns of restic. The last one that matches a path, or a directory above it, decides."""

    def __init__(self, patterns: list[str]) -> None:
        self.rules = [(translate(pattern.removeprefix("!")), not pattern.startswith("!")) for pattern in patterns if pattern]

    def cover(self, path: str) -> bool:
        for expression, is_excluded in reversed(self.rules):
            if expression.match(path):
                return is_excluded
        return False


def translate(pattern: str) -> re.Pattern[str]:
    any_directories = "(/[^/]+)*"
    expression = "" if pattern.startswith("/") else any_directories
    for part in pattern.split("/"):
        if part == "**":
            expression += any_directories
        elif part not in ("", "."):
            expression += "/" + re.sub(r"\\.|\[[^]]+]|.", translate_token, part)
    return re.compile(expression + "(/|$)")


def translate_token(match: re.Match[str]) -> str:
    token = match[0]
    if len(token) > 2:  # a class of characters
        return token
    return {"*": "[^/]*", "?": "[^/]"}.get(token, re.escape(token[-1]))
