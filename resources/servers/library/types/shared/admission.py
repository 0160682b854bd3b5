"""Foresees whether a change of firewalld closes ssh. It reads the zones, and neither policies nor direct rules."""
import os
import re
import socket
from collections.abc import Iterator
from functools import lru_cache, partial
from ipaddress import ip_network

from firewall.core.io.service import service_reader
from sshd import ADVICE, EVERYBODY, Client, doubt_narrowing, find_client, find_lockout, find_lost_login, find_sshd, list_probes, offer_force, tell_reached
from system import prop, read, refuse, run
from zones import IS_RUNNING, Layer, read_file

RICH = re.compile(
    r'rule(?: priority="(?P<priority>-?\d+)")?(?: family="ipv(?P<version>.)")?'
    r'(?: source (?P<not_source>NOT )?\w+="(?P<source>[^"]*)")?(?: destination (?P<not_to>NOT )?\w+="(?P<to>[^"]*)")?'
    r'(?: service name="(?P<service>[^"]*)"| port port="(?P<port>[^"]*)" protocol="(?P<protocol>\w+)"| protocol value="(?P<whole>\w+)")?'
    r'(?: (?:log|nflog|audit)(?: limit| \S+="[^"]*")*)* (?P<action>accept|reject|drop)\b.*')


def covers(ports: str, protocol: str, port: int) -> bool:
    try:
        ends = [int(end) if end.isdigit() else socket.getservbyname(end) for end in ports.split("-")]
    except OSError:
        return False
    return protocol == "tcp" and min(ends) <= port <= max(ends)


def opens(settings: dict, port: int, seen: tuple = ()) -> bool:
    """Returns whether a zone or a service has a port, itself or through a service."""
    if "tcp" in settings.get("protocols", []) or any(covers(*entry, port) for entry in settings.get("ports", [])):
        return True
    names = [name for name in settings.get("services", []) + settings.get("includes", []) if name not in seen]
    return any(opens(read_file("service", name, service_reader), port, (*seen, name)) for name in names)


def contains(network: str, address: object) -> "bool | None":
    try:
        return address in ip_network(network, strict=False)
    except ValueError:  # an ipset or a MAC address
        return None


def applies(rule: re.Match, version: int, port: int, client: "Client | None") -> bool:
    """Without a client, a rule for some addresses can admit somebody, but cannot keep everybody out."""
    if rule["version"] not in (None, str(version)) or rule["whole"] not in (None, "tcp"):
        return False
    if rule["service"] and not opens({"services": [rule["service"]]}, port) or rule["port"] and not covers(rule["port"], rule["protocol"], port):
        return False
    sides = [side for side in ("source", "to") if rule[side] and (rule["not_" + side] or not rule[side].endswith("/0"))]
    if not client:
        return rule["action"] == "accept" or not sides
    return all(contains(rule[side], client.address if side == "source" else client.server) == (not rule["not_" + side]) for side in sides)


def admits(settings: dict, version: int, port: int, client: "Client | None") -> bool:
    rules = [rule for rule in map(RICH.fullmatch, settings.get("rules_str", [])) if rule and applies(rule, version, port, client)]
    verdicts = [(int(rule["priority"] or 0), rule["action"] == "accept") for rule in rules] + [(0, True)] * opens(settings, port)
    return min(verdicts)[1] if verdicts else settings.get("target") == "ACCEPT"  # at one priority, a denial comes first


def list_uplinks() -> list:
    """Returns the interfaces with a default route, or else with any. The bridge of a container engine lets no admin in."""
    routes = [line.split() for line in read("/proc/net/route").splitlines()[1:]]
    four = [row[0] for row in routes if row[1] == row[7] == "00000000"]
    six = [row[9] for row in map(str.split, read("/proc/net/ipv6_route").splitlines()) if row[1] == "00" and row[9] != "lo"]
    return four + six or [row[0] for row in routes if not row[0].startswith(("docker", "br-", "podman", "virbr"))] or [""]


@lru_cache(maxsize=None)
def find_binding(is_running: bool, interface: str) -> "str | None":
    """Returns the zone of an interface, unless that is only the default."""
    if is_running and not IS_RUNNING or not interface:
        return None
    layer = Layer(is_running)
    return next((name for name in layer.names if interface in layer[name].get("interfaces", []) and not (is_running and name == layer.default)), None)


def find_zone(layer: Layer, interface: str) -> str:
    """NetworkManager tells the daemon the zone of an interface, so the files lack it."""
    return find_binding(layer.is_running, interface) or find_binding(not layer.is_running, interface) or layer.default


