"""Works out what a snapshot would replace, and whether it can. It changes nothing."""
from __future__ import annotations

import os
import shlex
import shutil
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from common import STATE, Failure, Settings, format_size, is_within
from owners import Owners, list_unknown
from snapshot import Node, Snapshot, escape
from volumes import find_volume, list_mounts, list_repositories

# These describe the machine and its logins, so only a part that the command names is restored.
PERSONAL = ("/etc", "/home", "/root")
SERVERS = {"postgres": "/var/lib/postgresql", "mysql": "/var/lib/mysql"}
# No path is replaced that is or contains one of these.
SYSTEM = (*PERSONAL, *SERVERS.values(), "/boot", "/usr/bin", "/usr/local/lib", "/usr/local/sbin", str(STATE))
MARIADB_SYSTEM = ("mysql", "sys", "information_schema", "performance_schema")
BLOCK = 4096


@dataclass
class Target:
    kind: str  # as in Swap
    source: str  # the path in the snapshot
    live: str  # the path on this machine, or the name of a database
    size: int = 0

    def is_file(self) -> bool:
        return self.kind not in SERVERS


@dataclass
class Plan:
    snapshot: Snapshot
    targets: list[Target] = field(default_factory=list)
    left: list[str] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)  # the declared paths and databases that the snapshot lacks
    undeclared: list[str] = field(default_factory=list)  # the paths and dumps of the snapshot that the manifest lacks
    absent: dict[str, str] = field(default_factory=dict)  # dump path → name, for saved databases that this server lacks
    owners: Owners = field(default_factory=Owners)
    orphans: dict[str, list[str]] = field(default_factory=dict)  # the files that go to root, each with its unknown owners


def make_plan(settings: Settings, snapshot: Snapshot, names: list[str], absent: dict[str, str]) -> Plan:
    plan = Plan(snapshot, absent=absent)
    dumps = snapshot.find_dumps()
    names = [os.path.normpath(name) for name in names]
    asked = [*snapshot.paths, *settings.paths, *names, *list_mounts(), *list_mounts("--fstab")]
    nodes = read_nodes(snapshot, {*asked, *map(os.path.realpath, asked)})
    types = {path: node["type"] for path, node in nodes.items()}
    databases = list_databases(settings, dumps)
    live_by_source = {source: path for path in settings.paths for source in (path, os.path.realpath(path))}
    live_by_source.update({database.source: database.live for database in databases})
    saved = [*snapshot.paths, *[path for path in types if is_within(path, dumps)]]
    implied = (dumps, f"{dumps}/postgres-globals.sql", f"{dumps}/{name_dump('postgres', 'postgres')}")
    plan.undeclared = [path for path in saved if path not in (*live_by_source, *implied)]
    if names:
        for name in names:
            choose_named(plan, name, databases, types)
    else:
        choose_all(plan, settings, databases, types)
    add_volumes(plan, types)
    drop_repeated(plan)
    if not plan.targets:
        raise Failure("\n  ".join(["there is nothing to restore, because these are left:", *plan.left]))
    refuse_missing_parents(plan)
    inspect_files(plan)
    refuse_unknown_owners(plan, {path: nodes[source] for source, path in live_by_source.items() if source in nodes})
    return plan


def read_nodes(snapshot: Snapshot, paths: set[str]) -> dict[str, Node]:
    """Returns each dump, and those of the paths that the snapshot has."""
    dumps = snapshot.find_dumps()
    return {node["path"]: node for node in snapshot.list_nodes(["*"]) if node["path"] in paths or is_within(node["path"], dumps)}


def name_dump(kind: str, database: str) -> str:
    """Returns the file name that the script of the backup gives to the dump."""
    return f"{kind}-{database}{'.dump' if kind == 'postgres' else '.sql'}"


def list_databases(settings: Settings, dumps: str) -> list[Target]:
    databases = [Target(kind, f"{dumps}/{name_dump(kind, name)}", name)
                 for kind in SERVERS for name in getattr(settings, kind) or []]
    for path in settings.sqlite:
        databases.append(Target("sqlite", f"{dumps}/sqlite{path.replace('/', '-')}", resolve(path)))
    return databases


