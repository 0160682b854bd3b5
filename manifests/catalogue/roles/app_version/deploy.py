"""Fetches, builds, migrates and tries a version, and switches to it."""
from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

import artifact
from account import hand_over, is_of_user, run_as_user
from build_secrets import close_until_searched, protect_builds
from common import BASE, DATA, DOWNLOADS, IS_UNDOING, Failure, read_property
from remote import fetch, read_origin
from version import Version

KEPT_BUILDS = 5  # with the running one

# The trap makes sh wait for the program. Otherwise systemd sends a second TERM, which cuts a clean shutdown short.
START_SCRIPT = """#!/bin/sh -e
cd {directory}
trap 'exit 0' TERM
{command}
"""


def prepare(version: Version, running: Version | None) -> Path:
    """Does all that comes before the switch, and returns the directory of the version."""
    (BASE / "versions").mkdir(parents=True, exist_ok=True)
    for home in BASE.glob("commits/*"):
        if home != version.locate() and not (home / "used").exists():
            remove_commit(home)
    if running:
        record_release(running)  # the roles of settle 0.8 stored a full checksum only while the version ran
    if version.needs_user() or not version.settings.command:
        DATA.mkdir(exist_ok=True)
        DATA.chmod(0o750)
        hand_over(DATA)  # as systemd does at the start of the program
    if not version.is_built():
        build(version)
    record_release(version, read_declared_source())
    if version.needs_migration():
        migrate(version)
    protect_builds(version)
    if not (version.locate() / "used").exists():
        run_as_user("chmod", "chmod -R a-w .", version.locate() / "code", {})
    directory = write_version(version)
    run_trial(version)
    if IS_UNDOING and running and running.is_built():
        mark_undone(running)
    (version.locate() / "used").touch()  # only now, so that rejected builds do not displace the kept ones
    return directory


def mark_undone(version: Version) -> None:
    """Makes a build the oldest, so that the next build displaces it, and no good build."""
    used = version.locate() / "used"
    used.touch()
    os.utime(used, (0, 0))


def build(version: Version) -> None:
    home = version.locate()
    settings = version.settings
    remove_commit(home)
    try:
        home.mkdir(parents=True, exist_ok=True)
        if version.artifact:
            artifact.unpack(version.commit, version.artifact, version.strip, home / "code")
        else:
            fetch(read_property("url"), version.commit, home / "code")
        hand_over(home / "code")
        link_shared(version)
        close_until_searched(version)
        run_as_user("build", settings.build, version.locate_cwd(), settings.list_build_variables())
        stamp(home / "built")
    except Exception:
        remove_commit(home)  # it may have filled the disk of the running version
        raise


def read_declared_source() -> str:
    if IS_UNDOING:  # the properties may be those of the undone version
        return ""
    if read_property("url"):
        return f"{read_property('url')} {read_property('ref')}"
    return read_property("download_name") or artifact.read_source()


def record_release(version: Version, source: str = "") -> None:
    """Stores the line that "settle-app NAME --releases" shows for a build, unless the build has one."""
    path = version.locate() / "release"
    if version.is_built() and not path.exists():
        source = source or version.artifact or read_origin(version.locate() / "code")
        write_file(path, f"{'sha256:' if version.artifact else ''}{version.commit} {source}\n", 0o600)


def link_shared(version: Version) -> None:
    script = Path(__file__).with_name("share.sh").read_text()
    paths = {
        "SHARED_DIRECTORIES": "\n".join(version.settings.shared),
        "SHARED_FILES": "\n".join(version.settings.shared_files),
    }
    run_as_user("shared", script, version.locate() / "code", paths)


def migrate(version: Version) -> None:
    print("\n@hold=")  # it counts only if this call fails, which a timeout can cause without a further word
    run_as_user("migrate", version.settings.migrate, version.locate_cwd(), version.settings.list_variables())
    stamp(version.locate_migrated())


def run_trial(version: Version) -> None:
    trial = read_property("trial").splitlines()
    if not trial or IS_UNDOING or not (BASE / "version").exists():
        return
    if not is_of_user(DATA):  # systemd would take the data away from the running version
        print("\n@note=the new version was not tried on the spare port, because user has changed")
        return
    print()  # the trial may print @note, which has to begin a line
    tried = subprocess.run(trial, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, encoding="utf-8", errors="replace")
    if tried.returncode != 0:
        print("\n@hold=")
        raise Failure(f"the new version has failed on the spare port, and got no request: {tried.stderr.strip()}")


def write_version(version: Version) -> Path:
    """Writes the directory of the version, and points the link next to it."""
    directory = Path(tempfile.mkdtemp(dir=BASE / "versions"))
    start = START_SCRIPT.format(directory=shlex.quote(str(version.locate_cwd())), command=version.settings.command)
    write_file(directory / "environment", format_environment(version.settings.list_variables()), 0o600)
    write_file(directory / "settings.json", version.format_json(), 0o600)
    write_file(directory / "start", start, 0o755)
    (directory / "code").symlink_to(version.locate() / "code")
    directory.chmod(0o755)
    if not (BASE / "current").is_symlink():
        (BASE / "current").symlink_to("version/code")
    (BASE / "next").unlink(missing_ok=True)
    (BASE / "next").symlink_to(directory)
    sync()
    return directory


def format_environment(variables: dict[str, str]) -> str:
    """systemd and sh read this quoting alike. The check applications of the role postgres reads it too."""
    text = ""
    for name, value in sorted(variables.items()):
        escaped = re.sub(r'([\\"$`])', r"\\\1", value)
        text += f'{name}="{escaped}"\n'
    return text


def write_file(path: Path, text: str, mode: int) -> None:
    path.touch(mode)
    path.write_text(text)


def switch(directory: Path) -> None:
    """Makes the prepared version the running one, and removes what no undo needs."""
    (BASE / "next").rename(BASE / "version")
    sync()
    remove_versions(directory)
    stamps = sorted(BASE.glob("commits/*/used"), key=lambda used: used.stat().st_mtime, reverse=True)
    for used in stamps[KEPT_BUILDS:]:
        if used.with_name("code") != (directory / "code").readlink():
            remove_commit(used.parent)
    for download in DOWNLOADS.glob("sha256:*"):
        checksum = download.name.removeprefix("sha256:")
        if not any(BASE.glob(f"commits/{checksum[:12]}-*")):
            download.unlink()


def remove_commit(home: Path) -> None:
    (home / "built").unlink(missing_ok=True)  # first, so that a kill leaves no half that counts as built
    shutil.rmtree(home, ignore_errors=True)


def remove_versions(kept: Path | None) -> None:
    """Removes the copies of the environment. An undo has its own."""
    for directory in BASE.glob("versions/*"):
        if directory != kept:
            shutil.rmtree(directory, ignore_errors=True)


def stamp(path: Path) -> None:
    """Records a step once a power failure can no longer lose its work."""
    sync()
    path.parent.mkdir(exist_ok=True)
    path.touch()


def sync() -> None:
    subprocess.run(["sync", "--file-system", BASE], check=True)
