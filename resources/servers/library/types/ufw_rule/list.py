"""Lists the rules in their order. One command of ufw is one object, in both versions of IP."""
import json
import os
from glob import glob

from firewall import RULES, Rule, is_new, list_versions, read_rules, read_settings
from names import IGNORED, PROFILES
from order import list_overtaking
from system import read, run

LOGS = {"log": "new", "log-all": "all"}
stored = {version: read_rules(version)[1] for version in list_versions(read_settings())}


def spell(network) -> str:
    return "any" if not network.prefixlen else str(network.network_address if network.num_addresses == 1 else network)


def describe(rule: Rule) -> dict:
    arrives, leaves = rule.interfaces
    port = rule.app or (int(rule.port) if rule.port.isdigit() else rule.port)
    return {
        "action": rule.action, "port": None if port == "any" else port, "protocol": "any" if rule.app else rule.protocol,
        "from": spell(rule.source) + ("" if rule.source_port == "any" else " port " + rule.source_port), "to": spell(rule.to),
        "direction": rule.direction, "log": LOGS.get(rule.log), "comment": rule.comment or None,
        "interface": f"{arrives or 'any'} to {leaves}" if rule.direction == "routed" and leaves else arrives or leaves or None,
    }


def name_rule(properties: dict) -> str:
    """Returns a name such as 8080/tcp or "deny from 203.0.113.7"."""
    given = {key: str(value) for key, value in properties.items() if value not in (None, "any", "allow", "in")}
    words = [given.get("action"), given.get("direction"), "/".join(given[key] for key in ("port", "protocol") if key in given)]
    words += [f"{word} {given[key]}" for key, word in (("interface", "on"), ("from", "from"), ("to", "to")) if key in given]
    return " ".join(filter(None, words))


def find_profile(app: str) -> tuple:
    """Returns the package that brings a profile, or else its file."""
    files = [name for name in sorted(glob(PROFILES + "/*")) if os.path.isfile(name) and not name.endswith(IGNORED) and f"[{app}]" in read(name)][-1:]
    lists = run("grep", "-lsxF", files[0], *glob("/var/lib/dpkg/info/*.list"))[1].split() if files else []
    return ([os.path.basename(lists[0])[:-5].partition(":")[0]], []) if lists else ([], files)


def declare(rules: list) -> dict:
    first, properties = rules[0], describe(rules[0])
    versions = {rule.source.version for rule in rules}
    if len(versions) < len(stored) and not first.source.prefixlen and not first.to.prefixlen and first.protocol != "igmp":
        properties["from"] = properties["from"].replace("any", str(first.source))
    packages, files = find_profile(first.app) if first.app else ([], [])
    if first.has_source_app:
        return {"notes": [f'"{first}" cannot be declared: its source is a profile']}
    if first.app and not packages + files:
        return {"notes": [f'"{first}" cannot be declared: its profile is gone']}
    if all(properties[key] in (None, "any") for key in ("port", "protocol", "from", "to", "interface")):
        return {"notes": [f'"{first}" cannot be declared: it matches every packet, so set the policy of ufw instead']}
    aliases = [rule.entry for rule in rules]
    if first.app and len(rules) == len(versions):  # it serves for a declared port
        aliases += [rule.without_profile().entry for rule in rules]
    ahead = [other for rule in rules for other in list_overtaking(stored[rule.source.version], rule)]
    return {
        "name": name_rule(properties), "properties": properties, "aliases": aliases, "packages": sorted({"ufw", *packages}), "files": files,
        "notes": [f'it stands after "{other}", and an apply moves it before that rule' for other in ahead[:1]],
    }


def main() -> None:
    print(json.dumps({"paths": list(RULES.values())}))
    commands = {}
    for rules in stored.values() if is_new(*RULES.values()) else ():
        for rule in rules:
            commands.setdefault(tuple(describe(rule).values()), []).append(rule)
    for rules in commands.values():
        print(json.dumps(declare(rules)))


main()
