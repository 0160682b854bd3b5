#!/usr/bin/python3 -BS
"""Answers settle's verbs get, set and remove for the version of an application. /opt/settle-app/NAME has:

    commits/ID/code     a commit or an artifact, built once. Beside it are the stamps built, searched and used, and the file release
    migrated/ID         the stamp of a commit's migration
    versions/RANDOM     start, environment, settings.json, and the link code
    version             the link to the running version, which is the only thing that a switch changes
    next                the link to the version that is prepared and tried
    spare               the link to the version that the spare of the role app has last run
    current             the link to version/code
    ssh                 the ssh of a build, which finds its keys in the data directory
"""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from contextlib import suppress
from dataclasses import asdict

import artifact
from account import is_of_user
from build_secrets import SEARCHED, list_unprotected
from common import BASE, DATA, DOWNLOADS, IS_UNDOING, Failure, read_property
from deploy import prepare, remove_versions, switch
from remote import NoAnswer, read_origin
from version import RESTORED, Settings, Version, choose, read_running

UNIT = f"app-{read_property('name')}.service"
ONLY_START = "only start: "  # get chooses this, with git's message, in place of a commit


def print_state() -> None:
    running = read_running()
    answer: dict[str, object] = {"ensure": "absent"}
    if running:
        answer = {"ensure": "present", **asdict(running.settings)}
        answer["build_environment"] = format_optional(running.settings.build_environment)
        answer["@former"] = list_former(running)
    if read_property("ensure") == "present":
        answer.update(compare(running))
    print(json.dumps(answer))


def format_optional(variables: dict[str, str] | None) -> dict[str, str] | str:
    return "" if variables is None else variables


def list_former(running: Version) -> list[str]:
    """Returns what an undo needs beside the declared properties."""
    settings = running.settings
    former = ["commit=" + running.commit, "system=" + running.system]
    if running.artifact:
        former += ["former_artifact=" + running.artifact, f"former_strip={running.strip}"]
    searched = running.locate() / SEARCHED
    if searched.exists() and not is_of_user(searched):
        with suppress(KeyError):  # the account is gone
            former.append("user=" + searched.owner())
    if running.is_whole:
        former.append("former_whole=true")
    if settings.build_environment is None:
        former.append("without_build_environment=true")
    elif not read_property("build_environment"):
        former.append("build_environment=" + json.dumps(settings.build_environment))
    if not read_property("shared_files"):
        former += ["shared_files=" + path for path in settings.shared_files]
    return former


def compare(running: Version | None) -> dict[str, object]:
    if "SETTLE_HELD" in os.environ:
        return describe_held(running)
    if IS_UNDOING and artifact.read_source() and not read_property("commit"):
        return {}  # settle only records the running version, and passes no file
    if read_property("url") and not shutil.which("git"):
        return {"@refuse": "git is not installed", "@waits": "program git"}
    try:
        wanted = choose(running)
    except Failure as failure:
        return describe_failure(running, failure)
    refusal = find_refusal(running, wanted)
    if refusal:
        return {"@refuse": refusal}

    answer: dict[str, object] = {
        "@drift": describe_work(running, wanted),
        "@chosen": wanted.commit + (" fixed" if wanted.fixed_by else ""),
    }
    if wanted.needs_migration():
        answer["@stays"] = "the migration, if it has changed anything"
    if not IS_UNDOING:
        answer["@note"] = list_notes(running, wanted)
        answer.update(describe_missing_file(wanted))
    return answer


def describe_missing_file(wanted: Version) -> dict[str, object]:
    """Returns the warning that the deployed artifact stays, because neither the file nor a checksum names another."""
    if not artifact.is_missing() or artifact.read_checksum():
        return {}
    return {
        "@warning": f"{artifact.describe_missing()}, so the deployed {wanted.describe()} stays",
        "@alert": f"no new artifact is deployed without {artifact.read_source()}; build the file, or correct its path",  # --quiet hides a warning
    }


def describe_held(running: Version | None) -> dict[str, object]:
    """Returns the answer of get when settle is about to start the running version during a hold."""
    if running and awaits_migration(running):
        return {"@drift": "with a migration", "@stays": "the migration of a restored database"}
    return {}


def awaits_migration(running: Version) -> bool:
    """Reports whether a database was restored after the migration of the running version."""
    return RESTORED.exists() and running.needs_migration()


def shorten_url(url: str) -> str:
    """Returns a repository's URL without the endings that git treats as optional."""
    return url.rstrip("/").removesuffix(".git")


def list_notes(running: Version | None, wanted: Version) -> list[str]:
    notes = []
    if running and running.commit == wanted.commit and not running.artifact:
        origin = read_origin(running.locate() / "code")
        if origin and shorten_url(origin) != shorten_url(read_property("url")):
            notes.append(f"the running {running.describe()} was fetched from {origin}; the next fetch is from {read_property('url')}")
    if may_keep_former_values(running, wanted):
        notes.append("the build is kept, with any previous value of environment that it has stored: "
                     "to build again when a value changes, put it into build_environment")
    if running and running.settings.command and not wanted.settings.command:
        notes.append(f"{UNIT} cannot run without command: unless pruning removes it, stop and disable it")
    return notes