def list_zones(layer: Layer, version: int, client: "Client | None") -> list:
    """Returns the zone of a client, or the zones through which anybody may come."""
    sources = [(name, source) for name in layer.names for source in layer[name].get("sources", [])]
    if client:
        matching = [(int(layer[name].get("ingress_priority", 0)), name) for name, source in sources if contains(source, client.address)]
        return [min(matching)[1] if matching else find_zone(layer, client.interface)]
    mine = [(name, source) for name, source in sources if (":" in source) == (version == 6) or contains(source, ip_network(0)[0]) is None]
    everybody = [name for name, source in mine if source.endswith("/0")]
    return [name for name, _ in mine] + ([] if everybody else [find_zone(layer, interface) for interface in list_uplinks()])


def is_open(layer: "Layer | None", versions: list, port: int, client: "Client | None") -> bool:
    return layer is None or any(admits(layer[name], version, port, client) for version in versions for name in list_zones(layer, version, client))


def may_admit(layer: "Layer | None", port: int, client: Client) -> bool:
    """An ipset may have any address."""
    version = client.address.version
    if is_open(layer, [version], port, client):
        return True
    return any("ipset" in str(layer[name]) and admits(layer[name], version, port, None) for name in layer.names)


def list_ports(listening: set) -> list:
    return [(port, [version for version, other in listening if other == port]) for port in sorted({port for _, port in listening})]


def probe_zones(*layers: "Layer | None") -> "Iterator[Client]":
    """Yields the clients that the zones tell apart."""
    zones = [layer[name] for layer in layers if layer is not None for name in layer.names]
    texts = [source for zone in zones for source in zone.get("sources", [])]
    texts += [rule["source"] for zone in zones for rule in map(RICH.fullmatch, zone.get("rules_str", [])) if rule and rule["source"]]
    networks = {ip_network(text, strict=False) for text in texts if contains(text, ip_network(0)[0]) is not None}
    interfaces = list_uplinks() + [name for zone in zones for name in zone.get("interfaces", [])]
    yield from list_probes(networks, [(str(network[0]), interface) for network in EVERYBODY.values() for interface in interfaces])


def was_active() -> bool:
    """Returns whether the daemon ran when this run began. The stock rule for ssh goes only after its first start."""
    began = int(read(f"/proc/{os.getppid()}/stat").rpartition(")")[2].split()[19]) / os.sysconf("SC_CLK_TCK")

    def is_recent(event: str) -> bool:
        since = run("systemctl", "show", "--value", f"--property={event}TimestampMonotonic", "firewalld.service")[1].strip()
        return since.isdigit() and int(since) / 1e6 >= began

    return IS_RUNNING and (not is_recent("InactiveExit") or is_recent("ActiveExit"))


def refuse_lockout(before: "Layer | None", after: Layer, when: str = "") -> None:
    """Refuses a change that closes ssh. None stands for a firewall that is off."""
    if prop("force") == "true":
        return
    listening, own = find_sshd(), find_client()
    if own:
        listening = listening or {(own.address.version, own.port)}  # another server, such as dropbear
    for port, versions in list_ports(listening):
        client = own or find_lost_login(partial(may_admit, before, port), partial(may_admit, after, port))
        trials = [(versions, None)] + ([([client.address.version], client)] if client and client.address.version in versions else [])
        for some, who in trials:
            if is_open(before, some, port, who) and not is_open(after, some, port, who):
                whom, zone = f" for {who.address}" if who else "", list_zones(after, some[0], client)[-1]
                advice = ADVICE if who and not own and before is not None else "or set force: true"
                refuse(f"this would close port {port} of sshd{whom}{when}: declare a firewalld_rule that allows it in the zone {zone}, {advice}")

    def reaches(layer: "Layer | None", client: Client) -> bool:
        return any(may_admit(layer, port, client) for version, port in listening if version == client.address.version)

    doubt = doubt_narrowing(probe_zones(before, after), partial(reaches, before), partial(reaches, after), lambda: before is not None and was_active())
    if doubt:
        refuse(doubt)


def note_lockout(running: Layer, stored: Layer) -> None:
    """Says that the firewall closes every port of sshd, which may have moved since the rules were checked."""
    def closes(layer: Layer, listening: set, client: "Client | None") -> bool:
        ports = list_ports(listening)
        return bool(ports) and not any(may_admit(layer, port, client) if client else is_open(layer, versions, port, None) for port, versions in ports)

    if prop("force") == "true":
        return
    tell_reached(probe_zones(running), lambda port, client: may_admit(running, port, client) and may_admit(stored, port, client))
    is_final = "SETTLE_SECOND_LOOK" in os.environ
    now, later = find_lockout(partial(closes, running)), find_lockout(partial(closes, stored), " after a reload or a boot")
    lockout = now if now and (later or is_final) else later  # a refresh may be about to load the files
    if lockout:
        print(f"{lockout}: declare a firewalld_rule that allows it in the zone {list_zones(running, 4, find_client())[-1]}{offer_force('firewalld')}")