def resolve(path: str, seen: tuple[Path, ...] = ()) -> str:
    """As realpath, but no user can lead a restore into the files of another."""
    for part in [Path(path), *Path(path).parents]:
        link = Path(os.path.realpath(part.parent), part.name)
        if link in seen or not link.is_symlink():
            continue
        if link.lstat().st_uid not in (0, find_owner(Path(os.path.realpath(link)))):
            raise Failure(f"the link {link} belongs neither to root nor to the owner of {os.path.realpath(link)}; "
                          "remove it, or give it to root with chown -h")
        resolve(str(link.parent / link.readlink()), (*seen, link))
    return os.path.realpath(path)


def find_owner(path: Path) -> int:
    """A lost file counts as that of its directory."""
    return next(part for part in [path, *path.parents] if part.exists()).stat().st_uid


def find_keeper(path: str) -> str:
    """Returns what a path belongs to, if only that may change it."""
    if any(is_within(path, os.path.realpath(directory)) for directory in SERVERS.values()):
        return "a database server"
    if any(is_within(path, repository) for repository in list_repositories()):
        return "the repository of a backup"
    return ""


def is_system(path: str) -> bool:
    return any(is_within(directory, path) for directory in SYSTEM)


def is_saved(plan: Plan, path: str) -> bool:
    """A snapshot also has the directories above its paths, but not their other files."""
    return any(is_within(path, saved) for saved in plan.snapshot.paths)


def choose_all(plan: Plan, settings: Settings, databases: list[Target], types: dict[str, str]) -> None:
    dumps = plan.snapshot.find_dumps()
    for path in plan.snapshot.paths:
        live = resolve(path)
        keeper = find_keeper(live)
        if keeper:
            plan.left.append(f"{path}: it belongs to {keeper}")
        elif is_system(live) or any(is_within(live, directory) for directory in PERSONAL):
            plan.left.append(f"{path}: name the parts that you need after the id")
        elif path != dumps and path in types:
            plan.targets.append(Target("file", path, live))
    for path in settings.paths:
        if path not in types and os.path.realpath(path) not in types:
            plan.missing.append(path)
            plan.left.append(f"{path}: the snapshot lacks it{suggest_paths(plan)}")
    for database in databases:
        choose_database(plan, database, types)
    loaded = [dumps] + [database.source for database in databases]
    for path in types:
        if path in plan.absent:
            plan.left.append(f"the database {plan.absent[path]}: this server lacks it; to load it, name it after the id")
        elif is_within(path, dumps) and path not in loaded:
            what = "the accounts of PostgreSQL" if path.endswith("/postgres-globals.sql") else "a dump to load yourself"
            plan.left.append(f"{what}: restic-{settings.name} dump {plan.snapshot.id[:8]} {shlex.quote(path)}")


def suggest_paths(plan: Plan) -> str:
    """Returns the end of a message on a path that the snapshot lacks. The path may have had another name then."""
    dumps = plan.snapshot.find_dumps()
    others = [other for other in plan.undeclared if not is_within(other, dumps)]
    if not others:
        return ""
    return f"; if it was {' or '.join(others)} then, copy the restored files from there, and give them to the present owner"


def suggest_dumps(plan: Plan, database: Target) -> str:
    """Returns the end of a message on a database that the snapshot lacks. Its dump may have had another name then."""
    others = [other for other in plan.undeclared if other.startswith(f"{plan.snapshot.find_dumps()}/{database.kind}-")]
    if not others:
        return ""
    return f"; if it was saved as {' or '.join(others)} then, load that dump yourself"


def choose_database(plan: Plan, database: Target, types: dict[str, str]) -> None:
    if database.source not in types:
        plan.missing.append(f"the database {database.live}")
        plan.left.append(f"the database {database.live}: the snapshot lacks it{suggest_dumps(plan, database)}")
    elif database.kind == "mysql" and database.live in MARIADB_SYSTEM:
        plan.left.append(f"the database {database.live}: MariaDB runs on it; its dump is {database.source}")
    else:
        plan.targets.append(database)


