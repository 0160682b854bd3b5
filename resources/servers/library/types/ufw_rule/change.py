"""Changes the rules. ufw adds them; it cannot move a rule without deleting it first, so the rest is done in its files."""
import fcntl
import os
import sys

from declared import IS_PRESENT, Item, list_sides
from firewall import IPTABLES, MARK, RULES, read_rules, ufw
from order import arrange
from system import prop, run


def add(item: Item, log: str, comment: str) -> None:
    """Appends the rules of an item, or changes them in their place."""
    sides = [word for side in list_sides() for word in ([side[0], "on", side[1]] if side[1:] else side)]
    ufw(*(["route"] if prop("direction") == "routed" else []), prop("action"), *sides, *([log] if log else []), *item.words, *(["comment", comment] if comment else []))


def finish(version: int, former: list, rules: list, entries: list) -> list:
    """Returns the rules of a version as they have to be, once ufw has added the missing ones."""
    entries = [entry for entry in entries if entry.version == version]
    names = {entry.wanted[0].entry for entry in entries}
    wanted = {(name, rule.packets) for entry in entries for rule in entry.wanted for name in (entry.name, rule.entry) if IS_PRESENT}
    heirs = {rule.packets: rule for entry in entries for rule in entry.heirs}
    rules = [heirs.get(rule.packets, rule) if rule.entry in names else rule for rule in rules]
    mine = [rule for rule in rules if (rule.entry, rule.packets) in wanted]
    return arrange(former, [rule for rule in rules if rule in mine or rule.entry not in names], mine)


def foresee(version: int, former: list, entries: list) -> list:
    """Returns the rules of a version after the change."""
    rules = {(rule.entry, rule.packets): rule for rule in former}
    for entry in entries:
        if IS_PRESENT and entry.version == version and not entry.is_right:
            rules.update({(rule.entry, rule.packets): rule for rule in entry.wanted})
    return finish(version, former, list(rules.values()), entries)


def report_plan(version: int, former: list, rules: list) -> None:
    """Tells the later rules of a plan, and the type ufw, which incoming rules go and come, so that they can foresee a lockout."""
    for sign, some, others in ("-", former, rules), ("+", rules, former):
        for rule in some:
            if rule not in others and rule.direction == "in":
                print(f"@leaves={version} {sign} {rule.text.splitlines()[0][len(MARK):].partition(' comment=')[0]}")


def rewrite(version: int, former: list, entries: list, is_enabled: bool) -> None:
    """Moves and removes rules. The kernel gets them in one step, while ufw reload would open the firewall for a moment."""
    with open("/run/ufw.lock", "w", encoding="utf-8") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        head, rules, tail = read_rules(version)
        finished = finish(version, former, rules, entries)
        if finished == rules:
            return
        text = head + "".join(rule.text for rule in finished) + tail
        if is_enabled:  # before the file, so that get still sees the work after a failure
            succeeded, output = run(IPTABLES[version] + "-restore", "--wait", "--noflush", feed=text)
            if not succeeded:
                sys.exit(output.strip())
        beside = RULES[version] + ".settle-new"
        with open(os.open(beside, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8", errors="surrogateescape") as file:
            os.fchmod(file.fileno(), os.stat(RULES[version]).st_mode)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        os.replace(beside, RULES[version])
