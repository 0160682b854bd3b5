"""Stops the programs that use the data, and keeps them from starting, also after a reboot."""
from __future__ import annotations

import contextlib
import fnmatch
from pathlib import Path

from common import STATE, run, write_durably

MARKER = STATE / "unfinished"  # the backup reads it too
PATTERNS = ["job-*.timer", "job-*.service", "app-*.service"]
PREFIXES = ["job-.service", "app-.service"]  # systemd applies their drop-ins to each unit that begins so
# A job whose run was cut short waits for its timer. The spare of an application runs only during a release.
NEVER_STARTED = ["job-*.service", "app-*.spare.service"]


def complete_names(units: list[str]) -> list[str]:
    return [unit if unit.endswith((".service", ".socket", ".timer", ".path")) else unit + ".service" for unit in units]


def list_running(stop: list[str]) -> list[str]:
    states = "--state=active,activating,reloading"
    rows = run("systemctl", "list-units", "--plain", "--no-legend", "--full", states, *PATTERNS, *complete_names(stop))
    return [row.split()[0] for row in rows.splitlines()]


def list_unknown(stop: list[str]) -> list[str]:
    return [unit for unit in stop if run("systemctl", "show", "--value", "--property=LoadState", unit).strip() == "not-found"]


def hold(stop: list[str]) -> None:
    for unit in PREFIXES + complete_names(stop):
        directory = Path(f"/etc/systemd/system/{unit}.d")
        directory.mkdir(exist_ok=True)
        write_durably(directory / "settle-restore.conf", f"[Unit]\nAssertPathExists=!{MARKER}\n")
    write_durably(MARKER, "")
    run("systemctl", "daemon-reload")
    running = list_running(stop)
    if running:
        run("systemctl", "stop", *running)


def release() -> None:
    MARKER.unlink(missing_ok=True)
    for file in Path("/etc/systemd/system").glob("*.d/settle-restore.conf"):
        file.unlink()
        with contextlib.suppress(OSError):  # it has other drop-ins
            file.parent.rmdir()
    run("systemctl", "daemon-reload")


def start(units: list[str]) -> None:
    wanted = [unit for unit in units if not any(fnmatch.fnmatchcase(unit, pattern) for pattern in NEVER_STARTED)]
    if wanted:
        run("systemctl", "start", "--no-block", *wanted)
