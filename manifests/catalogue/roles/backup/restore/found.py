"""Chooses the databases of a restore if the manifest does not list them."""
from __future__ import annotations

import dataclasses
import os
import re
from pathlib import Path

from common import Failure, Settings
from plan import name_dump
from snapshot import Snapshot
from steps import SERVERS

PROGRAMS = {"postgres": "/usr/bin/pg_ctlcluster", "mysql": "/usr/sbin/mariadbd"}
PLAIN = re.compile(r"\w[\w.-]*", re.ASCII)  # the SQL of a restore quotes no other name
ASIDE = re.compile(r".*_(old|new)_\d{8}_\d{6}(_load|_[0-9a-f]{4})?")  # as in the script of the backup


def list_found(settings: Settings, snapshot: Snapshot, names: list[str]) -> tuple[Settings, dict[str, str]]:
    """Returns the settings with postgres and mysql filled in, and the saved databases that this server lacks (dump → name).

    The snapshot may be of another server, or have a database that was dropped on purpose, so the default creates none.
    """
    unlisted = [kind for kind in SERVERS if getattr(settings, kind) is None]
    dumps = snapshot.list_dumps() if unlisted else []
    listed = dataclasses.replace(settings)
    absent: dict[str, str] = {}
    for kind in unlisted:
        saved = find_saved(kind, dumps)
        if names:
            chosen = [name for name in saved.values() if name in names]
        else:
            chosen = list_present(kind, is_needed=bool(saved))
            absent.update({dump: name for dump, name in saved.items() if name not in (*chosen, "postgres")})
        setattr(listed, kind, chosen)
    return listed, absent


def find_saved(kind: str, dumps: list[str]) -> dict[str, str]:
    """Returns the name of the database for each dump that a restore can load."""
    names = {dump: Path(dump).stem.removeprefix(f"{kind}-") for dump in dumps}
    return {dump: name for dump, name in names.items() if PLAIN.fullmatch(name) and Path(dump).name == name_dump(kind, name)}


def list_present(kind: str, is_needed: bool) -> list[str]:
    if not os.path.exists(PROGRAMS[kind]):
        return []
    try:
        return [name for name in SERVERS[kind].list_names() if PLAIN.fullmatch(name) and not ASIDE.fullmatch(name)]
    except (Failure, OSError) as failure:
        if not is_needed:
            return []
        raise Failure(f"the snapshot has {kind} databases, but that server does not answer: {failure}\n"
                      "Start it, or name the other paths and databases after the id.") from failure
