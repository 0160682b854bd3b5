#!/usr/bin/python3 -I
"""Tells a person of the faults that settle check finds. Managed by settle.

settle-monitor round NAME     asks, and sends what is new
settle-monitor test NAME      sends a test message and a heartbeat
settle-monitor program NAME   fails unless settle can be asked
"""

from __future__ import annotations

import contextlib
import fnmatch
import importlib
import json
import logging
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import textwrap
import time
import urllib.parse
from dataclasses import asdict, dataclass, field
from datetime import datetime
from pathlib import Path

UPLOADED = "/var/lib/settle-ssh/settle"
MAX_MESSAGE = 1000  # chat services refuse more
MAX_HEADLINE = 100
MAX_IDS = 3  # on one line
DAY = 24 * 3600
SECONDS = {"s": 1, "m": 60, "min": 60, "h": 3600, "d": DAY}
ROUNDS = 2  # that a fault has to last, or to be gone
# The apply that installs the monitor stores the questions at its end, and may take an hour.
ROUNDS_BY_ID = {"run:questions": 12}
# These are told during an apply or a pause too.
OF_BUSY_HOSTS = ("run:stuck", "run:paused")
UNASKED = "monitor:check"


@dataclass
class Answer:
    """What settle check has said."""

    faults: dict[str, str]  # the texts by id
    since: dict[str, float] = field(default_factory=dict)  # by id
    manifest: str = ""
    lasting: set[str] = field(default_factory=set)  # ids that fail without being a fault of their own
    is_busy: bool = False  # an apply is running, or the host is paused
    is_complete: bool = False  # the questions were asked


@dataclass
class Watch:
    """What the monitor knows of one fault."""

    rounds: int = 0  # in a row: with the fault until it is told, and then without it
    told: float = 0  # the time of the last message
    reminders: int = 0
    text: str = ""
    since: float = 0
    seen: float = 0  # the time of the last round with the fault


@dataclass
class Memory:
    """What one round leaves for the next."""

    watches: dict[str, Watch] = field(default_factory=dict)  # by id
    serial: int = 0  # of two records, the one with the higher number is newer
    busy_since: float = 0


class Discreet(logging.Handler):
    """Prints a message without the parts of a URL, such as a topic or a token."""

    def __init__(self, url: str) -> None:
        super().__init__()
        parts = re.split("[/:@?&=#,]", url.partition("://")[2])
        forms = {*parts, *map(urllib.parse.unquote, parts)}
        self.parts = sorted((form for form in forms if len(form) > 3), key=len, reverse=True)

    def emit(self, record: logging.LogRecord) -> None:
        text = record.getMessage()
        for part in self.parts:
            text = text.replace(part, "***")
        print(text, file=sys.stderr)


