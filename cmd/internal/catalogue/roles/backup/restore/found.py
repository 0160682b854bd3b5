"""Chooses the databases of a restore if the manifest does not list them."""
from __future__ import annotations

import dataclasses
import os
import re

from common import Failure, Settings
from snapshot import Snapshot
from steps import SERVERS

SUFFIXES = {"postgres": ".dump", "mysql": ".sql"}
PROGRAMS = {"postgres": "/usr/bin/pg_ctlcluster", "mysql": "/usr/sbin/mariadbd"}
PLAIN = re.compile(r"\w[\w.-]*", re.ASCII)  # the SQL of a restore quotes no other name
ASIDE = re.compile(r".*_(old|new)_\d{8}_\d{6}(_load|_[0-9a-f]{4})?")  # as in the script of the backup


def list_found(settings: Settings, snapshot: Snapshot, names: list[str]) -> tuple[Settings, dict[str, str]]:
    """Returns the settings with both lists, and by dump the saved databases that this server lacks.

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
    pattern = re.compile(f"{kind}-({PLAIN.pattern}){re.escape(SUFFIXES[kind])}", re.ASCII)
    matches = {dump: pattern.fullmatch(os.path.basename(dump)) for dump in dumps}
    return {dump: match[1] for dump, match in matches.items() if match}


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
