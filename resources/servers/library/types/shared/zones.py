"""Reads the permanent configuration of firewalld from its files, and the running one over D-Bus. Both are faster than firewall-cmd."""
import os
import re
import sys
from typing import Callable

import dbus
from firewall.core.io.zone import zone_reader
from firewall.errors import FirewallError
from sharing import share
from system import read, refuse, run, suggest

NAME, PATH = "org.fedoraproject.FirewallD1", "/org/fedoraproject/FirewallD1"
FOLDERS = "/usr/lib/firewalld", "/etc/firewalld"  # the later one wins


def connect() -> "dbus.Bus | None":
    try:
        found = dbus.SystemBus()
    except dbus.DBusException:  # without the bus, the daemon cannot run
        return None
    return found if found.name_has_owner(NAME) else None


bus = connect()
IS_RUNNING = bus is not None


def unwrap(value: object) -> object:
    if isinstance(value, dict):
        return {str(key): unwrap(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return (list if isinstance(value, list) else tuple)(map(unwrap, value))
    return str(value) if isinstance(value, str) else value


def call(method: str, *arguments: object, path: str = PATH) -> object:
    """Calls a method, such as zone.getZones. It waits as long as a reload of many rules may take."""
    interface, _, name = f"{NAME}.{method}".rpartition(".")
    return unwrap(bus.call_blocking(NAME, path, interface, name, None, arguments, timeout=600))


@share
def check_state() -> None:
    if IS_RUNNING and bus.call_blocking(NAME, PATH, dbus.PROPERTIES_IFACE, "Get", "ss", (NAME, "state"), timeout=600) == "FAILED":
        refuse("firewalld could not load its configuration: correct what firewall-offline-cmd --check-config names, and restart it")


def read_setting(name: str, default: str) -> str:
    lines = (line.partition("=") for line in read("/etc/firewalld/firewalld.conf").splitlines())
    return next((value.strip() for key, _, value in lines if key.strip() == name and value.strip()), default)


@share
def list_files(kind: str) -> dict:
    """Returns the directory of each zone or service."""
    directories = [f"{folder}/{kind}s" for folder in FOLDERS if os.path.isdir(f"{folder}/{kind}s")]
    return {name[:-4]: directory for directory in directories for name in os.listdir(directory) if name.endswith(".xml")}


def check_name(kind: str, name: str) -> None:
    known, path = list_files(kind), f"/etc/firewalld/{kind}s/{name}.xml"
    if name not in known:
        refuse(f'firewalld has no {kind} "{name}": ' + suggest(name, list(known), f"firewall-cmd --get-{kind}s lists them, and the file {path} would add it"), "path " + path)


def read_file(kind: str, name: str, reader: Callable) -> dict:
    directory = list_files(kind).get(name)
    try:
        return reader(name + ".xml", directory).export_config_dict() if directory else {}
    except FirewallError as error:
        return refuse(f"cannot read {directory}/{name}.xml: {error}")


def find_damage() -> str:
    """Returns a mistake in the file of a zone. With one, firewalld starts with its stock rules."""
    services = list_files("service")
    for name, directory in sorted(list_files("zone").items()):
        try:
            zone = zone_reader(name + ".xml", directory).export_config_dict()
        except FirewallError as error:
            return f"{directory}/{name}.xml: {error}"
        named = zone.get("services", []) + re.findall(r' service name="([^"]*)"', " ".join(zone.get("rules_str", [])))
        unknown = [service for service in named if service not in services]
        if unknown:
            return f'{directory}/{name}.xml: there is no service "{unknown[0]}"'
    return ""


class Layer:
    """The permanent or the running configuration. It reads a zone when it is first asked for it."""

    def __init__(self, is_running: bool) -> None:
        self.is_running, self.zones = is_running, {}
        self.names = call("zone.getZones") if is_running else sorted(list_files("zone"))
        self.default = call("getDefaultZone") if is_running else read_setting("DefaultZone", "public")

    def __getitem__(self, name: str) -> dict:
        """Returns the settings of a zone, which are empty for one that does not exist."""
        if name not in self.zones:
            is_asked = self.is_running and name in self.names
            self.zones[name] = call("zone.getZoneSettings2", name) if is_asked else {} if self.is_running else read_file("zone", name, zone_reader)
        return self.zones[name]


read_layer = share(Layer)


def find_flush() -> str:
    """Says so if the kernel has lost the rules, as after nft flush ruleset. The daemon does not notice that."""
    if read_setting("FirewallBackend", "nftables") != "nftables":
        return ""
    from nftables import Nftables
    code, output, _ = Nftables().cmd("list chain inet firewalld filter_INPUT")
    return "the kernel does not have its rules" if code != 0 or "jump" not in output else ""


def read_unit() -> str:
    return run("systemctl", "is-enabled", "firewalld.service")[1].strip()


def serve(verbs: dict) -> None:
    try:
        verbs[sys.argv[1]]()
    except dbus.DBusException as error:
        sys.exit("firewalld answers: " + error.get_dbus_message().split("\n")[0])
