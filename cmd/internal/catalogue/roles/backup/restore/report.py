"""Prints what a restore would do, what it has done, and what the earlier restores have saved."""
from __future__ import annotations

import contextlib
import os
import shlex
import stat
import time

import steps
import units
from common import STATE, Failure, Settings, Swap, format_size, is_within
from files import Exchange, walk
from plan import Plan
from processes import find_processes
from steps import SERVERS, Record

SHOWN_ORPHANS = 20


def print_plan(plan: Plan, settings: Settings) -> None:
    swaps = []
    for target in plan.targets:
        what = target.live if target.kind == "file" else f"the {target.kind} database {target.live}"
        print(f"would replace: {what} ({format_size(target.size)})")
        if target.is_file():
            exchange = Exchange(settings, plan, target, "preview")
            exchange.collect()
            swaps += exchange.swaps
    for line in plan.left:
        print(f"would leave: {line}")
    print_orphans("would give to root", plan.orphans, "")
    print_stops(swaps, settings)


def print_way_back(former: Record, settings: Settings) -> None:
    for swap in former.swaps:
        if swap.was_present:
            print(f"would replace: {swap.live}")
        elif steps.STORES[swap.kind].exists(swap.live):
            print(f"would put aside: {swap.live}")
    print_stops(former.swaps, settings)


def print_stops(swaps: list[Swap], settings: Settings) -> None:
    """Prints the units that a restore would stop, and the other processes that use the files to be put aside."""
    running = units.list_running(settings.stop)
    print("would stop: " + (" ".join(running) or "no unit"))
    for unit in units.list_unknown(settings.stop):
        print(f"warning: stop lists {unit}, but this machine has no such unit")
    others = [process for process in find_processes(swap.live for swap in swaps if swap.kind not in SERVERS) if process.unit not in running]
    for process in others:
        print(f"warning: {process.describe()}")
    if others:
        print("Each of these processes would keep using the data that is put aside. Stop it first, or list its unit under stop.\n"
              "Otherwise restart it after the restore.")


def print_orphans(label: str, orphans: dict[str, list[str]], where: str) -> None:
    for path in sorted(orphans)[:SHOWN_ORPHANS]:
        print(f"{label}: {path}: this machine lacks {' and '.join(orphans[path])}")
    if len(orphans) > SHOWN_ORPHANS:
        print(f"{label}: {len(orphans) - SHOWN_ORPHANS} more{where}")


def print_result(record: Record, settings: Settings) -> None:
    if record.missing:
        print(f"The restore has ended, but the snapshot has nothing for {', '.join(record.missing)}.")
    elif record.left:
        print("The restore has ended, and has left out the following.")
    else:
        print("The data is in place.")
    for line in record.left:
        print(f"left: {line}")
    print_orphans("given to root", record.orphans, f', which {steps.locate_record(record.id)} lists under "orphans"')
    print(f"To go back: restore-{settings.name} --back {record.id} --yes")
    print("The former data is kept.")
    databases = [swap for swap in record.swaps if swap.kind in SERVERS and swap.was_present]
    for line in describe_removal(record.directories, databases, settings):
        print(line)
    if any(is_within(swap.live, "/etc") for swap in record.swaps):
        print("Files below /etc were replaced. Reload or restart the programs that read them; settle apply does not.")
    print("The applications and jobs are stopped. To migrate and start them, run: settle apply")
    print("A restore ends no hold, so an application stays down if settle status shows it as held.")
    print("If the release was at fault, first set its ref back. If the data was, run: settle apply --again")


def describe_removal(directories: list[str], databases: list[Swap], settings: Settings) -> list[str]:
    """Returns the commands that delete saved data. There is no rm while a process uses the files, because it would lose its writes."""
    processes = find_processes(directories)
    lines = [f"warning: {process.describe()}" for process in processes]
    commands = [SERVERS[swap.kind].format_drop(swap.aside) for swap in databases]
    if processes:
        lines.append("Each of these processes still uses the former data, and no backup saves what it writes there. Stop or restart it.")
        lines.append(f"Then copy what it has written since the restore. restore-{settings.name} shows how to delete the former files.")
    elif directories:
        commands.insert(0, shlex.join(["rm", "-r", "--one-file-system", *directories]))
    if commands:
        lines.append("Once you need nothing of the former data, free its room:")
    return lines + ["  " + command for command in commands]


def print_restores(settings: Settings) -> None:
    """Lists the restores that have ended, oldest first. All backups of a machine share the records."""
    paths = sorted(STATE.glob("[0-9]*.json"))
    if paths:
        print("\nEarlier restores:")
    for path in paths:
        try:
            record = steps.parse_record(path.read_text())
            began = time.strftime("%F %T UTC", time.strptime(record.id, steps.ID_FORMAT))
        except (ValueError, TypeError, KeyError) as error:
            print(f"{path.stem}  {path} cannot be read: {error}")
            continue
        print(f"{record.id}  {began}  {record.command}")
        for line in describe_saved(record, settings):
            print("  " + line)


def describe_saved(record: Record, settings: Settings) -> list[str]:
    """Returns what remains of the data that a restore has put aside, and how to bring it back or delete it."""
    directories = [directory for directory in record.directories if os.path.isdir(directory)]
    lines = [f"saved: {directory} ({format_size(measure_files(directory))})" for directory in directories]
    databases = []
    for swap in [swap for swap in record.swaps if swap.kind in SERVERS and swap.was_present]:
        what = f"the {swap.kind} database {swap.aside}"
        try:
            if SERVERS[swap.kind].exists(swap.aside):
                databases.append(swap)
                lines.append(f"saved: {what}")
        except (Failure, OSError):
            lines.append(f"saved, unless it was dropped: {what}, whose server does not answer")
        if (STATE / swap.aside).is_dir():
            lines.append(f"saved: {STATE / swap.aside} (damaged tables)")
    if not lines:
        return ["its saved data is gone"]
    if steps.CURRENT.exists():  # the unfinished restore may be the way back, and then needs this data
        return lines
    with contextlib.suppress(Failure, OSError):  # a part is gone, or was brought back
        steps.refuse_lost_data(record)
        lines.append(f"To see what going back would replace: {record.command.split()[0]} --back {record.id}")
    return lines + describe_removal(directories, databases, settings)


def measure_files(directory: str) -> int:
    size = 0
    for path in walk(directory):
        with contextlib.suppress(FileNotFoundError):
            status = os.lstat(path)
            size += status.st_size if stat.S_ISREG(status.st_mode) else 0
    return size
