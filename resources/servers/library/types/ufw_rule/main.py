"""The type ufw_rule. Starting is most of its time, so it loads the other files only when it needs them."""
import os
import sys

from declared import IS_PRESENT, list_items
from firewall import POLICIES, Rule, list_versions, read_rules, read_settings
from sharing import leave_to_get
from system import prop

LOGS = {"off": "", "new": "log", "all": "log-all"}
settings = read_settings()
is_enabled = settings.get("ENABLED", "").lower() == "yes"
before = {version: read_rules(version)[1] for version in list_versions(settings)}
items = list_items(list(before))


def fits(rule: Rule) -> bool:
    return rule.action == prop("action") and prop("comment") in (None, rule.comment) and LOGS.get(prop("log"), rule.log) == rule.log


class Entry:
    """An item in one version of IP: the rules that it wants, and those that ufw has for it."""

    def __init__(self, version: int, wanted: list) -> None:
        self.version, self.wanted = version, wanted
        self.found = [rule for rule in before[version] if rule.entry == wanted[0].entry]
        if IS_PRESENT and not self.found and not wanted[0].app:  # the rule of a profile serves as well
            self.found = [rule for rule in before[version] if rule.packets == wanted[0].packets and fits(rule)][:1]
        self.name = (self.found or wanted)[0].entry
        self.has_ports = {rule.packets for rule in self.found} == {rule.packets for rule in wanted}
        self.is_right = self.has_ports and all(map(fits, self.found))
        # A profile that leaves may serve for declared ports. These then get rules of their own, which pruning can find.
        plain = [rule.without_profile() for rule in self.found if rule.app and not IS_PRESENT]
        self.served = [rule for rule in plain if all(rule.entry != other.entry for other in before[version])]
        self.heirs = [rule for rule in self.served if rule.entry in spared]


spared = os.environ.get("SETTLE_SPARE", "").splitlines()
by_item = {item: [Entry(version, wanted) for version, wanted in item.rules.items()] for item in items}
entries = [entry for some in by_item.values() for entry in some if entry.name not in spared]
found = [rule for entry in entries for rule in entry.found]


def report_order() -> bool:
    """Prints what earlier rules do to the declared ones, and returns whether these have to move."""
    if all(rule.action == prop("action") for rules in before.values() for rule in rules):
        return False
    from order import FORMER, arrange, competes, is_inside, list_overtaking
    if FORMER:
        moves = any(arrange(rules, rules, []) != rules for rules in before.values())
        if moves:
            print("@drift=it had another place among the rules")
        return moves
    moves = False
    for version, rules in before.items():
        mine = [rule for rule in found if rule in rules and rule.action == prop("action")]
        ahead = [other for rule in mine for other in list_overtaking(rules, rule)]
        if ahead and arrange(rules, rules, mine) != rules:
            moves = True
        elif ahead:
            print(f'@note="{ahead[0]}" comes first, and decides where both match: no order serves all rules, so make one of them narrower')
        for rule in mine:
            for other in rules[:rules.index(rule)]:
                if other not in ahead and competes(rule, other) and is_inside(rule, other):
                    print(f'@unmet=it has no effect, because "{other}" is stricter and matches the same packets: remove that rule')
    if moves:
        print("@drift=an earlier rule takes its effect away")
    return moves


def report_lasting(exists: bool) -> None:
    """An undo declares the rules as they were, and one declaration gives all its items the same action, comment and log."""
    looks = {tuple(getattr(rule, name) for name in ("action", "comment", "log") if not IS_PRESENT or prop(name) is not None) for rule in found}
    if len(looks) > 1 or found and not (all(map(fits, found)) if IS_PRESENT and not exists else all(entry.has_ports for entry in entries)):
        print("@lasting=its previous rules are not those of one declaration")


def show(rule: Rule) -> None:
    log = next(name for name in LOGS if LOGS[name] == rule.log)
    print(f"action={rule.action}\ncomment={rule.comment}\nlog={log}")


def report_present() -> bool:
    """Prints the state of rules that have to be there, and returns whether they change."""
    exists = all(any(entry.found for entry in some) for some in by_item.values())
    print("ensure=" + ("present" if exists else "absent"))
    if not found:
        print("@same=action\n@same=comment\n@same=log")  # an empty list has no rule
        return bool(entries)
    show(([rule for rule in found if not fits(rule)] or found)[0])
    report_lasting(exists)
    for text in sorted({"its profile has other ports now" if entry.found else f"it is missing for IPv{entry.version}" for entry in entries if exists and not entry.has_ports}):
        print("@drift=" + text)
    return report_order() or not all(entry.is_right for entry in entries)


def report_absent() -> bool:
    """Prints the state of rules that have to go, and returns whether there are any."""
    print("ensure=" + ("present" if found else "absent"))
    if found:
        show(found[0])
        report_lasting(True)
    for entry in entries:
        mine = entry.wanted[0]
        for rule in entry.heirs:
            print(f'@note="{rule}" takes its place, because another resource declares that port')
        for rule in before[entry.version]:
            if rule.app and mine.port != "any" and not mine.app and rule.source == mine.source and rule.allows == mine.allows:
                from order import meets
                if meets(mine, rule):
                    print(f'@note="{rule}" also matches port {mine.port}, and stays: to remove it, declare port: {rule.app} with ensure: absent')
    return bool(found)


def get() -> None:
    for entry in entries:
        for rule in entry.wanted[:1] + [rule for rule in entry.served if rule not in entry.heirs]:
            print("@object=" + rule.entry)
        if entry.found:
            print("@found=" + entry.wanted[0].entry)
    print("@gate=")
    changes = report_present() if IS_PRESENT else report_absent()
    if changes:
        leave_to_get()
    if changes and found:
        from order import list_exceptions
        for rules in before.values():
            for pair in list_exceptions(rules, found):
                print("@former=order=" + pair)
    if changes:
        from change import foresee, report_plan
        from lockout import refuse_lockout
        from order import take_plan
        policy = POLICIES.get(settings.get("DEFAULT_INPUT_POLICY", "").upper())
        former = {version: take_plan(version, rules) for version, rules in before.items()}
        after = {version: foresee(version, rules, entries) for version, rules in former.items()}
        if is_enabled:
            refuse_lockout((former, policy), (after, policy))
        for version in former:
            report_plan(version, former[version], after[version])


def change() -> None:
    from change import add, rewrite
    for item, some in by_item.items():
        if IS_PRESENT and not all(entry.is_right or entry not in entries for entry in some):
            former = ([rule for entry in some for rule in entry.found] or some[0].wanted)[0]
            add(item, LOGS.get(prop("log"), former.log), former.comment if prop("comment") is None else prop("comment"))
    for version, rules in before.items():
        rewrite(version, rules, entries, is_enabled)


get() if sys.argv[1] == "get" else change()
