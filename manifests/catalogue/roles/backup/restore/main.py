"""restore-NAME: lists the snapshots and the earlier restores, shows what a snapshot would replace, and restores it.

A restore deletes nothing, and guesses nothing. It writes:

    VOLUME/.settle-restore-ID/new   the unpacked files, until they are in place
    VOLUME/.settle-restore-ID/old   the former files, under their paths
    DATABASE_old_ID                 a former database
    /var/lib/settle-restore         the record of each restore, the marker unfinished, and the stamp loaded
"""
from __future__ import annotations

import argparse
import json
import os
import shlex
import subprocess
import sys
import time
from pathlib import Path

import report
import steps
import units
from common import STATE, Failure, Settings, run
from files import refuse_obstacles
from found import list_found
from plan import Plan, check_room, make_plan
from snapshot import find_snapshot, list_snapshots

UNIT = "settle-restore"  # one name for all backups, so that only one restore runs
LOG = Path("/run/settle-restore.log")


def parse_arguments(name: str) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"restore-{name}", description="See: settle help backups", allow_abbrev=False)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("id", nargs="?", metavar="ID", help="the snapshot; without it, the snapshots and the earlier restores are listed")
    choice.add_argument("--back", metavar="RESTORE", help="bring back the data that a restore has put aside")
    parser.add_argument("names", nargs="*", default=[], metavar="PATH|DATABASE", help="restore only these")
    parser.add_argument("--yes", action="store_true", help="act; without it, nothing is changed")
    parser.add_argument("--in-unit", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args(sys.argv[2:])
    if arguments.yes and not (arguments.id or arguments.back):
        parser.error("--yes needs the id of a snapshot")
    return arguments


def format_command(settings: Settings, arguments: argparse.Namespace) -> str:
    words = ["--back", arguments.back] if arguments.back else [arguments.id, *arguments.names]
    return shlex.join([f"restore-{settings.name}", *words, "--yes"])


def print_snapshots(settings: Settings) -> None:
    snapshots = list_snapshots(settings.name)
    if not snapshots:
        raise Failure("the repository has no snapshots")
    lines = [snapshot.describe() for snapshot in snapshots]
    lines.append(f"To see what a snapshot would replace, run: restore-{settings.name} ID")
    print("\n".join(lines))


def plan_restore(settings: Settings, arguments: argparse.Namespace) -> Plan:
    snapshot = find_snapshot(settings.name, arguments.id)
    print(snapshot.describe())
    listed, absent = list_found(settings, snapshot, arguments.names)
    plan = make_plan(listed, snapshot, arguments.names, absent)
    check_room(plan)
    return plan


def preview(settings: Settings, arguments: argparse.Namespace) -> None:
    if arguments.back:
        report.print_way_back(steps.read_former(arguments.back), settings)
    else:
        report.print_plan(plan_restore(settings, arguments), settings)
    print(f"Nothing was changed. To put the present data aside and restore, run: {format_command(settings, arguments)}")


def start_unit(settings: Settings) -> int:
    """Runs this command again in a unit, which outlives the ssh connection."""
    LOG.touch(0o600)
    options = ["--quiet", "--collect", "--unit", UNIT, "--setenv=HOME=/root", f"--property=StandardOutput=truncate:{LOG}"]
    options.append("--service-type=oneshot")  # systemd-run waits for its end. --wait would need D-Bus
    print(f"The restore goes on after Ctrl-C or a lost connection. Its output, with the way back, is in {LOG}.")
    result = subprocess.run(["systemd-run", *options, f"/usr/local/sbin/restore-{settings.name}", *sys.argv[2:], "--in-unit"])
    print(LOG.read_text(errors="replace"), end="")
    unfinished = steps.read_record(steps.CURRENT)
    if unfinished:
        raise Failure("The restore has not ended. The data may be partly exchanged, and then the applications and jobs stay stopped.\n"
                      f'{steps.CURRENT} lists each path and database as "live", and where its previous data goes as "aside".\n'
                      f"Remove the cause of any error above. Then, to finish the restore, run: {unfinished.command}")
    return result.returncode


def begin(settings: Settings, arguments: argparse.Namespace) -> steps.Record:
    """Does all that comes before the first rename."""
    record = steps.Record(time.strftime(steps.ID_FORMAT, time.gmtime()), format_command(settings, arguments))
    try:
        if arguments.back:
            steps.prepare_way_back(record, settings, steps.read_former(arguments.back))
        else:
            steps.prepare(record, settings, plan_restore(settings, arguments))
        refuse_obstacles(record.swaps)
        steps.refuse_clients(record)
    except (Failure, OSError) as failure:
        print(failure)
        steps.abandon(record)
        raise Failure("Nothing was changed.") from failure
    record.reach("aside")
    return record


def restore(settings: Settings, arguments: argparse.Namespace) -> None:
    STATE.mkdir(0o700, exist_ok=True)
    record = steps.read_record(steps.CURRENT)
    if record and record.step == "prepare":
        steps.abandon(record)
        record = None
    if not record:
        record = begin(settings, arguments)
    elif record.command == format_command(settings, arguments):
        units.hold(settings.stop)
        if record.step != "end":
            steps.refuse_clients(record)
    else:
        raise Failure(f"another restore has not ended; finish it first: {record.command}")
    steps.finish(record, settings)
    report.print_result(record, settings)


def main() -> int:
    if os.geteuid() != 0:
        raise Failure("only root can restore; use sudo")
    settings = Settings(**json.loads(Path(sys.argv[1]).read_text()))
    arguments = parse_arguments(settings.name)
    if arguments.in_unit:
        restore(settings, arguments)
        return 0
    if run("systemctl", "show", "--value", "--property=ActiveState", UNIT).strip() not in ("inactive", "failed"):
        raise Failure(f"a restore is running; its output is in {LOG}")
    if arguments.yes:
        return start_unit(settings)
    unfinished = steps.read_record(steps.CURRENT)
    if unfinished:
        print(f"A restore has not ended. To finish it, run: {unfinished.command}")
    if arguments.id or arguments.back:
        preview(settings, arguments)
        return 0
    try:
        print_snapshots(settings)
    finally:  # the saved data does not depend on the repository
        report.print_restores(settings)
    return 0


if __name__ == "__main__":
    os.umask(0o022)
    os.chdir("/")  # the user postgres may not enter the admin's directory
    sys.stdout = open(1, "w", buffering=1, encoding="utf-8", errors="replace", closefd=False)
    try:
        sys.exit(main())
    except (Failure, OSError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
