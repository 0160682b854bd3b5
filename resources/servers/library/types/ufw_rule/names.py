"""Finds the ports of a name as ufw does: in /etc/services, then among the application profiles."""
import os
from _socket import getservbyname  # the module socket takes longer to load than this program to run

from sharing import share
from system import read

PROFILES = "/etc/ufw/applications.d"
IGNORED = ".dpkg-new", ".dpkg-old", ".dpkg-dist", ".rpmnew", ".rpmsave", "~"


@share
def read_profiles() -> dict:
    """Returns the ports of each profile, such as 80,443/tcp|53."""
    profiles = {}
    for entry in sorted(os.scandir(PROFILES), key=lambda entry: entry.name):
        if entry.is_file() and not entry.name.startswith(".") and not entry.name.endswith(IGNORED):
            name = ""
            for line in map(str.strip, read(entry.path).splitlines()):
                if line.startswith("["):
                    name = line[1:].rpartition("]")[0]
                elif line[:5].lower() == "ports" and line[5:].lstrip()[:1] in ("=", ":"):
                    profiles[name] = line[5:].lstrip()[1:].strip()
    return profiles


def look_up(name: str) -> tuple:
    """Returns the profile of a name, or "" for a service, and the protocols with their ports."""
    ports = {}
    for protocol in "tcp", "udp":
        try:
            ports[protocol] = str(getservbyname(name, protocol))
        except OSError:
            pass
    if ports:
        return "", [("any", ports["tcp"])] if len(ports) == 2 else list(ports.items())
    profiles = read_profiles()
    for app in sorted(profiles, key=lambda app: app != name):
        parts = [part.partition("/") for part in profiles[app].split("|")]
        if app.lower() == name.lower() and all(port and not port.strip("0123456789,:") for port, _, _ in parts):
            return app, [(protocol or "any", port) for port, _, protocol in parts]
    return "", []
