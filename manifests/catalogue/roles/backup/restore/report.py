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
from files import Exchange, is_directory, walk
from plan import Plan
from processes import Users, find_users
from steps import SERVERS, Record

SHOWN_ORPHANS = 20
SHELL_ADVICE = "In a shell that only has its working directory there, run: cd /"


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
    """Prints the units that a restore would stop, and the other processes and the mounts that use the files to be put aside."""
    running = units.list_running(settings.stop)
    print("would stop: " + (" ".join(running) or "no unit"))
    for unit in units.list_unknown(settings.stop):
        print(f"warning: stop lists {unit}, but this machine has no such unit")
    users = find_users(swap.live for swap in swaps if swap.kind not in SERVERS)
    others = [process for process in users.processes if process.unit not in running]
    for line in Users(others, users.mounts).list_warnings():
        print(line)
    if others:
        print("Each of these processes would keep using the data that is put aside. Stop it first, or restart it after the restore.")
    if any(process.is_service() for process in others):
        print("The restore stops and starts a service itself if you list its unit under stop.")
    if any(process.has_only_cwd for process in others):
        print(SHELL_ADVICE)
    if users.mounts:
        print("Each of these mounts would lead into the data that is put aside. Unmount it first, and mount it again after the restore.")


def print_orphans(label: str, orphans: dict[str, list[str]], suffix: str) -> None:
    """Prints the first files. suffix ends the line that counts the others."""
    for path in sorted(orphans)[:SHOWN_ORPHANS]:
        print(f"{label}: {path}: this machine lacks {' and '.join(orphans[path])}")
    if len(orphans) > SHOWN_ORPHANS:
        print(f"{label}: {len(orphans) - SHOWN_ORPHANS} more{suffix}")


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
    print("The previous data is kept.")
    databases = [swap for swap in record.swaps if swap.kind in SERVERS and swap.was_present]
    for line in describe_removal(record.directories, databases, settings):
        print(line)
    if any(is_within(swap.live, "/etc") for swap in record.swaps):
        print("Files below /etc were replaced. Reload or restart the programs that read them; settle apply does not.")
    print("The applications and jobs are stopped. To migrate and start them, run: settle apply")
    print("A restore ends no hold, so an application stays down if settle status shows it as held.")
    print("If its migration is held and the release was at fault, set its ref back.")
    print("Whatever was at fault, correct any other held change first. Then repeat all held changes with: settle apply --again")


def describe_removal(directories: list[str], databases: list[Swap], settings: Settings) -> list[str]:
    """Returns the commands that delete saved data. There is no rm while the files are in use, because it would lose new writes."""
    users = find_users(directories)
    lines = users.list_warnings()
    commands = [SERVERS[swap.kind].format_drop(swap.aside) for swap in databases]
    if users.processes:
        lines.append("Each of these processes still uses the previous data, and no backup saves what it writes there. Stop or restart it.")
    if any(process.has_only_cwd for process in users.processes):
        lines.append(SHELL_ADVICE)
    if users.mounts:
        lines.append("Each of these mounts leads into the previous data, and no backup saves what is written there. Unmount it, and mount it again.")
    if users.processes or users.mounts:
        lines.append("Then copy what was written there since the restore. "
                     f"When no such process or mount remains, restore-{settings.name} shows how to delete the previous files.")
    elif directories:
        commands.insert(0, shlex.join(["rm", "-r", "--one-file-system", *directories]))
    if commands:
        lines.append("Once you need nothing of the previous data, free its room:")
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
    filled = [directory for directory in directories if has_data(directory, record)]
    lines = [f"saved: {directory} ({format_size(measure_files(directory))})" for directory in filled]
    lines += [f"empty: {directory}" for directory in directories if directory not in filled]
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
    if filled and record.users:
        lines.append(f"warning: the saved files may have the only copy of what was written after the restore by {', '.join(record.users)}")
    return lines + describe_removal(directories, databases, settings)


def has_data(directory: str, record: Record) -> bool:
    """Going back leaves only the directories above the saved paths."""
    if any(is_within(swap.aside, directory) and os.path.lexists(swap.aside) for swap in record.swaps):
        return True
    return not all(is_directory(path) for path in walk(directory))


def measure_files(directory: str) -> int:
    size = 0
    for path in walk(directory):
        with contextlib.suppress(FileNotFoundError):
            status = os.lstat(path)
            size += status.st_size if stat.S_ISREG(status.st_mode) else 0
    return size
