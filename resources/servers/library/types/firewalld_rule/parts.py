"""The parts of a zone. firewalld merges and splits ranges of ports, so each port of a range is a part of its own."""
import re
import socket
from ipaddress import ip_network
from itertools import groupby
from typing import Iterable, NamedTuple

RICH = re.compile(r'rule family="ipv." source address="([^"]+)" (?:service name="([^"]+)"|port port="([^"]+)" protocol="(\w+)") accept')
BLOCK = 100
MOST_SPARED, MOST_PRINTED = 2000, 20000  # the names that fit into SETTLE_SPARE, and into the output of get


class Part(NamedTuple):
    """A service, a port or a source. Only a port without a source has a number."""
    zone: str
    kind: str
    name: str  # of the service, the network, or the protocol; with a source, a port is PORTS/PROTOCOL
    source: str = ""
    number: int = 0


def spell_network(text: str) -> str:
    try:
        return str(ip_network(text, strict=False))
    except ValueError:  # an ipset or a MAC address
        return text


def read_range(ports: str) -> range:
    if not re.fullmatch(r"\d+(-\d+)?", ports):  # a file may have a name of /etc/services
        try:
            ports = str(socket.getservbyname(ports))
        except OSError:
            return range(0)
    ends = [int(end) for end in ports.split("-")]
    return range(min(ends), max(ends) + 1)


def spell_range(low: int, high: int) -> str:
    return str(low) if low == high else f"{low}-{high}"


def make_parts(zone: str, kind: str, name: str, source: str = "") -> set:
    if kind != "port":
        return {Part(zone, kind, spell_network(name) if kind == "source" else name, source)}
    ports, protocol = name.split("/")
    numbers = read_range(ports)
    if source:
        return {Part(zone, kind, f"{spell_range(numbers[0], numbers[-1])}/{protocol}", source)} if numbers else set()
    return {Part(zone, kind, protocol, "", number) for number in numbers}


def list_entries(zone: str, settings: dict) -> list:
    """Returns the entries of a zone that a rule can declare, each as its key in the settings, its value there, and its parts."""
    entries = [("services", name, make_parts(zone, "service", name)) for name in settings.get("services", [])]
    entries += [("ports", entry, make_parts(zone, "port", "/".join(entry))) for entry in settings.get("ports", [])]
    entries += [("sources", source, make_parts(zone, "source", source)) for source in settings.get("sources", [])]
    for rule in filter(None, map(RICH.fullmatch, settings.get("rules_str", []))):
        what = ("service", rule[2]) if rule[2] else ("port", f"{rule[3]}/{rule[4]}")
        entries.append(("rules_str", rule[0], make_parts(zone, *what, spell_network(rule[1]))))
    return entries


def join(parts: Iterable) -> list:
    """Returns the parts with each run of ports as one part, whose name is PORTS/PROTOCOL."""
    joined = [part for part in sorted(parts) if not part.number]
    for _, run in groupby(enumerate(sorted(part for part in parts if part.number)), lambda pair: (pair[1][:3], pair[1].number - pair[0])):
        ports = [part for _, part in run]
        joined.append(Part(ports[0].zone, "port", f"{spell_range(ports[0].number, ports[-1].number)}/{ports[0].name}"))
    return joined


def make_entries(parts: set) -> list:
    """Returns the zone, the key and the value of the entries that give these parts."""
    entries = []
    for zone, kind, name, source, _ in join(parts):
        if source:
            what = f'service name="{name}"' if kind == "service" else 'port port="{}" protocol="{}"'.format(*name.split("/"))
            entries.append((zone, "rules_str", f'rule family="ipv{6 if ":" in source else 4}" source address="{source}" {what} accept'))
        else:
            entries.append((zone, kind + "s", tuple(name.split("/")) if kind == "port" else name))
    return entries


def spell(parts: Iterable) -> list:
    return [" ".join(filter(None, part[:4])) for part in join(parts)]


def parse(lines: Iterable) -> set:
    """Reverses spell."""
    return {part for line in lines if line for part in make_parts(*line.split())}


def list_objects(parts: set, is_leaving: bool) -> list:
    """Returns the names by which pruning finds what two rules share. Each port has one, but in a long range each full hundred.

    A rule that leaves has every name that another rule may have for one of its ports."""
    names = spell([part for part in parts if not part.number])
    ports = sorted(part for part in parts if part.number)
    is_short = len(ports) <= (MOST_PRINTED if is_leaving else MOST_SPARED)
    for (zone, protocol, start), block in groupby(ports, lambda part: (part.zone, part.name, part.number // BLOCK * BLOCK)):
        numbers = [part.number for part in block]
        is_whole = len(numbers) == BLOCK and not is_short
        if is_whole or is_leaving:
            names.append(f"{zone} port {start}-{start + BLOCK - 1}/{protocol}")
        if not is_whole:
            names += [f"{zone} port {number}/{protocol}" for number in numbers]
    return names
