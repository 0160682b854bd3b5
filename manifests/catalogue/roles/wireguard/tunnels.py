#!/usr/bin/python3 -I
"""Compares a running interface with the files of the role.

The arguments are a question and the name of the interface. The name alone asks the question peers.
On a fault, the script prints what to do, and exits 1.
"""

from __future__ import annotations

import re
import subprocess
import sys
import time

SILENCE = 300  # seconds; with PersistentKeepalive, a tunnel has a handshake every two minutes

# The two forms in which templates/peers.j2 writes a peer.
PEER = re.compile(r"# (?P<host>.*)\n\[Peer\]\nPublicKey = (?P<key>.*)\nAllowedIPs = (?P<address>.*)/32")
PEER_WITHOUT_KEY = re.compile(r"# (.*) has no key yet")


def run(*command: str) -> str:
    """Returns the output of a command, which is empty if the command fails."""
    return subprocess.run(command, input="", capture_output=True, text=True, errors="replace").stdout.strip()


def read_peers_file(interface: str) -> str:
    with open(f"/etc/wireguard/mesh/{interface}.peers", encoding="utf-8") as file:
        return file.read()


def ask_wg(interface: str, field: str) -> dict[str, str]:
    """Returns a field of wg show by the key of each peer, or for "all" by the name of each interface."""
    lines = run("wg", "show", interface, field).splitlines()
    return dict(line.split("\t", 1) for line in lines)


def test_routes(interface: str, addresses: list[str]) -> None:
    if not run("ip", "-4", "route", "show", "dev", interface):
        sys.exit(f"no route leads into the tunnels; run systemctl restart wireguard-{interface}")
    allowed = " ".join(ask_wg(interface, "allowed-ips").values()).split()
    for address in addresses:
        if f" dev {interface} " not in run("ip", "route", "get", address):
            sys.exit(f"the route to {address} does not lead into {interface}; see ip route get {address}")
        if f"{address}/32" not in allowed:
            sys.exit(f"no tunnel takes the packets for {address}; run settle apply")


def test_handshakes(interface: str, hosts_by_key: dict[str, str]) -> None:
    handshakes = ask_wg(interface, "latest-handshakes")
    oldest = time.time() - SILENCE
    silent = [host for key, host in hosts_by_key.items() if int(handshakes.get(key, 0)) < oldest]
    if silent:
        sys.exit(f"no answer through the tunnel from {' '.join(silent)}; see wg show {interface}")


def test_peers(interface: str) -> None:
    if interface not in ask_wg("all", "listen-port"):
        return  # the check interface tells of that
    declared = read_peers_file(interface)
    peers = list(PEER.finditer(declared))
    test_routes(interface, [peer["address"] for peer in peers])
    keyless = PEER_WITHOUT_KEY.findall(declared)
    if keyless:
        sys.exit(f"there is no tunnel to {' '.join(keyless)}; run settle gather, and apply")
    test_handshakes(interface, {peer["key"]: peer["host"] for peer in peers})


def find_holder(port: str, ports_by_interface: dict[str, str]) -> str | None:
    # The socket of a tunnel in the kernel has no process.
    for interface, its_port in ports_by_interface.items():
        if its_port == port:
            return f"the interface {interface}"
    process = re.search(r'"([^"]*)",pid=(\d+)', run("ss", "-Hlunp", f"sport = :{port}"))
    return f"{process[1]} (pid {process[2]})" if process else None


def test_port(interface: str, port: str) -> None:
    ports_by_interface = ask_wg("all", "listen-port")
    if interface in ports_by_interface:
        return  # wg-quick removes an interface that cannot listen
    holder = find_holder(port, ports_by_interface)
    if holder:
        sys.exit(f"{interface} cannot listen, because {holder} has UDP port {port}; stop that, or change port")


def main(question: str, interface: str, *arguments: str) -> None:
    if question == "peers":
        test_peers(interface)
    elif question == "port":
        test_port(interface, *arguments)
    else:
        sys.exit(f"unknown question: {question}")


if __name__ == "__main__":
    if len(sys.argv) == 2:
        main("peers", sys.argv[1])
    else:
        main(*sys.argv[1:])
