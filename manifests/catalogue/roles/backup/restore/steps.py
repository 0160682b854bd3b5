"""The steps of a restore. A record on disk has the step that was reached, so that a second start goes on from there."""
from __future__ import annotations

import json
import re
import shutil
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

import units
from common import STATE, Failure, Settings, Swap, run, write_durably
from databases import MariaDB, Postgres, derive_name
from files import Access, Exchange, Files, SQLite, locate_aside, refuse_obstacles, unpack
from plan import Plan
from processes import find_users
from volumes import locate_work

CURRENT = STATE / "current.json"
ID_FORMAT = "%Y%m%d_%H%M%S"  # the id of a restore is the time of its start, in UTC
STAMP = STATE / "loaded"  # the role app migrates again if its own stamp is older
SERVERS: dict[str, Postgres | MariaDB] = {"postgres": Postgres(), "mysql": MariaDB()}
STORES: dict[str, Files] = {"file": Files(), "sqlite": SQLite(), **SERVERS}


@dataclass
class Record:
    id: str
    command: str
    step: str = "prepare"  # then aside, place and end. Only these three rename anything
    directories: list[str] = field(default_factory=list)  # those that this restore has created
    loaded: list[list[str]] = field(default_factory=list)  # the kind and the name of each database that it has created
    stopped: list[str] = field(default_factory=list)
    left: list[str] = field(default_factory=list)
    swaps: list[Swap] = field(default_factory=list)
    accesses: list[Access] = field(default_factory=list)
    # A record of settle 0.7 lacks the rest.
    missing: list[str] = field(default_factory=list)  # as in Plan
    orphans: dict[str, list[str]] = field(default_factory=dict)  # as in Plan
    users: list[str] = field(default_factory=list)  # the processes and mounts that still used the former files at the end
    has_sqlite: bool = False  # whether a SQLite database is among the files; a record of settle 0.11 lacks it

    def save(self) -> None:
        write_durably(CURRENT, json.dumps(asdict(self)))

    def reach(self, step: str) -> None:
        """Records a step once a power failure can no longer lose the work before it."""
        for directory in self.directories:
            run("sync", "--file-system", directory)
        self.step = step
        self.save()

    def create(self, directory: Path) -> None:
        if str(directory) in self.directories:
            return
        if directory.exists():  # it may have the data of another restore, and abandon would remove it
            raise Failure(f"{directory} exists already; is the clock right?")
        self.directories.append(str(directory))
        self.save()
        directory.mkdir(0o700)


def locate_record(run_id: str) -> Path:
    """Returns the record of a restore that has ended."""
    return STATE / f"{run_id}.json"


def read_record(path: Path) -> Record | None:
    return parse_record(path.read_text()) if path.exists() else None


def parse_record(text: str) -> Record:
    stored = json.loads(text)
    record = Record(**stored)
    record.swaps = [Swap(**swap) for swap in stored["swaps"]]
    record.accesses = [Access(**access) for access in stored["accesses"]]
    return record


def prepare(record: Record, settings: Settings, plan: Plan) -> None:
    record.left = plan.left
    record.missing = plan.missing
    record.orphans = plan.orphans
    for target in plan.targets:
        print(f"unpacking {target.live}")
        if target.is_file():
            record.create(locate_work(target.live, record.id))
            record.has_sqlite |= unpack(plan, target, record.id)
        else:
            swap = Swap(target.kind, target.live, derive_name(target.live, "new", record.id), derive_name(target.live, "old", record.id))
            load(record, settings, plan, target.source, swap)
    stop(record, settings)
    for target in plan.targets:
        if target.is_file():
            exchange = Exchange(settings, plan, target, record.id)
            exchange.collect()
            record.swaps += exchange.swaps
            record.accesses += exchange.accesses


