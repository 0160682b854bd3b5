"""What each module of the program needs."""
from __future__ import annotations

import os
from pathlib import Path


class Failure(Exception):
    """Ends the program with a message."""


def read_property(name: str) -> str:
    return os.environ.get("SETTLE_PROP_" + name, "")


BASE = Path("/opt/settle-app", read_property("name"))
DATA = Path("/var/lib/app-" + read_property("name"))
DOWNLOADS = Path("/var/cache/settle-app", read_property("name"))  # the role app names each file sha256:HEX
IS_UNDOING = "SETTLE_UNDOING" in os.environ
