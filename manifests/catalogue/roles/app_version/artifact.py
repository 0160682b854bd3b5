"""A built file in place of a commit: its checksum, and its way into the directory of a build."""
from __future__ import annotations

import hashlib
import os
import subprocess
import sys
from pathlib import Path
from typing import BinaryIO

from account import find_account
from common import Failure, read_property
from unpack import is_archive, is_java


def read_source() -> str:
    """Returns the path of the artifact as the manifest has it, or "". Over ssh, the absolute path differs between runs."""
    return os.environ.get("SETTLE_WRITTEN_file") or read_property("download")


def is_missing() -> bool:
    """Reports whether the project lacks the declared file. A download does not count: a plan never has it."""
    return bool(read_property("file")) and not Path(read_property("file")).exists()


def read_file_name() -> str:
    return read_property("download_name") or Path(read_source()).name


def read_name() -> str:
    return read_property("artifact") or read_file_name()


def has_java_name() -> bool:
    return is_java(read_name(), read_file_name())


def has_archive_content() -> bool:
    """Reports whether the file is there, and begins like an archive."""
    if not Path(read_property("file") or read_property("download")).exists():
        return False
    with open_file() as file:
        return is_archive(file.read(512))


def read_checksum() -> str:
    """Returns the declared SHA-256, or ""."""
    return read_property("checksum").lower().removeprefix("sha256:")


def describe_missing() -> str:
    return f"{read_source()} is missing"


def identify() -> str:
    """Returns the SHA-256 of the project's file. Without such a file, returns the declared checksum, or ""."""
    if read_property("download") or is_missing():
        return read_checksum()
    with open_file() as file:
        return compute_checksum(file)


def open_file() -> BinaryIO:
    try:
        return open(read_property("file") or read_property("download"), "rb")
    except OSError as error:
        raise Failure(f"read {read_source()}: {error.strerror}") from None


def compute_checksum(file: BinaryIO) -> str:
    checksum = hashlib.sha256()
    while block := file.read(1 << 20):
        checksum.update(block)
    return checksum.hexdigest()


def unpack(checksum: str, name: str, strip: int, directory: Path) -> None:
    """Runs unpack.py as the application's user. Root opens the file, because that user may be unable to read it."""
    account = find_account()
    directory.mkdir()
    os.chown(directory, account.pw_uid, account.pw_gid)
    script = Path(__file__).with_name("unpack.py").read_text()
    with open_file() as file:
        if compute_checksum(file) != checksum:
            raise Failure(f"{name} no longer has the checksum {checksum[:7]}; apply again")
        os.lseek(file.fileno(), 0, os.SEEK_SET)
        done = subprocess.run(
            [sys.executable, "-IS", "-c", script, name, str(strip), read_file_name()],
            cwd=directory, env={"LC_ALL": "C.UTF-8"}, stdin=file, capture_output=True, text=True, errors="replace",
            user=account.pw_uid, group=account.pw_gid, extra_groups=[])
    if done.returncode != 0:
        raise Failure(f"unpack {name}: {done.stderr.strip() or f'status {done.returncode}'}")
