"""Reads the files of ufw, which is twenty times faster than its program."""
import os
import sys
from ipaddress import ip_network

from sharing import share
from system import read, run

POLICIES = {"ACCEPT": "allow", "DROP": "deny", "REJECT": "reject"}
RULES = {4: "/etc/ufw/user.rules", 6: "/etc/ufw/user6.rules"}
IPTABLES = {4: "iptables", 6: "ip6tables"}
ACTIONS = ["allow", "limit", "reject", "deny"]  # from the mildest to the strictest
MARK, END = "### tuple ### ", "### END RULES ###"


def ufw(*words: str) -> None:
    succeeded, output = run("ufw", *words)
    if not succeeded:
        sys.exit(output.split("\nUsage:")[0].strip())


def is_new(*paths: str) -> bool:
    """Returns for the verb list whether one of the files has changed since the image was made."""
    return any(os.path.exists(path) and os.stat(path).st_ctime >= int(os.environ["SETTLE_SINCE"]) for path in paths)


@share
def read_settings() -> dict:
    lines = (read("/etc/default/ufw") + "\n" + read("/etc/ufw/ufw.conf")).splitlines()
    return {key: value.strip("\"' ") for key, _, value in (line.partition("=") for line in lines)}


def list_versions(settings: dict) -> list:
    return [4, 6] if settings.get("IPV6", "").lower() == "yes" and os.path.exists("/proc/sys/net/ipv6") else [4]


def read_ranges(ports: str) -> list:
    parts = [part.split(":") for part in ports.replace("any", "0:65535").split(",")]
    return [(int(part[0]), int(part[-1])) for part in parts]


def covers_name(wide: str, narrow: str) -> bool:
    """Returns whether an interface of a rule includes another one. "" is every interface, and eth+ a prefix."""
    return narrow.startswith(wide[:-1]) if wide.endswith("+") else wide in ("", narrow)


class Rule:
    """One rule of one version of IP. text is its part of the file, beginning with the tuple."""

    def __init__(self, text: str) -> None:
        self.text = text
        line, _, comment = text.split("\n")[0][len(MARK):].partition(" comment=")
        self.comment = bytes.fromhex(comment).decode(errors="replace")
        action, *match = line.split()
        self.protocol, self.port, to, self.source_port, source = match[:5]
        app, source_app = match[5:7] if len(match) > 6 else ("-", "-")
        way = match[-1] if len(match) in (6, 8) else "in"
        self.direction = "routed" if action.startswith("route:") else way.partition("_")[0]
        self.action, _, self.log = action.rpartition(":")[2].partition("_")
        self.allows = self.action in ("allow", "limit")
        self.app = "" if app == "-" else app.replace("%20", " ")
        self.has_source_app = source_app != "-"
        self.to, self.source = ip_network(to, strict=False), ip_network(source, strict=False)
        self.ports, self.source_ports = read_ranges(self.port), read_ranges(self.source_port)
        names = dict(side.partition("_")[::2] for side in way.split("!"))
        self.interfaces = names.get("in", ""), names.get("out", "")
        # The rule as it was given to ufw. A profile with several ports makes several rules of one entry.
        service = ["app", self.app.lower()] if self.app else [self.protocol, self.port]
        self.entry = " ".join([self.direction, way, source, self.source_port, source_app, to, *service])
        self.packets = self.direction, self.interfaces, source, self.source_port, to, self.protocol, self.port

    def without_profile(self) -> "Rule":
        """Returns the rule that names the ports of the profile instead."""
        name = self.app.replace(" ", "%20")
        return Rule(self.text.replace(f" {name} - ", " ", 1).replace(f" -m comment --comment 'dapp_{name}'", ""))

    def __str__(self) -> str:
        words = [self.action, self.direction, *(f"on {name}" for name in self.interfaces if name)]
        words += [f"{word} {network}" for word, network in (("from", self.source), ("to", self.to)) if network.prefixlen]
        service = "/".join(word for word in (self.port, self.protocol) if word != "any")
        return " ".join(words + [self.app or service]).strip()


@share
def read_rules(version: int) -> tuple:
    """Returns the file of a version as the text before its rules, the rules, and the text after."""
    body, end, rest = read(RULES[version]).partition(END)
    head, *rules = body.split(MARK)
    return head, [Rule(MARK + text) for text in rules], end + rest