def choose_named(plan: Plan, name: str, databases: list[Target], types: dict[str, str]) -> None:
    live = resolve(name) if name.startswith("/") else name
    keeper = find_keeper(live)
    if keeper:
        raise Failure(f"{name} is not replaced, because it belongs to {keeper}")
    if is_system(live):
        raise Failure(f"{name} is not replaced as a whole, because the machine runs on it; name a part of it")
    covered = [database for database in databases if is_within(database.live, live)]
    for database in covered:
        choose_database(plan, database, types)
    if any(database.live == live and database.source in types for database in covered):
        return
    if any(database.live == live for database in covered):  # a plain copy of SQLite would meet the present journal
        raise Failure(f"the snapshot {plan.snapshot.id[:8]} has no dump of the database {name}{suggest_dumps(plan, covered[0])}")
    source = live if live in types else name
    if source not in types or not is_saved(plan, source):
        paths = ", ".join(path for path in plan.snapshot.paths if path != plan.snapshot.find_dumps()) or "no path"
        raise Failure(f"{name} is neither a saved path nor a saved database of the snapshot {plan.snapshot.id[:8]}, which has {paths}")
    if types[source] == "symlink":  # it replaces the link, and not what the link leads to
        live = os.path.join(os.path.realpath(os.path.dirname(source)), os.path.basename(source))
    plan.targets.append(Target("file", source, live))


def add_volumes(plan: Plan, types: dict[str, str]) -> None:
    """No rename leaves its volume, so each volume inside a target is a target of its own."""
    mounts = list_mounts()
    for target in [target for target in plan.targets if target.is_file()]:
        for point in list_mounts("--fstab") - mounts:
            is_needed = is_within(target.live, point) or (is_within(point, target.live) and point in types)
            if is_needed:
                raise Failure(f"the volume {point} of /etc/fstab is not mounted; mount it first")
        for point in sorted(point for point in mounts if not find_keeper(point)):
            source = target.source + point.removeprefix(target.live)
            if is_within(point, target.live) and types.get(source) == "dir":
                plan.targets.append(Target("file", source, point))


def drop_repeated(plan: Plan) -> None:
    kept: list[Target] = []
    for target in sorted(plan.targets, key=lambda target: (target.kind, target.live)):
        if not any(includes(other, target) for other in kept):
            kept.append(target)
    plan.targets = kept


def includes(outer: Target, inner: Target) -> bool:
    if outer.kind != inner.kind or not is_within(inner.live, outer.live):
        return False
    if inner.source != outer.source + inner.live.removeprefix(outer.live):
        raise Failure(f"a link makes {outer.source} and {inner.source} overlap; name one of them after the id")
    return not inner.is_file() or find_volume(inner.live) == find_volume(outer.live)


def refuse_missing_parents(plan: Plan) -> None:
    """Their owners and modes would be a guess."""
    paths = [target.live for target in plan.targets if target.is_file()]
    for path in paths:
        missing = [str(parent) for parent in Path(path).parents if not parent.is_dir()]
        if missing and not any(is_within(missing[-1], other) for other in paths):
            advice = "name it after the id" if is_saved(plan, missing[-1]) else "create it"
            raise Failure(f"{path} needs the directory {missing[-1]}, which is missing; {advice}")


def inspect_files(plan: Plan) -> None:
    """Sets the size of each target, and maps the owners of its files."""
    innermost_first = sorted(plan.targets, key=lambda target: -len(target.source))
    for node in plan.snapshot.list_nodes([escape(target.source) for target in plan.targets]):
        target = next(target for target in innermost_first if is_within(node["path"], target.source))
        target.size += (node.get("size", 0) // BLOCK + 1) * BLOCK
        plan.owners.add(node)
        unknown = list_unknown(node)
        if unknown:
            plan.orphans[target.live + node["path"].removeprefix(target.source)] = unknown


def refuse_unknown_owners(plan: Plan, declared_nodes: dict[str, Node]) -> None:
    """The owner of a declared path is probably the account of an application, which could not use the files of root."""
    unknown = {owner for owners in plan.orphans.values() for owner in owners}
    needed = [f"{owner} (of {path})" for path, node in declared_nodes.items() for owner in list_unknown(node) if owner in unknown]
    if needed:
        raise Failure(f"this machine lacks owners of the snapshot's files: {', '.join(needed)}; "
                      "apply the manifest, or create them with useradd and groupadd")


def check_room(plan: Plan) -> None:
    needed: Counter[str] = Counter()
    for target in plan.targets:
        if target.is_file():
            needed[find_volume(target.live)] += target.size
        else:  # the dump, and at least as much for the database
            needed[find_volume(str(STATE))] += target.size
            needed[find_volume(os.path.realpath(SERVERS[target.kind]))] += target.size
    for volume, size in needed.items():
        missing = size - shutil.disk_usage(volume).free
        if missing > 0:
            raise Failure(f"{volume} lacks {format_size(missing)} of the {format_size(size)} that the restore needs "
                          "beside the present data; free that much, or name fewer paths after the id")
