#!/usr/bin/python3 -I
"""Runs the spare: a second copy of an application, which gets the requests while the main unit restarts. Managed by settle.

settle-app-spare try NAME         called by app_version; fails unless the prepared version works as the spare
settle-app-spare hand-over NAME   ExecStop of the main unit; in a restart, moves the requests to the spare
settle-app-spare hand-back NAME   ExecStartPost of the main unit; moves the requests back, and stops the spare
settle-app-spare watch NAME       runs inside the spare's unit, and stops a spare that the other verbs have left behind

nginx sends new requests to the spare while the flag exists. The flag is in the spare's runtime directory, so systemd
removes it when the spare ends. While the flag exists, the spare may be the only working copy, and is never replaced.
"""
from __future__ import annotations

import contextlib
import fcntl
import http.client
import json
import os
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

ROOT = Path("/")  # a test sets another directory
STEADY_SECONDS = 5  # as in the check "runs"
REQUEST_SECONDS = 10  # as in the check "answers"
IDLE_SECONDS = 30  # how long a spare without the flag waits for the restart
POLL_SECONDS = 0.2
LOG_LINES = 20
OPEN_STATES = ("01", "03")  # ESTABLISHED and SYN_RECV in /proc/net/tcp
NGINX_BODIES = "/var/lib/nginx/body/"


@dataclass
class Unit:
    """One copy of the program: its systemd unit without ".service", and its port."""

    name: str
    port: int

    def show(self, key: str) -> str:
        return run("systemctl", "show", "--value", "--property", key, self.name + ".service").stdout.strip()

    def is_running(self) -> bool:
        return self.show("MainPID") != "0"

    def read_job(self) -> str:
        """Returns the type of the unit's job, such as stop or restart, or "" if it has none."""
        columns = run("systemctl", "list-jobs", "--no-legend", "--full", self.name + ".service").stdout.split()
        return columns[2] if columns else ""

    def stop(self) -> None:
        run("systemctl", "stop", self.name + ".service")


@dataclass
class Health:
    """The request of the check "answers"."""

    path: str
    statuses: list[int]  # if empty, redirects are followed and any 2xx passes
    patience: float

    def find_fault(self, unit: Unit) -> str:
        """Sends one request, and returns why the unit fails it, or ""."""
        url = f"http://127.0.0.1:{unit.port}{self.path}"
        try:
            status = request_status(url, follows_redirects=not self.statuses)
        except (OSError, http.client.HTTPException) as error:
            return f"{url} does not answer: {getattr(error, 'reason', error)}"
        if status not in (self.statuses or range(200, 300)):
            return f"{url} answers with status {status}"
        return run(str(ROOT / "usr/local/lib/settle-check-app"), unit.name, str(unit.port)).stdout.strip()  # another program may have answered

    def wait(self, unit: Unit) -> str:
        """Waits until the unit passes, and returns "". Returns the fault if the program or the patience ends first."""
        seconds = max(self.patience, STEADY_SECONDS)
        deadline = time.monotonic() + seconds
        while unit.is_running():
            fault = self.find_fault(unit)
            if not fault:
                return ""
            if time.monotonic() > deadline:
                return f"{fault}, after a patience of {seconds}s"
            time.sleep(POLL_SECONDS)
        return "the program has ended, or could not start"


