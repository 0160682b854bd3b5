"""Finds where sshd listens, and the connection over which the run came."""
import os
import pwd
import re
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache
from ipaddress import ip_address, ip_network

from system import read, run

EVERYBODY = {4: ip_network("0.0.0.0/0"), 6: ip_network("::/0")}
SMALL = {4: 16, 6: 32}  # the prefix of the largest network that is ordinary to block
IS_TESTED = "SETTLE_TESTS_ACCESS" in os.environ  # the manifest says from where the admins come, so nothing is guessed
ADVICE = "log in once from an address that stays, apply over ssh, or declare the change with force: true (a previous rule: with ensure: absent)"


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
    for unit in run("systemctl", "show", "--property=ActiveState,Listen", "ssh.socket", "sshd.socket")[1].split("\n\n"):
        shown = unit.splitlines()
        ports = [line.split()[0].rpartition(":")[2] for line in shown if line.startswith("Listen=") and "ActiveState=active" in shown]
        found.update((version, int(port)) for port in ports if port.isdigit() for version in (4, 6))
    return found


@lru_cache(maxsize=None)
def find_configured() -> set:
    """Returns where sshd listens after its next start, unless a socket decides that. Only a run with changes takes that time."""
    if "SETTLE_SECOND_LOOK" not in os.environ:
        return set()
    succeeded, output = run("sshd", "-T", "-C", "lport=1")  # Match LocalPort needs a port, and any will do
    addresses = [line.split()[1] for line in output.lower().splitlines() if succeeded and line.startswith("listenaddress ")]  # newer versions print capitals
    return {(6 if address.startswith("[") else 4, int(address.rpartition(":")[2])) for address in addresses}


def moves_socket(configured: set) -> bool:
    """Ubuntu's generator copies the ports into the socket, unless they are the default."""
    from glob import glob
    return any(port != 22 for _, port in configured) and bool(glob("/*/systemd/system-generators/sshd*"))


@lru_cache(maxsize=None)
def find_client() -> "Client | None":
    words = os.environ.get("SSH_CONNECTION", "").split()
    return Client(words[0], words[2], int(words[3])) if len(words) == 4 else None


@lru_cache(maxsize=None)
def may_use_sudo(user: str) -> bool:
    return user != "root" and any(run("sudo", "-n", "-l", "-U", user, *command.split())[0] for command in ("sh", "bash", "su", "su -"))


def read_logins(skipped: set) -> list:
    """Returns the users and addresses of the last logins, but for some users. Of a large journal it reads only the end."""
    pattern = r"^Accepted \S+ for " + "".join(rf"(?!\Q{user}\E )" for user in skipped)
    query = "journalctl", "-qr", "-n20", "-ocat", "--since=-30d", "--grep=" + pattern, "-tsshd", "-tsshd-session", "_UID=0"
    rows = [line.split() for line in run("timeout", "2", "stdbuf", "-oL", *query)[1].splitlines() if line.startswith("Accepted ")]
    return [(row[3], row[5]) for row in rows if len(row) > 6 and row[4] == "from" and row[5] != "UNKNOWN"]


@lru_cache(maxsize=None)
def search_logins() -> tuple:
    """Returns the addresses of the last logins, the newest first: those of users with sudo, of root, and of anybody."""
    others, found = [], []
    for _ in range(5):  # the logins of a monitor hide those before them
        logins = read_logins({user for user, _ in others})
        found = [address for user, address in logins if may_use_sudo(user)]
        others += logins
        if found or len(logins) < 20:
            break
    return found, [address for user, address in others if user == "root"], [address for _, address in others]


@lru_cache(maxsize=None)
def list_logins() -> list:
    """Returns the clients of the admins' last logins. Beside other admins, root may be a backup."""
    found = [] if IS_TESTED else next(filter(None, search_logins()), [])
    return [client for client in map(Client, dict.fromkeys(found)) if not client.is_local()]


@lru_cache(maxsize=None)
def knows_admin() -> bool:
    """Returns whether list_logins is more than a guess. After a vacuum, a backup or a monitor is the first to log in."""
    of_sudo, of_root, _ = search_logins()
    people = (user.pw_name for user in pwd.getpwall() if user.pw_shell.endswith("sh"))
    return bool(list_logins() and (of_sudo or of_root and not any(map(may_use_sudo, people))))


def find_excluded(admits: "Callable[[Client], bool]") -> "Client | None":
    """Returns the client of the run if a firewall keeps it out. A run without one goes by the last logins, of which one is enough."""
    own = find_client()
    clients = [own] if own else list_logins()
    # Tailscale admits its packets before any other rule.
    is_admitted = any(client.is_local() or client.interface == "tailscale0" or admits(client) for client in clients)
    return clients[0] if clients and not is_admitted else None


def find_lost_login(admitted: "Callable[[Client], bool]", admits: "Callable[[Client], bool]") -> "Client | None":
    """Returns one of the last logins that a change keeps out, if it admits none of them."""
    if not find_excluded(admits):
        return None
    return next(filter(admitted, list_logins()), None)


def list_probes(networks: set, paths: "Iterable[tuple]", matters: Callable = bool) -> "Iterator[Client]":
    """Yields a client for each network, outside of the smaller ones, on each path. A path is an address of the server and an interface."""
    for server, interface in sorted(set(paths)):
        version = ip_address(server).version
        own = sorted({EVERYBODY[version]} | {network for network in networks if network.version == version and not network.is_loopback})
        for at, network in enumerate(own):
            free = int(network[0])
            for inner in own[at + 1:]:
                if int(inner[0]) > free:
                    break
                free = max(free, int(inner[-1]) + 1)
            if free <= int(network[-1]) and matters(network):
                yield Client(f"{type(network[0])(free)}%{interface or 'any'}", server, network=network)


