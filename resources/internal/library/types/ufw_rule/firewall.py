"""Reads the files of ufw, which is twenty times faster than its program, and foresees a lock-out.

The types ufw and ufw_rule have the same copy of this file, so that each folder works alone.
"""
import os
import sys
from ipaddress import ip_address, ip_network

POLICIES = {"ACCEPT": "allow", "DROP": "deny", "REJECT": "reject"}
RULES = {4: "/etc/ufw/user.rules", 6: "/etc/ufw/user6.rules"}
MARK, END = "### tuple ### ", "### END RULES ###"


def prop(name):
    return os.environ.get("SETTLE_PROP_" + name)


def read(path):
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def run(*words):
    """Returns whether a program succeeds, and its output."""
    import subprocess
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
    except FileNotFoundError as error:
        return False, str(error)
    return done.returncode == 0, done.stdout


def ufw(*words):
    succeeded, output = run("ufw", *words)
    if not succeeded:
        sys.exit(output.split("\nUsage:")[0].strip())


def read_settings():
    lines = (read("/etc/default/ufw") + "\n" + read("/etc/ufw/ufw.conf")).splitlines()
    return {key: value.strip("\"' ") for key, _, value in (line.partition("=") for line in lines)}


def list_versions(settings):
    return [4, 6] if settings.get("IPV6", "").lower() == "yes" and os.path.exists("/proc/sys/net/ipv6") else [4]


class Rule:
    """One rule of one version of IP. text is its part of the file, beginning with the tuple."""

    def __init__(self, text):
        self.text = text
        line, _, comment = text.split("\n")[0][len(MARK):].partition(" comment=")
        self.comment = bytes.fromhex(comment).decode(errors="replace")
        self.action, *self.match = line.split()
        self.protocol, port, to, self.source_port, source = self.match[:5]
        self.to, self.source = ip_network(to, strict=False), ip_network(source, strict=False)
        self.direction, _, self.interface = (self.match[-1] if len(self.match) in (6, 8) else "in").partition("_")
        if self.action.startswith("route:"):
            self.direction = "route"
        self.allows = "allow" in self.action or "limit" in self.action
        parts = [part.split(":") for part in port.replace("any", "0:65535").split(",")]
        self.ports = [(int(part[0]), int(part[-1])) for part in parts]


def read_rules(version):
    """Returns the file of a version as the text before its rules, the rules, and the text after."""
    body, end, rest = read(RULES[version]).partition(END)
    head, *rules = body.split(MARK)
    return head, [Rule(MARK + text) for text in rules], end + rest


def find_sshd():
    """Returns the versions of IP and the ports on which sshd listens, itself or through systemd."""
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
    for unit in "ssh.socket", "sshd.socket":
        shown = run("systemctl", "show", "--property=ActiveState,Listen", unit)[1].splitlines()
        ports = [line.split()[0].rpartition(":")[2] for line in shown if line.startswith("Listen=") and "ActiveState=active" in shown]
        found.update((version, int(port)) for port in ports if port.isdigit() for version in (4, 6))
    return found


class Client:
    """The connection over which the run came."""

    def __init__(self, words):
        self.address, self.server = (ip_address(word.partition("%")[0]) for word in words[::2])
        self.port = int(words[3])
        route = run("ip", "route", "get", str(self.address))[1].split()
        self.interface = words[0].partition("%")[2] or (route[route.index("dev") + 1] if "dev" in route else "")

    def meets(self, rule):
        is_on_interface = self.interface.startswith(rule.interface[:-1]) if rule.interface.endswith("+") else rule.interface in ("", self.interface)
        return self.address in rule.source and self.server in rule.to and is_on_interface


def is_open(rules, policy, port, client):
    """Returns whether the client can connect. Without one, it is enough that somebody can."""
    for rule in rules:
        if rule.direction != "in" or rule.interface == "lo" or rule.protocol not in ("any", "tcp") or rule.source_port != "any":
            continue
        if any(low <= port <= high for low, high in rule.ports):
            if client.meets(rule) if client else rule.allows or rule.source.prefixlen == 0 and not rule.interface:
                return rule.allows
    return policy == "allow"


def refuse_lockout(before, after):
    """Refuses a change that closes ssh. Each state is the rules by version of IP, and the policy."""
    if prop("force") == "true":
        return
    listening, client = find_sshd(), None
    connection = os.environ.get("SSH_CONNECTION", "").split()
    if len(connection) == 4:
        client = Client(connection)
        listening = listening or {(client.address.version, client.port)}  # another server, such as dropbear
    for port in sorted({port for _, port in listening}):
        versions = [version for version, other in listening if other == port and version in after[0]]
        trials = [[(version, None) for version in versions], [(version, client) for version in versions if client and client.address.version == version]]
        for trial, whom in zip(trials, ("", f" for {client and client.address}")):
            was, stays = (any(is_open(rules[version], policy, port, who) for version, who in trial) for rules, policy in (before, after))
            if was and not stays:
                print(f"@refuse=this would close port {port} of sshd{whom}: declare a ufw_rule that allows it, or set force: true")
                return