class Application:
    def __init__(self, name: str) -> None:
        self.name = name
        settings = read_settings(f"{name}.spare.json")
        self.main = Unit(f"app-{name}", settings["port"])
        self.spare = Unit(f"app-{name}.spare", settings["spare_port"])
        self.new_health = parse_health(settings)
        self.drain_timeout: float = settings["drain_timeout"]
        self.base = ROOT / "opt/settle-app" / name
        self.runtime = ROOT / "run" / self.spare.name

    def read_deployed_health(self) -> Health:
        """Returns the health check of the deployed version.

        NAME.main.json is written only after app_version has succeeded, so it keeps that check after a rejected release.
        """
        try:
            return parse_health(read_settings(f"{self.name}.main.json"))
        except FileNotFoundError:  # spare_port was removed while the spare had the requests
            return self.new_health

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        with os.fdopen(os.open(f"{self.runtime}.lock", os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def list_flags(self) -> list[Path]:
        """Returns the flag, if it exists. After a change of a port, its name has the previous ports."""
        return list(self.runtime.glob("serving-*"))

    def start_spare(self, link: str, health: Health, job_mode: str = "replace") -> str:
        """Runs the version that a link points to as the spare, and returns its fault, or ""."""
        version = (self.base / link).readlink()
        spare_link = self.base / "spare"
        if spare_link.resolve() == version.resolve() and not health.find_fault(self.spare):
            return ""  # it still runs after its trial
        spare_link.unlink(missing_ok=True)
        spare_link.symlink_to(version)
        run("systemctl", "restart", f"--job-mode={job_mode}", self.spare.name + ".service")
        return health.wait(self.spare)

    def find_earlier_fault(self) -> str:
        """Returns the fault of the running version, unless the check "runs" got an answer earlier in this run of settle."""
        run_id = os.environ.get("SETTLE_RUN_ID", "").rpartition(" ")[2].partition("/")[0]
        if run_id and (ROOT / f"run/{self.main.name}.answered/run-{run_id}").exists():
            return ""
        # The release may bring a new health path, so a 404 of the running version is no fault.
        return replace(self.new_health, statuses=list(range(200, 500))).find_fault(self.main)

    def try_version(self) -> None:
        """Leaves a working spare running for the restart. If the application was broken before the run, any version may be deployed."""
        fault = self.find_earlier_fault()
        if fault or self.list_flags():
            print(f"@note=the new version was not tried on the spare port, because {fault or 'the spare has the requests'}")
            return
        since = time.time()
        fault = self.start_spare("next", self.new_health)
        if not fault:
            time.sleep(STEADY_SECONDS)
            fault = self.new_health.wait(self.spare)
        if fault:
            print(read_log(self.spare, since), end="")
            self.spare.stop()
            sys.exit(f"with PORT={self.spare.port}, {fault}")

    def hand_over(self) -> None:
        job = self.main.read_job()
        if job == "stop":
            self.spare.stop()
        if job != "restart":  # systemd also runs ExecStop after the program has ended by itself
            return
        if not self.list_flags():
            # A unit under After= may be restarting too. Its job waits for this ExecStop, so the spare must not wait for that job.
            fault = self.start_spare("version", self.read_deployed_health(), "ignore-dependencies")
            if fault:
                self.spare.stop()
                print(f"restarting without a spare: {fault}; see journalctl -u {self.spare.name}")
                return
            # With the ports in the name, a snippet of previous ports redirects nothing. mkdir follows no symlink of the program.
            (self.runtime / f"serving-{self.main.port}-{self.spare.port}").mkdir()
        self.drain(self.main)

    def hand_back(self) -> None:
        if not self.list_flags():
            return
        fault = self.read_deployed_health().wait(self.main)
        if fault:
            print(f"the spare keeps the requests: {fault}")
            return
        signal.signal(signal.SIGTERM, lambda *_: sys.exit())
        self.retire_spare()

    def retire_spare(self) -> None:
        flags = self.list_flags()
        try:
            for flag in flags:
                flag.rmdir()
            self.drain(self.spare)
        except SystemExit:  # a restart during ExecStartPost ends the main unit without ExecStop, so the spare has to serve again
            for flag in flags:
                flag.mkdir(exist_ok=True)
            raise
        self.spare.stop()

    def drain(self, unit: Unit) -> None:
        """Waits for the requests that nginx has assigned to the unit before the flag changed."""
        deadline = time.monotonic() + self.drain_timeout
        # nginx chooses the port when it has read the headers, but connects only when it has the whole body.
        time.sleep(min(1, self.drain_timeout))
        uploads = list_uploads()
        while uploads or has_connections(unit.port):
            if time.monotonic() > deadline:
                print(f"port {unit.port} still has open requests after drain_timeout; stopping {unit.name} anyway")
                return
            time.sleep(POLL_SECONDS)
            uploads &= list_uploads()

    def watch(self) -> None:
        """Handles a killed deployment, a main unit that is stopped between two crashes, and one that answers late."""
        idle_seconds = 0
        while True:  # stopping the spare also ends this process
            time.sleep(1)
            with self.lock():
                if self.main.read_job():
                    continue
                idle_seconds = 0 if self.list_flags() else idle_seconds + 1
                if idle_seconds > IDLE_SECONDS or self.main.show("ActiveState") in ("inactive", "failed"):
                    self.spare.stop()
                elif self.list_flags() and not self.read_deployed_health().find_fault(self.main):
                    self.retire_spare()


def read_settings(file: str) -> dict[str, Any]:
    return json.loads((ROOT / "etc/settle-app" / file).read_text(encoding="utf-8"))


def parse_health(settings: dict[str, Any]) -> Health:
    return Health(settings["health"], settings["statuses"], settings["patience"])


def run(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, capture_output=True, encoding="utf-8", errors="replace")


def request_status(url: str, follows_redirects: bool) -> int:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    if not follows_redirects:
        opener = urllib.request.OpenerDirector()
        opener.add_handler(urllib.request.HTTPHandler())
    try:
        with opener.open(url, timeout=REQUEST_SECONDS) as response:
            response.read(1 << 20)  # many servers log an error if the client leaves early
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


def has_connections(port: int) -> bool:
    """Reports whether a client is connected to the port. nginx opens one connection for each request."""
    for table in Path("/proc/net").glob("tcp*"):
        for row in table.read_text().splitlines():
            _, local, _, state = row.split()[:4]
            if local.endswith(f":{port:04X}") and state in OPEN_STATES:
                return True
    return False


def list_uploads() -> set[str]:
    """Returns the temporary files in which nginx keeps the bodies of requests, for any site."""
    uploads = set()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # the process has ended
            if (process / "comm").read_bytes() == b"nginx\n":
                uploads |= {os.path.realpath(descriptor) for descriptor in (process / "fd").iterdir()}
    return {path for path in uploads if path.startswith(NGINX_BODIES)}


def read_log(unit: Unit, since: float) -> str:
    run("journalctl", "--sync")  # without it, the last lines may be missing
    # Together with --since, the option --lines of systemd 252 selects the first lines.
    log = run("journalctl", "--quiet", "--output=cat", f"--since=@{since:.6f}", f"--unit={unit.name}.service").stdout
    return "".join(log.splitlines(keepends=True)[-LOG_LINES:])


def main() -> None:
    verbs = {"try": Application.try_version, "hand-over": Application.hand_over, "hand-back": Application.hand_back, "watch": Application.watch}
    if len(sys.argv) != 3 or sys.argv[1] not in verbs:
        sys.exit(__doc__)
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # no traceback after Ctrl-C
    application = Application(sys.argv[2])
    with contextlib.nullcontext() if sys.argv[1] == "watch" else application.lock():  # watch takes the lock for each round
        verbs[sys.argv[1]](application)


if __name__ == "__main__":
    main()
