#!/usr/bin/python3 -BS
"""Prepares the version of an application, and switches to it. /opt/settle-app/NAME has:

    commits/ID/code     a commit, built once. Beside it are the stamps built and used
    migrated/ID         the stamp of a commit's migration
    versions/RANDOM     start, environment, settings.json, and the link code
    version             the link to the running version, which is the only thing that a switch changes
    current             the link to version/code
"""
from __future__ import annotations

import hashlib
import json
import os
import pwd
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass
from pathlib import Path

from remote import Failure, fetch, is_commit_id, read_property, resolve

KEPT_COMMITS = 5
BASE = Path("/opt/settle-app", read_property("name"))
DATA = Path("/var/lib/app-" + read_property("name"))
IS_UNDOING = "SETTLE_UNDOING" in os.environ

# The first version that has a shared path gives it its content.
LINK_SHARED = """for path; do
  case $(realpath -m -- "$(dirname -- "$path")")/ in "$(pwd -P)"/*) ;; *) echo "$path lies below a link, or below another shared path"; exit 1; esac
  mkdir -p -- "$(dirname -- "$path")" "$(dirname -- "$HOME/$path")"
  if [ -e "$HOME/$path" ]; then :; elif [ -e "$path" ]; then cp -a -- "$path" "$HOME/$path"; else mkdir -- "$HOME/$path"; fi
  rm -rf -- "$path"
  ln -s -- "$HOME/$path" "$path"
done"""


@dataclass
class Settings:
    """The properties that settle compares."""
    command: str
    cwd: str
    environment: dict[str, str]
    port: int
    build: str
    migrate: str
    shared: list[str]

    def list_variables(self) -> dict[str, str]:
        return {"PORT": str(self.port), **self.environment} if self.port else self.environment


@dataclass
class Version:
    settings: Settings
    commit: str
    fixed_by: list[str]  # the URL and the ref, if that is a tag or a commit. The server is then not asked again
    system: str  # the release of the distribution. A build, such as a virtual environment, does not outlive it

    def locate(self) -> Path:
        """Returns the directory of the commit. Another build needs another directory."""
        return BASE / "commits" / f"{self.commit[:12]}-{digest(self.system, self.settings.build, self.settings.cwd, *sorted(self.settings.shared))}"

    def is_built(self) -> bool:
        return (self.locate() / "built").exists() and (self.locate() / "code").is_dir()

    def locate_migrated(self) -> Path:
        return BASE / "migrated" / f"{self.commit[:12]}-{digest(self.settings.migrate)}"

    def needs_migration(self) -> bool:
        return bool(self.settings.migrate) and not IS_UNDOING and not self.locate_migrated().exists()

    def needs_user(self) -> bool:
        return not self.is_built() or self.needs_migration()


def digest(*texts: str) -> str:
    return hashlib.sha256("\0".join(texts).encode()).hexdigest()[:6]


def read_system() -> str:
    """Returns the major release, such as 12."""
    return "".join(re.findall(r'(?m)^VERSION_ID="?(\w+)', Path("/etc/os-release").read_text()))


def read_running() -> Version | None:
    try:
        stored = json.loads((BASE / "version/settings.json").read_text())
    except FileNotFoundError:
        return None
    return Version(Settings(**stored["settings"]), stored["commit"], stored["fixed_by"], stored["system"])


def choose(running: Version | None) -> Version:
    """Returns the declared version."""
    settings = Settings(
        read_property("command"), read_property("cwd"), json.loads(read_property("environment") or "{}"), int(read_property("port")),
        read_property("build"), read_property("migrate"), read_property("shared").splitlines())
    url, ref = source = [read_property("url"), read_property("ref")]
    if former := read_property("commit"):  # of an undo
        return Version(settings, former, [], read_property("system"))
    system = read_system() if settings.build else ""
    if chosen := os.environ.get("SETTLE_CHOSEN"):
        return Version(settings, chosen.split()[0], source if chosen.endswith(" fixed") else [], system)
    if running and (running.fixed_by == source or is_commit_id(ref) and running.commit.startswith(ref)):
        return Version(settings, running.commit, source, system)
    if "SETTLE_SECOND_LOOK" in os.environ:  # a push during the run is work for the next one
        return Version(settings, running.commit if running else "", [], system)
    commit, name = resolve(url, ref)
    return Version(settings, commit, source if name == "" or name.startswith("refs/tags/") else [], system)


