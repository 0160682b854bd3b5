"""Runs the steps of a deployment as the application's user."""
from __future__ import annotations

import os
import pwd
import subprocess
from pathlib import Path

from common import BASE, DATA, Failure, read_property

SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

# ssh ignores HOME, and the home of an account cannot change while its program runs.
SSH_CONFIG = f"""Include {DATA}/.ssh/config
Include /etc/ssh/ssh_config
UserKnownHostsFile {DATA}/.ssh/known_hosts
"""
SSH_KEYS = ("id_rsa", "id_ecdsa", "id_ed25519")
SSH_KEY_CONFIG = """Match exec "test -e {key}"
  IdentityFile {key}
"""
SSH_WRAPPER = f"""#!/bin/sh
PATH={SYSTEM_PATH} exec ssh -F {BASE}/ssh/config "$@"
"""


def find_account() -> pwd.struct_passwd:
    return pwd.getpwnam(read_property("user"))


def is_of_user(directory: Path) -> bool:
    try:
        return directory.stat().st_uid == find_account().pw_uid
    except (KeyError, FileNotFoundError):
        return False


def hand_over(directory: Path) -> None:
    if not is_of_user(directory):
        change_owner(directory)


def change_owner(directory: Path) -> None:
    account = find_account()
    subprocess.run(["chown", "-hR", f"{account.pw_uid}:{account.pw_gid}", f"{directory}/"], check=True)


def write_ssh_wrapper() -> Path:
    """Returns a directory with an ssh that reads its files from the data directory."""
    directory = BASE / "ssh"
    directory.mkdir(exist_ok=True)
    keys = [SSH_KEY_CONFIG.format(key=DATA / ".ssh" / name) for name in SSH_KEYS]
    (directory / "config").write_text(SSH_CONFIG + "".join(keys))
    (directory / "ssh").write_text(SSH_WRAPPER)
    (directory / "ssh").chmod(0o755)
    return directory


def make_environment(account: pwd.struct_passwd, variables: dict[str, str]) -> dict[str, str]:
    """Returns the variables of the manifest, with those that each step gets."""
    environment = {
        "PATH": SYSTEM_PATH,
        "LANG": "C.UTF-8",
        "HOME": str(DATA),
        "USER": account.pw_name,
        "LOGNAME": account.pw_name,
    }
    for name, value in os.environ.items():
        if name.lower().endswith("_proxy") or name == "SETTLE_RUN_ID":
            environment[name] = value
    environment.update(variables)
    if not Path(account.pw_dir, ".ssh").exists():
        environment["PATH"] = f"{write_ssh_wrapper()}:{environment['PATH']}"
    return environment


def run_as_user(step: str, script: str, directory: Path, variables: dict[str, str]) -> None:
    account = find_account()
    if not directory.is_dir():
        raise Failure(f"the code has no directory {read_property('cwd')}: correct cwd")
    code = subprocess.call(
        ["bash", "-eo", "pipefail", "-c", script, step],
        cwd=directory,
        env=make_environment(account, variables),
        stdin=subprocess.DEVNULL,
        stderr=subprocess.STDOUT,
        user=account.pw_uid,
        group=account.pw_gid,
        extra_groups=os.getgrouplist(account.pw_name, account.pw_gid))
    if code > 0:
        raise Failure(f"{step} has failed (exit {code})")
    if code < 0:
        raise Failure(f"{step} has failed (signal {-code})")