class Monitor:
    def __init__(self, name: str) -> None:
        self.name = name
        self.settings = json.loads(self.read("json"))
        self.host: str = self.settings["host"] or socket.gethostname()
        self.program: str = self.settings["program"] or find_program()
        self.arguments = [str(word) for word in self.settings["arguments"]]
        self.max_silence = parse_span(self.settings.get("max_silence", "4h"))
        # /run can be written on a full disk, and /var/lib outlasts a reboot.
        self.records = [Path(top, "settle-monitor", name + ".json") for top in ("/run", "/var/lib")]

    def read(self, suffix: str) -> str:
        return Path(f"/etc/settle-monitor/{self.name}.{suffix}").read_text(encoding="utf-8-sig").strip()

    def load(self) -> Memory:
        return max(map(read_memory, self.records), key=lambda memory: memory.serial)

    def save(self, memory: Memory) -> bool:
        """Reports whether at least one record has been written."""
        memory.serial += 1
        results = [write_memory(path, memory) for path in self.records]
        return any(results)

    def ask(self) -> Answer:
        timer = f"service#settle-monitor-{self.name}.timer"
        command = [self.program, "check", "--local", "-o", "json", "--declaring", timer, *self.arguments]
        try:
            done = subprocess.run(command, capture_output=True, text=True, errors="replace", timeout=600, cwd="/")
        except (OSError, subprocess.TimeoutExpired) as error:
            return no_answer(str(error))
        try:
            host = json.loads(done.stdout)["hosts"][0]
        except (ValueError, LookupError, TypeError):
            said = done.stderr.strip().splitlines() or [f"exit {done.returncode}"]
            return no_answer(said[0])
        if host["error"]:
            return no_answer(host["error"])
        answer = Answer({}, manifest=host["manifest"], is_busy=bool(host.get("applying") or host.get("paused")))
        for fault in host["faults"]:
            answer.faults[fault["id"]] = fault["text"]
            answer.since[fault["id"]] = datetime.fromisoformat(fault["since"]).timestamp()
            answer.lasting.update(fault.get("also", []))
        answer.lasting.update(fault["id"] for fault in host.get("pending", []))
        answer.is_complete = "run:questions" not in answer.faults
        return answer

    def is_ignored(self, fault: str) -> bool:
        patterns = [str(pattern).replace("[", "[[]") for pattern in self.settings["ignore"]]
        if fault.startswith("run:held:") and self.is_ignored("run:held"):
            return True
        return any(fnmatch.fnmatchcase(fault, pattern) for pattern in patterns)

    def send(self, title: str, lines: list[str], kind: str, last_line: str = "") -> bool:
        """Sends as many of the lines as fit, and reports whether the message was delivered."""
        title = f"{self.host}: {title}"
        body = "\n".join([*fit(lines, MAX_MESSAGE - len(title) - len(last_line) - 4), last_line]).strip()
        apprise = importlib.import_module("apprise")  # only now, because it takes a second
        client = apprise.Apprise()
        url = self.read("to")
        logging.basicConfig(level=logging.WARNING, handlers=[Discreet(url)])  # apprise logs why it has failed
        if url.startswith("mailto") and "format=" not in url:  # in HTML, the command would have no-break spaces
            url += ("&" if "?" in url else "?") + "format=text"
        if not client.add(url):
            print("apprise does not take the URL in to", file=sys.stderr)
            return False
        if not client.notify(title=title, body=body, notify_type=kind, body_format="text"):
            print("the message was not delivered", file=sys.stderr)
            return False
        print(title, body, sep="\n")
        return True

    def advise(self, manifest: str) -> str:
        program = "settle" if self.program == shutil.which("settle") else self.program
        name = ["--name", manifest] if manifest else []
        return f"On {self.host}, run: " + shlex.join(["sudo", program, "check", *name, *self.arguments])

    def tell_faults(self, watches: dict[str, Watch], open_ids: list[str], manifest: str) -> bool:
        new = [fault for fault in open_ids if is_new(fault, watches[fault])]
        old = [fault for fault in open_ids if watches[fault].told]
        if not any(needs_reminder(watches[fault]) for fault in old):
            old = []  # one reminder serves for all
        texts = {fault: watches[fault].text for fault in new}
        texts |= {fault: describe_standing(watches[fault]) for fault in old}
        if not texts:
            return True
        if not self.send(write_title(texts), write_lines(texts), "failure", self.advise(manifest)):
            return False
        for fault in texts:
            watches[fault].rounds = 0
            watches[fault].told = time.time()
        for fault in old:
            watches[fault].reminders += 1
        return True

    def tell_gone(self, watches: dict[str, Watch]) -> bool:
        told = {fault: watch for fault, watch in watches.items() if watch.told}
        gone = {fault: describe_gone(fault, watch) for fault, watch in told.items() if watch.rounds >= ROUNDS}
        if not gone:
            return True
        left = {fault: describe_standing(watch) for fault, watch in told.items() if fault not in gone}
        if not self.send(write_title(gone), write_lines(gone | left), "success", "" if left else "No fault is left."):
            return False
        for fault in gone:
            del watches[fault]
        return True

    def keeps_silent(self, answer: Answer, memory: Memory) -> bool:
        """Reports whether an apply or a pause holds messages back. Its time counts from the first round that meets it."""
        if not answer.is_busy:
            memory.busy_since = 0
            return False
        memory.busy_since = memory.busy_since or time.time()
        return 0 <= time.time() - memory.busy_since < self.max_silence

    def make_round(self) -> bool:
        answer = self.ask()
        memory = self.load()
        watches = {fault: watch for fault, watch in memory.watches.items() if not self.is_ignored(fault)}
        memory.watches = watches
        is_silent = self.keeps_silent(answer, memory)
        open_ids = [fault for fault in answer.faults if not self.is_ignored(fault)]
        if is_silent:
            open_ids = [fault for fault in open_ids if fault in OF_BUSY_HOSTS]
        count_open(answer, watches, open_ids)
        if answer.is_complete and not is_silent:
            count_absent(answer, watches)

        is_delivered = self.tell_faults(watches, open_ids, answer.manifest)
        is_saved = self.save(memory)
        if is_delivered and not is_silent:
            is_delivered = self.tell_gone(watches)
            is_saved = self.save(memory)

        # A heartbeat means that a person would be told of a fault.
        if not is_delivered or not is_saved:
            return False
        if not answer.is_complete:
            print("settle check has asked nothing, so this round has no heartbeat", file=sys.stderr)
            return True
        return self.beat()

    def beat(self) -> bool:
        if not self.settings["heartbeat"]:
            return True
        requests = importlib.import_module("requests")  # it comes with apprise
        try:
            status = requests.get(self.read("heartbeat"), timeout=30).status_code
        except requests.RequestException as error:
            status = type(error).__name__  # its text has the URL
        if status not in range(200, 300):
            print(f"the heartbeat has failed: {status}", file=sys.stderr)
            return False
        return True

    def test(self) -> bool:
        text = f"The monitor {self.name} will send the faults of {self.host} here."
        return self.send("test message", [text], "info") and self.beat()

    def has_program(self) -> bool:
        with contextlib.suppress(OSError):
            usage = subprocess.run([self.program, "check", "--help"], capture_output=True).stdout
            if b"--declaring" in usage:
                return True
        print(f"{self.program} is missing, or older than 0.6; install it, or give the monitor its path as program")
        return False


