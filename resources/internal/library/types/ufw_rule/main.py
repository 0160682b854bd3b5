"""The type ufw_rule. ufw adds and deletes the rule, and this program moves it to where it takes effect."""
import os
import sys
from ipaddress import ip_network

from firewall import MARK, POLICIES, RULES, Rule, list_versions, prop, read_rules, read_settings, refuse_lockout, ufw

EVERY = {4: "0.0.0.0/0", 6: "::/0"}
settings = read_settings()


def refuse(text):
    print("@refuse=" + text)
    sys.exit()


def read_address(name):
    """Returns the versions of IP of an address, and the address as ufw stores it."""
    if prop(name) == "any":
        return {4, 6}, "any"
    try:
        network = ip_network(prop(name), strict=False)
    except ValueError:
        refuse(f"{name}: {prop(name)} is no address or network")
    return {network.version}, str(network.network_address if network.num_addresses == 1 else network)


(from_versions, source), (to_versions, to) = read_address("from"), read_address("to")
port = ",".join(sorted(prop("port").split(","), key=lambda part: int(part.split(":")[0]))) if prop("port") else "any"
way = prop("direction") + ("_" + prop("interface") if prop("interface") else "")
files = {version: read_rules(version) for version in list_versions(settings)}
declared = {
    version: Rule(MARK + " ".join([prop("action"), prop("protocol"), port, to.replace("any", EVERY[version]), "any", source.replace("any", EVERY[version]), way]))
    for version in files if version in from_versions & to_versions
}
found = {version: rule for version in declared for rule in files[version][1] if rule.match == declared[version].match and rule.direction != "route"}


def meets(a, b):
    """Returns whether a packet can match both rules."""
    return (a.direction == b.direction and a.source.overlaps(b.source) and a.to.overlaps(b.to)
            and (a.interface == b.interface or "" in (a.interface, b.interface)) and (a.protocol == b.protocol or "any" in (a.protocol, b.protocol))
            and any(low <= top and bottom <= high for low, high in a.ports for bottom, top in b.ports))


def is_inside(a, b):
    """Returns whether b matches every packet that a matches."""
    return (meets(a, b) and a.source.prefixlen >= b.source.prefixlen and a.to.prefixlen >= b.to.prefixlen
            and b.interface in ("", a.interface) and b.protocol in ("any", a.protocol) and b.source_port in ("any", a.source_port)
            and all(any(bottom <= low and high <= top for bottom, top in b.ports) for low, high in a.ports))


def arrange(rules, mine):
    """Returns the rules with mine before the first one that takes its effect away. Its exceptions stay before it."""
    at = rules.index(mine)
    for first, other in enumerate(rules[:at]):
        if other.allows != mine.allows and (is_inside(mine, other) and not is_inside(other, mine) if mine.allows else meets(mine, other) and not is_inside(other, mine)):
            exceptions = [rule for rule in rules[first:at] if is_inside(rule, mine)]
            return rules[:first] + exceptions + [mine] + [rule for rule in rules[first:] if rule is not mine and rule not in exceptions]
    return rules


def foresee(version):
    """Returns the rules of a version after the change."""
    rules = files[version][1]
    if version not in declared or prop("ensure") == "absent":
        return [rule for rule in rules if rule is not found.get(version)]
    mine = declared[version]
    return arrange([mine if rule is found.get(version) else rule for rule in rules] + ([] if version in found else [mine]), mine)


def get():
    if prop("ensure") == "present" and not declared:
        refuse("from and to need the same version of IP, and IPv6 needs IPV6=yes in /etc/default/ufw")
    if any(not 0 < low <= high <= 65535 for rule in declared.values() for low, high in rule.ports if port != "any"):
        refuse(f"port: {port} is not within 1 to 65535, in rising order")
    print("ensure=" + ("present" if found else "absent"))
    for rule in declared.values():
        print("@object=" + " ".join(rule.match))
    if found:
        differing = [rule for rule in found.values() if rule.action != prop("action") or prop("comment") not in (None, rule.comment)]
        shown = (differing or list(found.values()))[0]
        print(f"action={shown.action}\ncomment={shown.comment}")
        for version in declared:
            if version not in found:
                print(f"@drift=it is missing for IPv{version}")
        if any(arrange(files[version][1], rule) != files[version][1] for version, rule in found.items()):
            print("@drift=an earlier rule takes its effect away")
    before, after = ({version: rules(version) for version in files} for rules in (lambda version: files[version][1], foresee))
    if settings.get("ENABLED", "").lower() == "yes" and outline(before) != outline(after):
        policy = POLICIES.get(settings.get("DEFAULT_INPUT_POLICY", "").upper())
        refuse_lockout((before, policy), (after, policy))


def outline(rules):
    return [(rule.allows, rule.match) for version in rules for rule in rules[version]]


def describe(action):
    """Returns the words of the rule for ufw."""
    action, _, log = action.partition("_")
    return ([action, prop("direction")] + (["on", prop("interface")] if prop("interface") else []) + ([log] if log else [])
            + ([] if prop("protocol") == "any" else ["proto", prop("protocol")]) + ["from", source, "to", to] + ([] if port == "any" else ["port", port]))


def change():
    comment = prop("comment") if prop("comment") is not None else "".join([rule.comment for rule in found.values()][:1])
    ufw(*describe(prop("action")), *(["comment", comment] if comment else []))
    moved = False
    for version in declared:
        # ufw can insert only by a number, and cannot move a rule without deleting it first.
        head, rules, tail = read_rules(version)
        arranged = arrange(rules, next(rule for rule in rules if rule.match == declared[version].match and rule.direction != "route"))
        if arranged != rules:
            with open(os.open(RULES[version] + ".settle-new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o640), "w", encoding="utf-8", errors="surrogateescape") as file:
                file.write(head + "".join(rule.text for rule in arranged) + tail)
                file.flush()
                os.fsync(file.fileno())
            os.replace(RULES[version] + ".settle-new", RULES[version])
            moved = True
    if moved:
        ufw("reload")


def remove():
    for action in {rule.action for rule in found.values()}:
        ufw("delete", *describe(action))


{"get": get, "set": change, "remove": remove}[sys.argv[1]]()