def describe_work(running: Version | None, wanted: Version) -> list[str]:
    """Returns the lines of @drift."""
    work = []
    if not running or running.commit != wanted.commit:
        former = f"{running.commit[:7]} → " if running else ""
        work.append(f"commit {former}{wanted.commit[:7]}" + ("" if IS_UNDOING else f" ({read_property('ref')})"))
    elif running.system and wanted.system and running.system != wanted.system:
        work.append(f"the system has gone from release {running.system} to {wanted.system}")
    elif not running.is_built():
        work.append("its code is missing")
    if wanted.settings.build and not wanted.is_built():
        work.append("with a build")
    if wanted.needs_migration():
        work.append("with a migration")
    return work


def print_state() -> None:
    running = read_running()
    answer: dict[str, object] = {"ensure": "absent"}
    if running:
        answer = {"ensure": "present", **asdict(running.settings), "@former": ["commit=" + running.commit, "system=" + running.system]}
    if read_property("ensure") == "present":
        answer.update(compare(running))
    print(json.dumps(answer))


def compare(running: Version | None) -> dict[str, object]:
    if not shutil.which("git"):
        return {"@refuse": "git is not installed", "@waits": "program git"}
    try:
        wanted = choose(running)
    except Failure as failure:
        url, key = read_property("url").removeprefix("file://"), read_property("key_file")
        paths = [f"path {path}" for path in (url, key) if path.startswith("/")]
        return {"@refuse": str(failure), "@waits": paths or ["ref " + read_property("ref")]}
    if IS_UNDOING and read_property("commit") and not wanted.is_built():
        return {"@refuse": f"the directory of commit {wanted.commit[:7]} is gone; write that commit as ref, and apply"}
    if running and wanted.needs_user() and DATA.exists() and not is_of_user(DATA):  # the running version would lose its data during the build
        return {"@refuse": f"{DATA} does not belong to {read_property('user')}; change user in an apply of its own, without a new commit"}
    answer: dict[str, object] = {"@drift": describe_work(running, wanted), "@chosen": wanted.commit + (" fixed" if wanted.fixed_by else "")}
    if wanted.needs_migration():
        answer["@stays"] = "the migration, if it has changed anything"
    return answer


