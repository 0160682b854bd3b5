"""Keeps other users from reading a secret of environment that a build has written into the code."""
from __future__ import annotations

import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from urllib.parse import unquote

from account import find_account, run_as_user
from version import Settings, Version

SHORTEST_SECRET = 12  # a shorter text also occurs by chance, and nginx would then refuse a static file
URL_PASSWORD = re.compile(r"://[^/@:\s]*:([^/@\s]+)@")

# It runs as the application's user, who could make root follow a symlink. grep exits 1 if no file matches.
CLOSE_FILES = r"""
{ LC_ALL=C grep -rlaFZ -f <(printf %s "$SECRETS") . || [ $? = 1 ]; } | while IFS= read -rd '' file; do
  chmod go= "$file"
  printf '\n@note=%q contains a secret of environment, so only %s can read it\n' "${file#./}" "$USER"
done
"""


def list_secrets(settings: Settings) -> list[str]:
    """Returns the lines of the secret values that a build gets, and the passwords of URLs, which a build may parse."""
    if not settings.build or settings.build_environment is not None:
        return []
    names = os.environ.get("SETTLE_HIDDEN_environment", "").splitlines()
    texts = [settings.environment[name] for name in names]
    for value in settings.environment.values():
        for password in URL_PASSWORD.findall(value):
            texts += [value, password, unquote(password)]
    lines = [line.strip() for text in texts for line in text.splitlines()]
    return [line for line in lines if len(line) >= SHORTEST_SECRET and not line.startswith("-----")]  # a PEM header


@contextmanager
def keep_secrets_private(version: Version) -> Iterator[None]:
    """Closes the directory of a build to other users while it runs, and afterwards each file that has a secret."""
    secrets = list_secrets(version.settings)
    if not secrets:
        yield
        return
    home = version.locate()
    os.chown(home, 0, find_account().pw_gid)
    home.chmod(0o750)
    yield
    run_as_user("the search for secrets", CLOSE_FILES, home / "code", {"SECRETS": "\n".join(secrets)})
    home.chmod(0o755)
    os.chown(home, 0, 0)
