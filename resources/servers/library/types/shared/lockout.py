"""Foresees whether a change of the firewall closes ssh."""
from collections.abc import Iterator
from functools import partial

from firewall import Rule, covers_name
from sshd import ADVICE, EVERYBODY, Client, doubt_narrowing, find_client, find_lockout, find_lost_login, find_sshd, list_probes, offer_force, tell_reached
from system import prop


def meets(client: Client, rule: Rule) -> bool:
    return client.address in rule.source and client.server in rule.to and covers_name(rule.interfaces[0], client.interface)


def find_decider(rules: list, port: int, client: "Client | None") -> "Rule | None":
    """Returns the rule that decides about a connection. Without a client, it is enough that somebody can connect."""
    for rule in rules:
        if rule.direction != "in" or rule.interfaces[0] == "lo" or rule.protocol not in ("any", "tcp") or rule.source_port != "any":
            continue
        if any(low <= port <= high for low, high in rule.ports):
            if meets(client, rule) if client else rule.allows or rule.source.prefixlen == 0 and not rule.interfaces[0]:
                return rule
    return None


def judge(state: tuple, port: int, trial: list) -> tuple:
    """Returns whether a port is open in one of the versions of IP of a trial, and the rules that decide so."""
    rules, policy = state
    deciders = [find_decider(rules[version], port, client) for version, client in trial]
    is_open = [rule.allows if rule else policy == "allow" for rule in deciders]
    return any(is_open), [rule for rule, opens in zip(deciders, is_open) if rule and opens == any(is_open)]


def admits(state: tuple, port: int, client: Client) -> bool:
    return client.address.version not in state[0] or judge(state, port, [(client.address.version, client)])[0]


def probe_rules(rules: list, changed: "list | None" = None) -> "Iterator[Client]":
    """Yields the clients that some rules tell apart. A blocklist can be long, so those that no changed rule meets are left out."""
    rules = [rule for rule in rules if rule.direction == "in" and rule.interfaces[0] != "lo"]
    paths = [(str(network[0]), "") for network in EVERYBODY.values()] + [(str(rule.to[0]), rule.interfaces[0]) for rule in rules]
    yield from list_probes({rule.source for rule in rules}, paths, lambda network: not changed or any(network.overlaps(rule.source) for rule in changed))


def note_lockout(state: tuple) -> None:
    """Says that the firewall closes every port of sshd, which may have moved since the rules were checked."""
    def is_closed(listening: set, client: "Client | None") -> bool:
        filtered = [(version, port) for version, port in listening if version in state[0]]
        return bool(filtered) and not any(judge(state, port, [(version, client)])[0] for version, port in filtered)

    try:
        lockout = find_lockout(is_closed)
        tell_reached(probe_rules([rule for rules in state[0].values() for rule in rules if rule.allows]), partial(admits, state))
    except OSError:  # a note is not worth a failure
        return
    if lockout:
        print(f"{lockout}: declare a ufw_rule that allows it{offer_force('ufw')}")


def doubt_change(before: tuple, after: tuple, listening: set, is_active: bool) -> str:
    def reaches(state: tuple, client: Client) -> bool:
        return any(admits(state, port, client) for version, port in listening if version == client.address.version and version in state[0])

    former, rules = ({rule.text: rule for version in state[0] for rule in state[0][version]} for state in (before, after))
    both = {**former, **rules}
    changed = [both[key] for key in former.keys() ^ rules.keys()]
    return doubt_narrowing(probe_rules(list(both.values()), changed), partial(reaches, before), partial(reaches, after), lambda: is_active)


def refuse_lockout(before: tuple, after: tuple, is_active: bool = True) -> None:
    """Refuses a change that closes ssh. Each state is the rules by version of IP, and the policy."""
    if prop("force") == "true":
        return
    listening, own, notes = find_sshd(), find_client(), []
    if own:
        listening = listening or {(own.address.version, own.port)}  # another server, such as dropbear
    for port in sorted({port for _, port in listening}):
        versions = [version for version, other in listening if other == port and version in after[0]]
        client = own or find_lost_login(partial(admits, before, port), partial(admits, after, port))
        trials = [[(version, None) for version in versions], [(version, client) for version in versions if client and client.address.version == version]]
        for trial, whom in zip(trials, ("", f" for {client and client.address}")):
            (was, former), (stays, rules) = judge(before, port, trial), judge(after, port, trial)
            if was and not stays:
                advice = f'it must lie wholly inside "{rules[0]}", with the same port and protocol' if rules else "none does so yet"
                advice = ADVICE if whom and not own and is_active and not rules else f"declare a ufw_rule that allows it ({advice}), or set force: true"
                print(f"@refuse=this would close port {port} of sshd{whom}: {advice}")
                return
            if was and rules and prop("ensure") == "absent" and former != rules:
                notes.append(f'@note=port {port} of sshd then stays open through "{rules[0]}"; the last rule that allows it is never removed without force')
    doubt = doubt_change(before, after, listening, is_active)
    for line in ["@refuse=" + doubt] if doubt else notes:
        print(line)
