"""What a version consists of, where it is stored, and which one the manifest declares."""
from __future__ import annotations

import hashlib
import json
import os
import re
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

import artifact
from common import BASE, IS_UNDOING, Failure, read_property
from remote import is_commit_id, resolve

# The role backup touches this file when it has loaded a database, whose schema may be older.
RESTORED = Path("/var/lib/settle-restore/loaded")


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
    build_environment: dict[str, str] | None = None
    shared_files: list[str] = field(default_factory=list)

    def list_variables(self) -> dict[str, str]:
        if self.port:
            return {"PORT": str(self.port), **self.environment}
        return self.environment

    def list_build_variables(self) -> dict[str, str]:
        if self.build_environment is None:
            return self.list_variables()
        return self.build_environment

    def list_build_inputs(self) -> list[str]:
        """Returns what a build depends on. A new entry renames the directories, so an unused property adds none."""
        inputs = [self.build, self.cwd, *sorted(self.shared)]
        if self.shared_files:
            inputs.append(json.dumps(sorted(self.shared_files)))
        if self.build_environment is not None:
            inputs.append(json.dumps(self.build_environment, sort_keys=True))
        return inputs


@dataclass
class Version:
    settings: Settings
    commit: str  # or the SHA-256 of an artifact
    fixed_by: list[str]  # the URL and the ref, if that is a tag or a commit. The server is then not asked again
    system: str  # the release of the distribution. A build, such as a virtual environment, does not outlive it
    artifact: str = ""  # the name of the artifact; "" for a commit of git
    strip: int = 0
    is_whole: bool = False  # the artifact is not unpacked, but stored under its name

    def describe(self) -> str:
        return f"{'artifact' if self.artifact else 'commit'} {self.commit[:7]}"

    def list_layout(self) -> list[str]:
        """Returns what decides the names of an artifact's files, besides its content."""
        return [self.artifact if self.is_whole else "", str(self.strip)]

    def locate(self) -> Path:
        """Returns the directory of the commit. Another build needs another directory."""
        inputs = self.settings.list_build_inputs()
        if self.artifact:
            inputs += self.list_layout()
        return BASE / "commits" / f"{self.commit[:12]}-{digest(self.system, *inputs)}"

    def locate_cwd(self) -> Path:
        return self.locate() / "code" / self.settings.cwd

    def is_built(self) -> bool:
        return (self.locate() / "built").exists() and (self.locate() / "code").is_dir()

    def locate_migrated(self) -> Path:
        return BASE / "migrated" / f"{self.commit[:12]}-{digest(self.settings.migrate)}"

    def is_migrated(self) -> bool:
        stamp = self.locate_migrated()
        if not stamp.exists():
            return False
        return not RESTORED.exists() or RESTORED.stat().st_mtime_ns <= stamp.stat().st_mtime_ns

    def needs_migration(self) -> bool:
        return bool(self.settings.migrate) and not IS_UNDOING and not self.is_migrated()

    def needs_user(self) -> bool:
        return not self.is_built() or self.needs_migration()

    def format_json(self) -> str:
        return json.dumps(asdict(self))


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
    # The roles of settle 0.7 to 0.11 stored two settings under "later_settings".
    settings = Settings(**stored["settings"], **stored.get("later_settings", {}))
    return Version(settings, stored["commit"], stored["fixed_by"], stored["system"],
                   stored.get("artifact", ""), stored.get("strip", 0), stored.get("is_whole", False))


def read_settings() -> Settings:
    return Settings(
        command=read_property("command"),
        cwd=read_property("cwd"),
        environment=json.loads(read_property("environment") or "{}"),
        port=int(read_property("port")),
        build=read_property("build"),
        migrate=read_property("migrate"),
        shared=read_property("shared").splitlines(),
        build_environment=read_build_environment(),
        shared_files=read_property("shared_files").splitlines())


def read_build_environment() -> dict[str, str] | None:
    if read_property("without_build_environment"):  # an undo cannot leave a declared property out
        return None
    return json.loads(read_property("build_environment") or "null")


def choose(running: Version | None) -> Version:
    """Returns the declared version."""
    settings = read_settings()
    former = read_property("commit")  # only an undo passes it
    if former:
        return Version(settings, former, [], read_property("system"),
                       read_property("former_artifact"), int(read_property("former_strip") or 0), bool(read_property("former_whole")))
    system = read_system() if settings.build else ""
    if artifact.read_source():
        return choose_artifact(running, settings, system)
    commit, is_fixed = choose_commit(running)
    fixed_by = [read_property("url"), read_property("ref")] if is_fixed else []
    return Version(settings, commit, fixed_by, system)


def choose_artifact(running: Version | None, settings: Settings, system: str) -> Version:
    """Returns the version of the declared artifact. If the file is missing, only a kept build can take its place."""
    checksum = os.environ.get("SETTLE_CHOSEN", "")
    if not checksum and running and "SETTLE_SECOND_LOOK" in os.environ:  # a build during the run is work for the next one
        checksum = running.commit
    wanted = Version(settings, checksum, [], system, artifact.read_name(), int(read_property("strip") or 0))
    if not checksum:
        wanted.commit = artifact.identify()
        verify_checksum(wanted)
    is_archive = wanted.is_built() or artifact.has_archive_content()  # a kept build shows it even without the file
    wanted.is_whole = artifact.has_java_name() or not is_archive
    if not artifact.is_missing():
        return wanted
    if not artifact.read_checksum():
        if not running or not running.artifact:
            raise Failure(f"{artifact.describe_missing()}, and this host has no deployed artifact; build the file, or correct its path")
        wanted = replace(running, settings=settings, system=system)
    if not wanted.is_built():
        raise Failure(f"{artifact.describe_missing()}, and this host keeps no build of {wanted.describe()} with these settings; "
                      "get the file, or correct its path")
    return wanted


def verify_checksum(found: Version) -> None:
    declared = replace(found, commit=artifact.read_checksum(), is_whole=artifact.has_java_name())
    if declared.commit in ("", found.commit):
        return
    advice = "get the declared build"
    if declared.is_built() or replace(declared, is_whole=True).is_built():
        advice = "move the file away to deploy the declared build, which this host keeps"
    raise Failure(f"{artifact.read_source()} has the checksum sha256:{found.commit}, but the manifest declares sha256:{declared.commit}; "
                  f"{advice}, or correct checksum")


def choose_commit(running: Version | None) -> tuple[str, bool]:
    """Returns the commit of ref, and whether ref always means that commit."""
    url = read_property("url")
    ref = read_property("ref")
    chosen = os.environ.get("SETTLE_CHOSEN")
    if chosen:
        return chosen.split()[0], chosen.endswith(" fixed")
    if running and running.fixed_by == [url, ref]:
        return running.commit, True
    if running and is_commit_id(ref) and running.commit.startswith(ref):
        return running.commit, True
    if "SETTLE_SECOND_LOOK" in os.environ:  # a push during the run is work for the next one
        return running.commit if running else "", False
    commit, name = resolve(url, ref)
    return commit, name == "" or name.startswith("refs/tags/")
