"""Keeps other users from reading a secret of environment that a build or migration has written into the code."""
from __future__ import annotations

import os
import re
from pathlib import Path
from urllib.parse import unquote

from account import change_owner, find_account, is_of_user, run_as_user
from common import BASE
from version import Settings, Version

SEARCHED = "searched"  # a stamp beside the code. Its owner is the user who can read the private files
SHORTEST_SECRET = 12  # a shorter text also occurs by chance, and nginx would then refuse a static file
URL_PASSWORD = re.compile(r"://[^/@:\s]*:([^/@\s]+)@")

# It runs as the application's user, who could make root follow a symlink. grep exits 1 if no file matches.
CLOSE_FILES = r"""
{ LC_ALL=C grep -rlaFZ -f <(printf %s "$SECRETS") . || [ $? = 1 ]; } | while IFS= read -rd '' file; do
  chmod go= "$file"
  printf '\n@note=%q contains a secret of environment, so only %s can read it%s; %s\n' "${file#./}" "$USER" "$ADVICE" \
    'if nginx has to serve this file, put the value into build_environment'
done
"""


def list_secrets(settings: Settings) -> list[str]:
    """Returns the strings to search for: each line of each secret, and the password of each URL, which a build may extract."""
    if not settings.migrate and not (settings.build and settings.build_environment is None):
        return []
    names = os.environ.get("SETTLE_HIDDEN_environment", "").splitlines()
    exempt = (settings.build_environment or {}).values()
    texts = []
    for name, value in settings.environment.items():
        passwords = URL_PASSWORD.findall(value)
        if value not in exempt and (passwords or name in names):
            texts += [value, *passwords, *map(unquote, passwords)]
    lines = [line.strip() for text in texts for line in text.splitlines()]
    return [line for line in lines if len(line) >= SHORTEST_SECRET and not line.startswith("-----")]  # a PEM header


def close_until_searched(version: Version) -> None:
    """Closes the directory of a new build to other users. protect_builds opens it."""
    if list_secrets(version.settings):
        os.chown(version.locate(), 0, find_account().pw_gid)
        version.locate().chmod(0o750)


def list_unprotected(settings: Settings, stamp: str) -> list[Path]:
    """Returns the builds with this stamp that were not searched, or whose private files belong to a previous user."""
    has_secrets = bool(list_secrets(settings))
    homes = [path.parent for path in BASE.glob(f"commits/*/{stamp}") if path.with_name("code").is_dir()]
    return [home for home in homes if (has_secrets or (home / SEARCHED).exists()) and not is_of_user(home / SEARCHED)]


def protect_builds(version: Version) -> None:
    """Makes each file that contains a secret private to the application's user, in the new build and the kept ones."""
    secrets = "\n".join(list_secrets(version.settings))
    for home in list_unprotected(version.settings, "built"):
        change_owner(home / "code")  # root may have left a file there, which the user could not change
        if secrets and not (home / SEARCHED).exists():
            advice = "; other users could read it until now, so change the secret" if (home / "used").exists() else ""
            run_as_user("the search for secrets", CLOSE_FILES, home / "code", {"SECRETS": secrets, "ADVICE": advice})
        (home / SEARCHED).touch()
        os.chown(home / SEARCHED, find_account().pw_uid, -1)
    version.locate().chmod(0o755)
    os.chown(version.locate(), 0, 0)
