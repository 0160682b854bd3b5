"""Turns the properties into the rules that ufw would store."""
import sys
from ipaddress import ip_network

from firewall import MARK, Rule
from system import prop

EVERY = {4: "0.0.0.0/0", 6: "::/0"}
IS_PRESENT = prop("ensure") == "present"


def refuse(text: str) -> None:
    print("@refuse=" + text)
    sys.exit()


def read_address(name: str, text: str) -> tuple:
    """Returns the versions of IP of an address, and the address as ufw stores it."""
    if text == "any":
        return {4, 6}, "any"
    try:
        network = ip_network(text, strict=False)
    except ValueError:
        refuse(f"{name}: {text} is no address or network")
    return {network.version}, str(network.network_address if network.num_addresses == 1 else network)


def read_numbers(name: str, text: str, protocol: str) -> str:
    """Returns ports as ufw stores them."""
    parts = {part: [int(number) for number in part.split(":")] for part in text.split(",")}
    if any(not 0 < ends[0] <= ends[-1] <= 65535 or IS_PRESENT and len(set(ends)) < len(ends) for ends in parts.values()):
        refuse(f"{name}: {text} is not within 1 to 65535, in rising order")
    if IS_PRESENT and text.count(",") + text.count(":") > 14:
        refuse(f"{name}: one rule has at most 15 ports, and a range counts as two: write a list such as [80, 443], which makes a rule for each item")
    if protocol not in ("tcp", "udp") and not (protocol == "any" and text.isdigit()):
        refuse(f"{name}: {text} needs protocol: tcp or udp")
    return ",".join(sorted(text.split(","), key=parts.get))


def read_service(text: str) -> tuple:
    """Returns the profile that an item of port names, if any, and its protocols and ports."""
    if text == "any":
        return "", [(prop("protocol"), "any")]
    if not text.strip("0123456789,:"):
        return "", [(prop("protocol"), read_numbers("port", text, prop("protocol")))]
    from names import look_up
    app, ports = look_up(text)
    if not ports and not IS_PRESENT:  # its package may be gone before its rules
        return text, [("any", "any")]
    if not ports:  # not a refusal, because a package of this run may bring the profile
        sys.exit(f'port: "{text}" is neither in /etc/services nor a profile: "ufw app list" shows the profiles')
    if prop("protocol") != "any":
        if any(protocol not in (prop("protocol"), "" if app else "any") for protocol, _ in ports):
            refuse(f'port: "{text}" is {" and ".join(f"{port}/{protocol}" for protocol, port in ports)}: leave out protocol')
        ports = [(prop("protocol"), port) for _, port in ports]
    return app, [(protocol, read_numbers(f"port {text}", port, protocol)) for protocol, port in ports]


def list_sides() -> list:
    """Returns the direction with its interfaces: in, out, or both for a routed rule."""
    first, _, second = (prop("interface") or "").partition(" to ")
    if prop("direction") != "routed":
        return [[prop("direction")] + ([first] if first else [])]
    return [[side, name] for side, name in (("in", first), ("out", second)) if name not in ("", "any")]


class Item:
    """One command of ufw: an item of from with an item of port. rules has what it makes, by version of IP."""

    def __init__(self, origin: str, service: tuple, versions: list) -> None:
        origin, _, source_port = origin.partition(" port ")
        (from_versions, source), (to_versions, to) = read_address("from", origin), read_address("to", prop("to"))
        app, ports = service
        source_port = read_numbers("from", source_port, ports[0][0]) if source_port else "any"
        route = "route:" if prop("direction") == "routed" else ""
        way = "!".join("_".join(side) for side in list_sides()) or "in"
        names = app.replace(" ", "%20") + " - " if app else ""
        self.rules = {
            version: [
                Rule(f"{MARK}{route}{prop('action')} {protocol} {port} {to.replace('any', EVERY[version])} {source_port} {source.replace('any', EVERY[version])} {names}{way}")
                for protocol, port in ports
            ]
            for version in versions if version in from_versions & to_versions and (version == 4 or prop("protocol") != "igmp")
        }
        if IS_PRESENT and not self.rules:
            refuse("from and to need the same version of IP, igmp needs IPv4, and IPv6 needs IPV6=yes in /etc/default/ufw")
        protocol, port = ports[0]
        self.words = ([] if app or protocol == "any" else ["proto", protocol]) + ["from", source] + ([] if source_port == "any" else ["port", source_port])
        self.words += ["to", to] + (["app", app] if app else [] if port == "any" else ["port", port])


def list_items(versions: list) -> list:
    services = [read_service(text) for text in ("any" if prop("port") is None else prop("port")).splitlines()]
    return [Item(origin, service, versions) for origin in prop("from").splitlines() for service in services]
