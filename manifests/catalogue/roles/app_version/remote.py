"""Asks a git server for a commit, and fetches it."""
from __future__ import annotations

import os
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

from common import Failure, read_property

MAX_POINTER = 1024  # bytes of a pointer of Git LFS
# git asks this command for the login, so that no argument has the password.
CREDENTIAL_HELPER = r'''!f() { printf "username=%s\npassword=%s\n" "$SETTLE_PROP_username" "$SETTLE_PROP_password"; }; f'''


class NoAnswer(Failure):
    """The git server is away, or refuses the login."""


def run_git(*arguments: str) -> str:
    """Runs git with the declared logins. Only the server of url gets the password."""
    environment = dict(os.environ, GIT_TERMINAL_PROMPT="0")
    options = []
    if read_property("password"):
        server = "/".join(read_property("url").split("/")[:3])
        options = ["-c", "credential.helper=", "-c", f"credential.{server}.helper={CREDENTIAL_HELPER}"]
    with tempfile.NamedTemporaryFile("w") as known_hosts:
        known_hosts.writelines(f"* {key}\n" for key in read_property("host_key").splitlines())
        known_hosts.flush()
        ssh_options = list_ssh_options(known_hosts.name)
        if ssh_options:
            environment["GIT_SSH_COMMAND"] = shlex.join(["ssh", "-oBatchMode=yes", *ssh_options])
        done = subprocess.run(
            ["git", *options, *arguments],
            env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")
    if done.returncode != 0:
        raise Failure(explain(done.stderr))
    return done.stdout


def list_local_options(url: str) -> list[str]:
    """Lets root read a repository of another account on this server. upload-pack runs none of its hooks."""
    if url.startswith(("/", "file://")):
        return ["--upload-pack=git -c 'safe.directory=*' upload-pack"]
    return []


def list_ssh_options(known_hosts: str) -> list[str]:
    options = []
    if read_property("key_file"):
        options += ["-oIdentitiesOnly=yes", "-i", read_property("key_file")]
    if read_property("host_key"):
        options += ["-oStrictHostKeyChecking=yes", "-oUpdateHostKeys=no"]
        options += ["-oGlobalKnownHostsFile=/dev/null", "-oUserKnownHostsFile=" + known_hosts]
    elif read_property("accept_host_key") == "true":
        options += ["-oStrictHostKeyChecking=accept-new"]
    return options


def explain(messages: str) -> str:
    if "Host key verification failed" in messages:
        return "the server's key is not known, or has changed: name it in host_key (ssh-keyscan prints it after the host's name)"
    for line in messages.splitlines():
        if line.strip(" @") and not line.startswith(("Warning", "Cloning into")):
            return line.strip(" @")
    return "git has failed"


def resolve(url: str, ref: str) -> tuple[str, str]:
    """Returns the commit of a ref, and the full name of the ref. That is "" for the id of a commit."""
    try:
        listed = run_git("ls-remote", *list_local_options(url), "--", url, ref, ref + "^{}")
    except Failure as failure:
        raise NoAnswer(f"ask {url}: {failure}") from None
    commits = {name: commit for commit, name in (line.split("\t") for line in listed.splitlines())}
    if {"refs/tags/" + ref, "refs/heads/" + ref} <= commits.keys():
        advice = f"delete one, or write refs/heads/{ref} or refs/tags/{ref}"
        raise Failure(f"{ref} is both a branch and a tag of {url}: {advice}")
    for name in ("refs/tags/" + ref, "refs/heads/" + ref, ref):
        if name in commits:
            return commits.get(name + "^{}", commits[name]), name
    if is_commit_id(ref):
        return ref, ""
    raise Failure(f"{url} has no tag or branch {ref}")


def read_origin(checkout: Path) -> str:
    """Returns the URL from which a checkout was fetched, or "" if the checkout does not tell."""
    try:
        return run_git("config", "--file", str(checkout / ".git/config"), "remote.origin.url").strip()
    except Failure:
        return ""


def is_commit_id(ref: str) -> bool:
    return re.fullmatch("[0-9a-f]{7,}", ref) is not None


def fetch(url: str, commit: str, directory: Path) -> None:
    """Checks a commit out, with its submodules."""
    here = ("-C", str(directory))
    try:
        run_git("-c", "init.defaultBranch=main", "init", "-q", str(directory))
        run_git(*here, "remote", "add", "origin", url)
        try:
            run_git(*here, "fetch", "-q", *list_local_options(url), "--depth=1", "origin", commit)
        except Failure:  # the id is short, or the server gives only what a ref leads to
            run_git(*here, "fetch", "-q", *list_local_options(url), "--tags", "origin")
        run_git(*here, "checkout", "-q", "--detach", commit + "^{commit}", "--")
        if (directory / ".gitmodules").exists():
            run_git(*here, "submodule", "-q", "update", "--init", "--recursive")
            for submodule in run_git(*here, "submodule", "-q", "foreach", "--recursive", "pwd").splitlines():
                refuse_pointers(Path(submodule))
        refuse_pointers(directory)
    except Failure as failure:
        raise Failure(f"fetch {commit[:7]} from {url}: {failure}") from None


def refuse_pointers(directory: Path) -> None:
    """Without git-lfs, git checks a pointer out in place of a large file."""
    for name in run_git("-C", str(directory), "ls-files", "-z", ":(attr:filter=lfs)").split("\0"):
        path = directory / name
        is_small = path.is_file() and path.stat().st_size < MAX_POINTER
        if is_small and path.read_bytes().startswith(b"version https://git-lfs."):
            raise Failure(f"{name} is stored in Git LFS: declare the package git-lfs, and let the application require it")