def run_as_user(step: str, script: str, directory: Path, variables: dict[str, str], *arguments: str) -> None:
    account = pwd.getpwnam(read_property("user"))
    environment = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy") or name == "SETTLE_RUN_ID"}
    environment.update(
        PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", LANG="C.UTF-8", HOME=str(DATA), USER=account.pw_name, LOGNAME=account.pw_name)
    if not directory.is_dir():
        raise Failure(f"the commit has no directory {read_property('cwd')}: correct cwd")
    code = subprocess.call(
        ["bash", "-eo", "pipefail", "-c", script, step, *arguments], cwd=directory, env={**environment, **variables},
        stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT,
        user=account.pw_uid, group=account.pw_gid, extra_groups=os.getgrouplist(account.pw_name, account.pw_gid))
    if code != 0:
        raise Failure(f"{step} has failed (" + (f"exit {code})" if code > 0 else f"signal {-code})"))


def is_of_user(directory: Path) -> bool:
    try:
        return directory.stat().st_uid == pwd.getpwnam(read_property("user")).pw_uid
    except KeyError:
        return False


def hand_over(directory: Path) -> None:
    account = pwd.getpwnam(read_property("user"))
    if not is_of_user(directory):
        subprocess.run(["chown", "-hR", f"{account.pw_uid}:{account.pw_gid}", f"{directory}/"], check=True)


def sync() -> None:
    subprocess.run(["sync", "--file-system", BASE], check=True)


def stamp(path: Path) -> None:
    """Records a step once a power failure can no longer lose its work."""
    sync()
    path.parent.mkdir(exist_ok=True)
    path.touch()


def build(version: Version) -> None:
    home, settings = version.locate(), version.settings
    shutil.rmtree(home / "code", ignore_errors=True)
    home.mkdir(parents=True, exist_ok=True)
    (home / "built").unlink(missing_ok=True)
    fetch(read_property("url"), version.commit, home / "code")
    hand_over(home / "code")
    run_as_user("shared", LINK_SHARED, home / "code", {}, *settings.shared)
    run_as_user("build", settings.build, home / "code" / settings.cwd, settings.list_variables())
    stamp(home / "built")


def migrate(version: Version) -> None:
    print("\n@hold=")  # it counts only if this call fails, which a timeout can cause without a further word
    run_as_user("migrate", version.settings.migrate, version.locate() / "code" / version.settings.cwd, version.settings.list_variables())
    stamp(version.locate_migrated())


def prepare(version: Version) -> Path:
    """Does all that comes before the switch, and returns the directory of the version."""
    (BASE / "versions").mkdir(parents=True, exist_ok=True)
    remove_commits([home for home in list_commits() if home != version.locate() and not (home / "used").exists()])
    if version.needs_user():
        DATA.mkdir(exist_ok=True)
        DATA.chmod(0o750)
        hand_over(DATA)  # as systemd does at the start of the program
    if not version.is_built():
        build(version)
    if version.needs_migration():
        migrate(version)
    if not (version.locate() / "used").exists():
        run_as_user("chmod", "chmod -R a-w .", version.locate() / "code", {})
    (version.locate() / "used").touch()
    return write(version)


def write(version: Version) -> Path:
    directory, settings = Path(tempfile.mkdtemp(dir=BASE / "versions")), version.settings
    # systemd and sh read this quoting alike.
    variables = [name + '="' + re.sub(r'([\\"$`])', r"\\\1", value) + '"\n' for name, value in sorted(settings.list_variables().items())]
    # The trap makes sh wait for the program. Otherwise systemd sends a second TERM, which cuts a clean shutdown short.
    start = f"#!/bin/sh -e\ncd {shlex.quote(str(version.locate() / 'code' / settings.cwd))}\ntrap 'exit 0' TERM\n{settings.command}\n"
    for name, text, mode in (("environment", "".join(variables), 0o600), ("settings.json", json.dumps(asdict(version)), 0o600), ("start", start, 0o755)):
        (directory / name).touch(mode)
        (directory / name).write_text(text)
    (directory / "code").symlink_to(version.locate() / "code")
    directory.chmod(0o755)
    if not (BASE / "current").is_symlink():
        (BASE / "current").symlink_to("version/code")
    (BASE / "next").unlink(missing_ok=True)
    (BASE / "next").symlink_to(directory)
    sync()
    return directory


def list_commits() -> list[Path]:
    return list(BASE.glob("commits/*"))


def remove_commits(homes: list[Path]) -> None:
    for home in homes:
        (home / "built").unlink(missing_ok=True)  # first, so that a kill leaves no half that counts as built
        shutil.rmtree(home, ignore_errors=True)


def remove_versions(kept: Path | None) -> None:
    """Removes the copies of the environment. An undo has its own."""
    for directory in BASE.glob("versions/*"):
        if directory != kept:
            shutil.rmtree(directory, ignore_errors=True)


def deploy() -> None:
    running = read_running()
    try:
        directory = prepare(choose(running))
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        print("\n@unchanged=")
        sys.exit(str(failure) + (f"; commit {running.commit[:7]} remains the running version" if running else ""))
    (BASE / "next").rename(BASE / "version")
    sync()
    remove_versions(directory)
    used = sorted((home for home in list_commits() if (home / "used").exists()), key=lambda home: -(home / "used").stat().st_mtime)
    remove_commits([home for home in used[KEPT_COMMITS:] if home / "code" != (directory / "code").readlink()])


def remove() -> None:
    (BASE / "version").unlink()
    remove_versions(None)
    print(f"@note=the code in {BASE} is kept")


if __name__ == "__main__":
    os.umask(0o022)
    sys.stdout = open(1, "w", buffering=1, encoding="utf-8", closefd=False)  # its lines keep their order with those of a build
    {"get": print_state, "set": deploy, "remove": remove}[sys.argv[1]]()
