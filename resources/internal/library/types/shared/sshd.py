"""Finds where sshd listens, and the connection over which the run came."""
import os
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


class Client:
    """The connection over which the run came."""

    def __init__(self, words: list) -> None:
        self.address, self.server = (ip_address(word.partition("%")[0]) for word in words[::2])
        self.port = int(words[3])
        route = run("ip", "route", "get", str(self.address))[1].split()
        self.interface = words[0].partition("%")[2] or (route[route.index("dev") + 1] if "dev" in route else "")
