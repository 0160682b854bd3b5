"""The order of the rules. The first rule that matches a packet decides, so the order is part of their meaning."""
import os

from firewall import ACTIONS, MARK, Rule, covers_name
from system import prop

FORMER = set((prop("order") or "").splitlines())  # of an undo: what list_exceptions has found before the run


def list_protocols(rule: Rule) -> set:
    """Returns the protocols of a rule; none stands for all."""
    if rule.protocol != "any":
        return {rule.protocol}
    return set() if rule.port == rule.source_port == "any" else {"tcp", "udp"}


def meets(a: Rule, b: Rule) -> bool:
    """Returns whether a packet can match both rules."""
    ours, theirs = list_protocols(a), list_protocols(b)
    return (a.direction == b.direction and bool(ours & theirs or not ours or not theirs)
            and all(any(low <= top and bottom <= high for low, high in x for bottom, top in y) for x, y in ((a.ports, b.ports), (a.source_ports, b.source_ports)))
            and all(covers_name(x, y) or covers_name(y, x) for x, y in zip(a.interfaces, b.interfaces))
            and a.source.overlaps(b.source) and a.to.overlaps(b.to))


def has_clients_inside(a: Rule, b: Rule) -> bool:
    """Returns whether b, which meets a, is for every client of a."""
    return a.source.prefixlen >= b.source.prefixlen and covers_name(b.interfaces[0], a.interfaces[0])


def is_inside(a: Rule, b: Rule) -> bool:
    """Returns whether b, which meets a, matches every packet of a."""
    ours, theirs = list_protocols(a), list_protocols(b)
    return (has_clients_inside(a, b) and a.to.prefixlen >= b.to.prefixlen and covers_name(b.interfaces[1], a.interfaces[1])
            and (not theirs or bool(ours) and ours <= theirs)
            and all(any(bottom <= low and high <= top for bottom, top in y) for x, y in ((a.ports, b.ports), (a.source_ports, b.source_ports)) for low, high in x))


def competes(a: Rule, b: Rule) -> bool:
    """Returns whether the order of two rules counts."""
    return a.action != b.action and meets(a, b)


def precedes(a: Rule, b: Rule) -> bool:
    """Returns whether a belongs before b, with which it competes."""
    if is_inside(a, b) != is_inside(b, a):
        return is_inside(a, b)
    if a.allows and b.allows and has_clients_inside(a, b) != has_clients_inside(b, a):
        return has_clients_inside(a, b)
    return ACTIONS.index(a.action) > ACTIONS.index(b.action)


class Order:
    """Pairs of rules of which the first comes before the second. They form no cycle."""

    def __init__(self) -> None:
        self.earlier = {}

    def add(self, first: Rule, second: Rule) -> bool:
        """Adds a pair, unless it contradicts the others."""
        seen, waiting = {first}, [first]
        while waiting:
            more = self.earlier.get(waiting.pop(), set()) - seen
            seen |= more
            waiting += more
        if second not in seen:
            self.earlier.setdefault(second, set()).add(first)
        return second not in seen

    def sort(self, rules: list) -> list:
        """Returns the rules in this order. A rule moves up only as far as it must."""
        places, done = {rule: at for at, rule in enumerate(rules)}, {}

        def take(rule: Rule) -> None:
            if rule not in done:
                for other in sorted(self.earlier.get(rule, ()), key=places.get):
                    take(other)
                done[rule] = True

        for rule in rules:
            take(rule)
        return list(done)


def list_rivals(rules: list) -> list:
    """Returns the pairs of rules that compete, each in its present order."""
    earlier, pairs = {action: [] for action in ACTIONS}, []
    for rule in rules:
        pairs += [(other, rule) for action in ACTIONS if action != rule.action for other in earlier[action] if meets(other, rule)]
        earlier[rule.action].append(rule)
    return pairs


def decide(rivals: list) -> tuple:
    """Returns the pairs in the order that they should have, and those that cannot have it.

    Four rules can contradict each other. Then an exception stays before its rule, and the rule for fewer addresses wins.
    """
    pairs = [(a, b) if precedes(a, b) else (b, a) for a, b in rivals]
    pairs.sort(key=lambda pair: (not is_inside(*pair), -pair[0].source.prefixlen, pair[0].packets, pair[1].packets))
    order, wanted, lost = Order(), [], []
    for pair in pairs:
        (wanted if order.add(*pair) else lost).append(pair)
    return wanted, lost


def list_overtaking(rules: list, mine: Rule) -> list:
    """Returns the rules that stand before mine, and belong after it."""
    return [other for other in rules[:rules.index(mine)] if competes(mine, other) and precedes(mine, other)]


def name_pair(first: Rule, second: Rule) -> str:
    return f"{first.entry} before {second.entry}"


def list_exceptions(rules: list, mine: list) -> list:
    """Names the pairs with a rule of mine that arrange would not put into their present order, as after an insertion by hand."""
    pairs = [pair for pair in list_rivals(rules) if pair[0] in mine or pair[1] in mine]
    return [name_pair(*pair) for pair in pairs if not precedes(*pair)]


def arrange(former: list, rules: list, mine: list) -> list:
    """Returns the rules with mine in their places. former has the rules before the change.

    The program cannot tell which other rules are declared, so those that compete keep their order if they can.
    """
    known = {(rule.packets, rule.action) for rule in former}
    undecided = {(a.packets, b.packets) for a, b in decide(list_rivals(former))[1]}
    rivals = list_rivals(rules)
    order, present = Order(), set(rivals)
    for pair in rivals + [(second, first) for first, second in rivals]:
        if name_pair(*pair) in FORMER:
            order.add(*pair)
    for first, second in decide(rivals)[0]:
        is_new = second in mine and (second.packets, second.action) not in known
        if first in mine or is_new or (first, second) in present or (first.packets, second.packets) in undecided:
            order.add(first, second)
    for pair in rivals:
        order.add(*pair)
    return order.sort(rules)


def take_plan(version: int, former: list) -> list:
    """Returns the rules of a version as the earlier resources of a plan leave them."""
    rules, added = {(rule.entry, rule.packets): rule for rule in former}, set()
    for line in os.environ.get("SETTLE_AHEAD", "").splitlines():
        its_version, sign, text = line.split(" ", 2)
        rule = Rule(MARK + text)
        if its_version == str(version) and sign == "+":
            rules[rule.entry, rule.packets] = rule
            added.add(rule)
        elif its_version == str(version):
            rules.pop((rule.entry, rule.packets), None)
    left = list(rules.values())
    return arrange(former, left, [rule for rule in left if rule in added]) if added else left