def is_blind(admits: "Callable[[Client], bool]") -> bool:
    """Returns whether nothing shows that an admin gets through."""
    if IS_TESTED or find_client():
        return False
    return not knows_admin() or find_excluded(admits) is not None


@lru_cache(maxsize=None)
def list_own_addresses() -> list:
    words = run("ip", "-o", "address")[1].split()
    return [ip_address(word.partition("/")[0]) for key, word in zip(words, words[1:]) if key in ("inet", "inet6")]


def doubt_narrowing(probes: "Iterable[Client]", reached: Callable, reaches: Callable, was_active: Callable) -> str:
    """Returns why a change is refused after which a source no longer reaches sshd. A new firewall gets a note, since a new machine has no login."""
    if "SETTLE_UNDOING" in os.environ or find_client():
        return ""
    kept, lost = [], []
    for probe in probes:
        if reaches(probe):
            kept.append(probe)
        elif reached(probe):
            lost.append(probe)

    def is_ordinary(network: object) -> bool:
        is_open = any(probe.network == EVERYBODY[network.version] for probe in kept)
        return is_open and network.prefixlen >= SMALL[network.version] and not any(address in network for address in list_own_addresses())

    lost = [probe for probe in lost if not is_ordinary(probe.network)]
    if not lost or not is_blind(reaches):
        return ""
    if was_active():
        return f"this would close sshd for {lost[0].network}, and no admin is known to log in by another rule: {ADVICE}"
    sources = dict.fromkeys(str(probe.network) if probe.network.prefixlen else f"{probe.network} on {probe.interface} interface" for probe in kept)
    doubt = "" if "SETTLE_HAS_ACCESS" in os.environ else ", and no admin is known to log in from there: try a login"
    note_once(f"sshd is then open only to {', '.join(sources)}{doubt}")
    return ""


@lru_cache(maxsize=None)
def note_once(text: str) -> None:
    print("@note=" + text)


def offer_force(firewall: str) -> str:
    """Returns the end of the advice on a lock-out. The test of access undoes one despite force."""
    return "" if IS_TESTED else f", or set force: true on {firewall}"


def tell_reached(probes: "Iterable[Client]", admits: "Callable[[int, Client], bool]") -> None:
    """Tells settle who reaches sshd. No single change of a firewall sees that sshd has moved."""
    if "SETTLE_SECOND_LOOK" not in os.environ or "SETTLE_REACHED" in os.environ or find_client():
        return
    listening = find_listeners() or find_socket_units()
    for probe in probes if listening else []:
        for port in {port for _, port in listening} & {port for version, port in find_configured() if version == probe.address.version}:
            if admits(port, probe):
                print(f"@reached={port} {probe.address}%{probe.interface} {probe.server} {probe.network}")


def find_left_behind(ports: set, admits: "Callable[[Client], bool]") -> "Client | None":
    """Returns a client of tell_reached who cannot follow sshd to its new ports."""
    for port, address, server, network in re.findall(r"(?m)^(\d+) (\S+%\S+) (\S+) (\S+)$", os.environ.get("SETTLE_REACHED", "")):  # other types have other words
        client = Client(address, server, network=network)
        if int(port) not in ports and not admits(client) and is_blind(admits):
            return client
    return None


def find_lockout(closes: "Callable[[set, Client | None], bool]", when: str = "") -> str:
    """Returns the start of a line for settle if a firewall closes all ports of sshd, now or after its next start. when is for rules that hold later."""
    def find_whom(listening: set) -> "Client | None":
        if "SETTLE_SECOND_LOOK" not in os.environ:  # only a run with changes takes that time
            return None
        ports = {port for _, port in listening}

        def admits(client: Client) -> bool:
            return not closes({(client.address.version, port) for port in ports}, client)  # [::] may serve both

        return find_excluded(admits) or find_left_behind(ports, admits)

    def is_closed(listening: set) -> bool:
        return closes(listening, None) or find_whom(listening) is not None

    listening, start = find_listeners(), "@lockout_later=sshd listens" if when else "@lockout=sshd listens"
    if not listening or is_closed(listening):
        listening |= find_socket_units()  # it is slow, and mostly not needed
    if listening and not is_closed(listening):
        listening, start = find_configured(), "@lockout_later=after its next start, sshd listens"
        if listening and is_closed(listening) and not moves_socket(listening) and find_socket_units():
            return ""
    if not listening or not is_closed(listening):
        return ""
    whom = "" if closes(listening, None) else f" for {find_whom(listening).network}"
    ports = " and ".join(map(str, sorted({port for _, port in listening})))
    return f"{start} only on port {ports}, which the firewall closes{whom}{when}"


class Client:
    """A connection to sshd. Of an earlier one, only the address of the client is known."""

    def __init__(self, address: str, server: str = "", port: int = 0, network: object = None) -> None:
        host, _, scope = address.partition("%")
        words = [] if server and scope else run("ip", "route", "get", host)[1].split()
        route = dict(zip(words, words[1:]))
        self.address, self.server = ip_address(host), ip_address(server.partition("%")[0] or route.get("src", host))
        self.port, self.interface = port, scope or route.get("dev", "")
        self.network = network or self.address  # for which it stands

    def is_local(self) -> bool:
        return self.address.is_loopback or self.interface == "lo"