def describe_failure(running: Version | None, failure: Failure) -> dict[str, object]:
    """Returns the answer of get when git names no commit, or the artifact is missing or wrong."""
    # settle skips the service after a failure of this resource, so set has to start it.
    if isinstance(failure, NoAnswer) and running and can_start(running):
        drift = f"start {running.describe()}, and then fail: {failure}"
        # With @unknown, a plan does not take this start for a different change, which would end a hold.
        return {"@drift": drift, "@unknown": drift, "@chosen": ONLY_START + str(failure)}
    if artifact.read_source():  # an earlier resource may build the file
        return {"@refuse": str(failure), "@waits": "path " + read_property("file")}
    sources = (read_property("url").removeprefix("file://"), read_property("key_file"))
    paths = ["path " + source for source in sources if source.startswith("/")]
    return {"@refuse": str(failure), "@waits": paths or ["ref " + read_property("ref")]}


def can_start(running: Version) -> bool:
    """Reports whether the application has a service that is down, and code for it."""
    if not running.settings.command or not running.is_built() or not shutil.which("systemctl"):
        return False
    shown = subprocess.run(["systemctl", "show", "-p", "LoadState,ActiveState", UNIT], capture_output=True, text=True)
    states = shown.stdout.splitlines()
    is_down = "ActiveState=inactive" in states or "ActiveState=failed" in states
    return is_down and "LoadState=loaded" in states


def find_refusal(running: Version | None, wanted: Version) -> str:
    if IS_UNDOING and read_property("commit") and not wanted.is_built():
        advice = "declare that artifact" if wanted.artifact else "write that commit as ref"
        return f"the directory of {wanted.describe()} is gone; {advice}, and apply"
    # The running version would lose its data during the build.
    if running and wanted.needs_user() and has_foreign_data():
        advice = "change user in an apply of its own, without a new commit"
        return f"{DATA} does not belong to {read_property('user')}; {advice}"
    return ""


def has_foreign_data() -> bool:
    return DATA.exists() and not is_of_user(DATA)


def describe_work(running: Version | None, wanted: Version) -> list[str]:
    """Returns the lines of @drift."""
    work = []
    if not running or running.commit != wanted.commit:
        work += describe_code(running, wanted)
    elif running.list_layout() != wanted.list_layout():
        work.append(f"{wanted.describe()} ({wanted.artifact}) has another name or strip")
    elif running.system and wanted.system and running.system != wanted.system:
        work.append(f"the system has gone from release {running.system} to {wanted.system}")
    elif not running.is_built():
        work.append("its code is missing")
    elif not wanted.settings.command and has_foreign_data():  # with a command, systemd hands the data over
        work.append(f"{DATA} goes to {read_property('user')}")
    elif list_unprotected(wanted.settings, "used"):
        work.append(f"built files with a secret become private to {read_property('user')}")
    if running:
        work += describe_optional(running.settings, wanted.settings)
    if wanted.settings.build and not wanted.is_built():
        work.append("with a build")
    if wanted.needs_migration():
        work.append("with a migration")
    return work


def describe_code(running: Version | None, wanted: Version) -> list[str]:
    """Returns the lines of @drift that name the new commit or artifact, and a repository that is new or has changed."""
    change = wanted.describe()
    if running:
        is_same_kind = bool(running.artifact) == bool(wanted.artifact)
        change = f"{running.describe()} → {wanted.commit[:7] if is_same_kind else change}"
    if wanted.artifact:
        return [f"{change} ({wanted.artifact})"]
    if IS_UNDOING:
        return [change]
    url = read_property("url")
    former_url = read_origin(running.locate() / "code") if running and not running.artifact else ""
    lines = [f"{change} ({read_property('ref')})"]
    if shorten_url(former_url) != shorten_url(url):
        lines.append(f"repository {former_url} → {url}" if former_url else f"repository {url}")
    return lines


def describe_optional(running: Settings, wanted: Settings) -> list[str]:
    """Returns the differences that settle does not see, because it compares only declared values."""
    work = []
    if running.build_environment is not None and wanted.build_environment is None:
        work.append("build_environment is removed")
    if running.shared_files and not wanted.shared_files:
        work.append("shared_files is removed")
    return work


def may_keep_former_values(running: Version | None, wanted: Version) -> bool:
    """Reports whether a build is used again, although it may have got other variables."""
    if not wanted.settings.build or not wanted.is_built() or wanted.settings.build_environment is not None:
        return False
    if not running or running.locate() != wanted.locate():  # the variables of a former build are not stored
        return bool(wanted.settings.environment)
    return running.settings.list_variables() != wanted.settings.list_variables()


def deploy() -> None:
    running = read_running()
    chosen = os.environ.get("SETTLE_CHOSEN", "")
    try:
        if chosen.startswith(ONLY_START):
            subprocess.run(["systemctl", "start", UNIT], check=True)
            raise Failure(f"{chosen.removeprefix(ONLY_START)}; {UNIT} was started")
        directory = prepare(choose(running), running)
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        print("\n@unchanged=")
        remains = f"; {running.describe()} remains the running version" if running else ""
        sys.exit(f"{failure}{remains}")
    switch(directory)


def remove() -> None:
    (BASE / "version").unlink()
    remove_versions(None)
    print(f"@note=the code in {BASE} is kept" + (f", with the downloads in {DOWNLOADS}" if DOWNLOADS.exists() else ""))


if __name__ == "__main__":
    os.umask(0o022)
    # With a buffer of one line, the output keeps its order with that of a build.
    sys.stdout = open(1, "w", buffering=1, encoding="utf-8", closefd=False)
    verbs = {"get": print_state, "set": deploy, "remove": remove}
    try:
        verbs[sys.argv[1]]()
    except KeyboardInterrupt:
        sys.exit(130)
