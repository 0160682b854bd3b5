"""Finds where sshd listens, and the connection over which the run came."""
import os
from collections.abc import Callable
from ipaddress import ip_address

from system import read, run


def find_sshd() -> set:
    """Returns the versions of IP and the ports on which sshd listens, itself or through systemd."""
    return find_listeners() | find_socket_units()


def find_listeners() -> set:
    sockets, found = set(), set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        title = read(f"/proc/{pid}/cmdline").replace("\0", " ")
        if read(f"/proc/{pid}/comm") == "sshd\n" and ("/sshd" in title or "[listener]" in title):  # a session only forwards ports
            try:
                sockets.update(os.readlink(f"/proc/{pid}/fd/{fd}") for fd in os.listdir(f"/proc/{pid}/fd"))
            except FileNotFoundError:
                pass
    for version, table in (4, "tcp"), (6, "tcp6"):
        for row in (line.split() for line in read("/proc/net/" + table).splitlines()[1:]):
            if row[3] == "0A" and f"socket:[{row[9]}]" in sockets:
                found.add((version, int(row[1].split(":")[1], 16)))
    return found


def find_socket_units() -> set:
    found = set()
    for unit in "ssh.socket", "sshd.socket":
        shown = run("systemctl", "show", "--property=ActiveState,Listen", unit)[1].splitlines()
        ports = [line.split()[0].rpartition(":")[2] for line in shown if line.startswith("Listen=") and "ActiveState=active" in shown]
        found.update((version, int(port)) for port in ports if port.isdigit() for version in (4, 6))
    return found


def find_configured() -> set:
    """Returns where sshd listens after its next start, unless a socket decides that. Only a run with changes takes that time."""
    if "SETTLE_SECOND_LOOK" not in os.environ:
        return set()
    succeeded, output = run("sshd", "-T")
    addresses = [line.split()[1] for line in output.lower().splitlines() if succeeded and line.startswith("listenaddress ")]  # newer versions print capitals
    return {(6 if address.startswith("[") else 4, int(address.rpartition(":")[2])) for address in addresses}


def moves_socket(configured: set) -> bool:
    """Ubuntu's generator copies the ports into the socket, unless they are the default."""
    from glob import glob
    return any(port != 22 for _, port in configured) and bool(glob("/*/systemd/system-generators/sshd*"))


def find_client(ports_to_skip: tuple = ()) -> "Client | None":
    connection = os.environ.get("SSH_CONNECTION", "").split()
    return Client(connection) if len(connection) == 4 and int(connection[3]) not in ports_to_skip else None


def find_displaced(listening: set) -> "Client | None":
    """Returns the client of the run if sshd has left its port. While it has not, the refusals guard that client."""
    client = find_client(tuple(port for _, port in listening))
    return client if client and not client.address.is_loopback and any(version == client.address.version for version, _ in listening) else None


def find_lockout(closes: "Callable[[set, Client | None], bool]", when: str = "") -> str:
    """Returns the start of a line for settle if a firewall closes all ports of sshd, now or after its next start. when is for rules that hold later."""
    def is_closed(listening: set) -> bool:
        client = find_displaced(listening)
        return closes({(version, port) for version, port in listening if not client or version == client.address.version}, client)

    listening, start = find_listeners(), "@lockout_later=sshd listens" if when else "@lockout=sshd listens"
    if not listening or is_closed(listening):
        listening |= find_socket_units()  # it is slow, and mostly not needed
    if listening and not is_closed(listening):
        listening, start = find_configured(), "@lockout_later=after its next start, sshd listens"
        if listening and is_closed(listening) and not moves_socket(listening) and find_socket_units():
            return ""
    if not listening or not is_closed(listening):
        return ""
    whom = "" if closes(listening, None) else f" for {find_displaced(listening).address}"
    ports = " and ".join(map(str, sorted({port for _, port in listening})))
    return f"{start} only on port {ports}, which the firewall closes{whom}{when}"


class Client:
    """The connection over which the run came."""

    def __init__(self, words: list) -> None:
        self.address, self.server = (ip_address(word.partition("%")[0]) for word in words[::2])
        self.port = int(words[3])
        route = run("ip", "route", "get", str(self.address))[1].split()
        self.interface = words[0].partition("%")[2] or (route[route.index("dev") + 1] if "dev" in route else "")