def find_program() -> str:
    if os.path.exists(UPLOADED):
        return UPLOADED
    return shutil.which("settle") or "settle"


def parse_span(text: str) -> int:
    """Returns the seconds of a time such as 4h."""
    unit = text.lstrip("0123456789")
    return int(text.removesuffix(unit)) * SECONDS[unit]


def no_answer(why: str) -> Answer:
    return Answer({UNASKED: f"settle check gives no answer: {why}"})


def read_memory(path: Path) -> Memory:
    """A record that is missing or damaged is empty, and older than any other."""
    try:
        record = json.loads(path.read_text())
        if "watches" not in record:  # the role of 0.6 stored only these
            record = {"watches": record}
        watches = {fault: Watch(**watch) for fault, watch in record.pop("watches").items()}
        return Memory(watches, **record)
    except (OSError, ValueError, TypeError, AttributeError):
        return Memory(serial=-1)


def write_memory(path: Path, memory: Memory) -> bool:
    try:
        path.parent.mkdir(mode=0o700, exist_ok=True)
        path.with_suffix(".new").write_text(json.dumps(asdict(memory)))
        path.with_suffix(".new").replace(path)
    except OSError as error:
        print(f"cannot save {path}: {error}", file=sys.stderr)
        return False
    return True


def count_open(answer: Answer, watches: dict[str, Watch], open_ids: list[str]) -> None:
    now = time.time()
    for fault in open_ids:
        watch = watches.setdefault(fault, Watch())
        watch.rounds = 0 if watch.told else watch.rounds + 1
        watch.text = answer.faults[fault]
        watch.since = watch.since or answer.since.get(fault, now)
        watch.seen = now


def count_absent(answer: Answer, watches: dict[str, Watch]) -> None:
    for fault in watches.keys() - answer.faults.keys():
        watch = watches[fault]
        if not watch.told:
            del watches[fault]
        elif fault in answer.lasting:
            watch.rounds = 0
            watch.seen = time.time()
        else:
            watch.rounds += 1


def is_new(fault: str, watch: Watch) -> bool:
    return not watch.told and watch.rounds >= ROUNDS_BY_ID.get(fault, ROUNDS)


def needs_reminder(watch: Watch) -> bool:
    interval = 7 * DAY if watch.reminders else DAY
    return time.time() - watch.told >= interval


def describe_standing(watch: Watch) -> str:
    return f"still: {watch.text}" if watch.text else "still"


def describe_gone(fault: str, watch: Watch) -> str:
    if not watch.text:  # the role of 0.6 has told of it
        return f"gone: {fault}"
    return f"gone after {describe_span(watch.seen - watch.since)}: {drop_advice(watch.text)}"


def describe_span(seconds: float) -> str:
    if seconds >= 2 * DAY:
        return count(round(seconds / DAY), "day")
    if seconds >= 2 * 3600:
        return count(round(seconds / 3600), "hour")
    return count(max(1, round(seconds / 60)), "minute")


def drop_advice(text: str) -> str:
    return text.partition("; see ")[0]


def write_title(texts: dict[str, str]) -> str:
    """A phone shows the title first, so it has the first text."""
    first, *others = dict.fromkeys(texts.values())
    headline = textwrap.shorten(drop_advice(first), MAX_HEADLINE, placeholder=" ...")
    return f"{headline} (and {len(others)} more)" if others else headline


def write_lines(texts: dict[str, str]) -> list[str]:
    """Returns a line for each text, which ends with the ids of the faults that have this text."""
    ids: dict[str, list[str]] = {}
    for fault, text in texts.items():
        ids.setdefault(text, []).append(fault)
    return [f"{text} [{name_ids(faults)}]" for text, faults in ids.items()]


def name_ids(faults: list[str]) -> str:
    """Thirty sites can have one text, and their ids would fill the message."""
    named = ", ".join(faults[:MAX_IDS])
    return f"{named} and {len(faults) - MAX_IDS} more" if len(faults) > MAX_IDS else named


def fit(lines: list[str], room: int) -> list[str]:
    """Returns the first lines that fit into some characters, and says how many are missing."""
    kept: list[str] = []
    room -= len(f"and {len(lines)} more\n")
    for line in lines:
        if len(line) >= room and kept:
            return [*kept, f"and {len(lines) - len(kept)} more"]
        kept.append(line[: room - 1])
        room -= len(kept[-1]) + 1
    return kept


def count(n: int, noun: str) -> str:
    return f"{n} {noun}" + ("" if n == 1 else "s")


def main() -> int:
    verbs = {"round": Monitor.make_round, "test": Monitor.test, "program": Monitor.has_program}
    if len(sys.argv) != 3 or sys.argv[1] not in verbs:
        print(__doc__, file=sys.stderr)
        return 64
    return 0 if verbs[sys.argv[1]](Monitor(sys.argv[2])) else 1


if __name__ == "__main__":
    sys.exit(main())