def load(record: Record, settings: Settings, plan: Plan, source: str, swap: Swap) -> None:
    server = SERVERS[swap.kind]
    if server.exists(swap.incoming) or server.exists(swap.aside):
        raise Failure(f"the database {swap.incoming} or {swap.aside} exists already; is the clock right?")
    directory = locate_work(str(STATE), record.id)
    record.create(directory)
    record.loaded.append([swap.kind, swap.incoming])
    record.save()
    plan.snapshot.unpack(source, [], directory / "dumps")
    try:
        server.load(Path(f"{directory}/dumps{source}"), swap)
    except Failure as failure:
        message = f"the dump of the database {swap.live} cannot be loaded: {failure}"
        if re.search('role ".*" does not exist', message):
            accounts = f"{plan.snapshot.id[:8]} {plan.snapshot.find_dumps()}/postgres-globals.sql"
            message += f"\nCreate the role first. To see the saved accounts, run: restic-{settings.name} dump {accounts}"
        raise Failure(message) from failure
    shutil.rmtree(directory / "dumps")
    record.swaps.append(swap)


def read_former(run_id: str) -> Record:
    """Returns a restore that can be taken back."""
    former = read_record(locate_record(run_id))
    if not former:
        raise Failure(f"there is no restore {run_id}; {STATE} has a file for each one that has ended")
    refuse_lost_data(former)
    refuse_obstacles(former.swaps)
    return former


def refuse_lost_data(former: Record) -> None:
    for swap in former.swaps:
        if swap.was_present and not STORES[swap.kind].exists(swap.aside):
            raise Failure(f"{swap.aside} is gone, so the restore {former.id} cannot be taken back")


def prepare_way_back(record: Record, settings: Settings, former: Record) -> None:
    for swap in former.swaps:
        if swap.kind in SERVERS:
            aside = derive_name(swap.live, "old", record.id)
        else:
            record.create(locate_work(swap.live, record.id))
            aside = locate_aside(swap.live, record.id)
        record.swaps.append(Swap(swap.kind, swap.live, swap.aside, aside))
    record.has_sqlite = former.has_sqlite
    record.accesses = [Access(access.path, access.wanted, access.former) for access in former.accesses]
    stop(record, settings)


def stop(record: Record, settings: Settings) -> None:
    record.stopped = units.list_running(settings.stop)
    record.save()
    print("stopping " + (" ".join(record.stopped) or "no unit"))
    units.hold(settings.stop)


def refuse_clients(record: Record) -> None:
    deadline = time.monotonic() + 5  # a server needs a moment to see that a stopped client has gone
    for swap in record.swaps:
        while STORES[swap.kind].count_clients(swap.live) > 0:
            if time.monotonic() > deadline:
                raise Failure(f"the database {swap.live} still has clients; end them, or list their units under stop")
            time.sleep(0.5)


def abandon(record: Record) -> None:
    """Takes back a restore that has renamed nothing yet. It removes only its own copies."""
    for directory in record.directories:
        shutil.rmtree(directory, ignore_errors=True)
    units.release()
    units.start(record.stopped)
    for kind, name in record.loaded:
        SERVERS[kind].discard(name)
    CURRENT.unlink(missing_ok=True)


def finish(record: Record, settings: Settings) -> None:
    for directory in record.directories:
        if not Path(directory).is_dir():  # its files would pass for renamed ones
            raise Failure(f"{directory} is missing; mount its volume")
    if record.step == "aside":
        for swap in record.swaps:
            STORES[swap.kind].put_aside(swap)
            swap.was_present = STORES[swap.kind].exists(swap.aside)
        record.reach("place")
    if record.step == "place":
        for swap in record.swaps:
            STORES[swap.kind].put_in_place(swap)
        for access in record.accesses:
            access.apply()
        if record.has_sqlite or any(swap.kind != "file" for swap in record.swaps):
            write_durably(STAMP, record.id + "\n")
        record.reach("end")
    units.release()
    # The manifest need not declare these units, and a migration may need them.
    units.start([unit for unit in record.stopped if unit in units.complete_names(settings.stop)])
    CURRENT.rename(locate_record(record.id))
    record.users = find_users(record.directories).list_names()
    if record.users:
        write_durably(locate_record(record.id), json.dumps(asdict(record)))
