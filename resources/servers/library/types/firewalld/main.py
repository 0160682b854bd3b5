"""The type firewalld: the daemon and the default zone. An undo passes as boot whether the unit was enabled."""
import os

from admission import note_lockout, refuse_lockout
from planned import read_planned
from reload import check_reload, reload, reload_on_request
from system import prop, refuse, require
from zones import IS_RUNNING, Layer, call, check_name, check_state, find_damage, find_flush, read_unit, serve

RUNS, ZONE = prop("enabled") == "true", prop("default_zone")
BOOTS = (prop("boot") or prop("enabled")) == "true"
stored, unit = Layer(False), read_unit()
running = Layer(True) if IS_RUNNING else None
boots = unit == "enabled"


def find_need_to_reload() -> str:
    if not (RUNS and running):
        return ""
    if ZONE and ZONE not in running.names:
        return f"the daemon does not know the zone {ZONE} yet"
    return find_flush()


def with_zone(is_running: bool) -> Layer:
    layer = read_planned(is_running)
    layer.default = ZONE or layer.default
    return layer


def guard(reloads: str) -> None:
    if reloads:
        check_reload(reloads)
    if RUNS and (not running or ZONE not in (None, running.default)):
        refuse_lockout(running, with_zone(IS_RUNNING and not reloads))
    elif running and prop("enabled") != "false":  # settle also asks a firewall that is not declared
        note_lockout(running, stored)
    if BOOTS and running and (not boots or ZONE not in (None, stored.default)):
        refuse_lockout(stored if boots else None, with_zone(False), " at the next boot")


def note_damage() -> None:
    damage = find_damage()
    if damage:
        print("@lockout_later=firewalld would start without its rules: " + damage)


def get() -> None:
    print(f"ensure=present\n@same=name\n@gate=\nenabled={str(IS_RUNNING).lower()}\ndefault_zone={stored.default}\n@former=boot={str(boots).lower()}")
    if running and "SETTLE_SECOND_LOOK" in os.environ and prop("force") != "true":
        note_damage()
    if ZONE:
        check_name("zone", ZONE)
    if RUNS:
        check_state()
    if unit.startswith("masked") and (RUNS or BOOTS):
        refuse("firewalld.service is masked: run systemctl unmask firewalld, or declare the service with masked: false")
    if boots != BOOTS and RUNS == IS_RUNNING:
        print("@drift=it starts at boot" if boots else "@drift=it does not start at boot")
    if RUNS and running and ZONE == stored.default != running.default:
        print("@drift=the daemon has the default zone " + running.default)
    reloads = find_need_to_reload()
    if reloads:
        print("@drift=" + reloads)
    guard(reloads)


def change() -> None:
    if running and not RUNS:
        require("systemctl", "stop", "firewalld.service")
    if RUNS and not running:  # with a mistake in any file, the daemon would start with the stock rules
        require("firewall-offline-cmd", "--check-config")
    reloads = find_need_to_reload()
    if reloads:
        reload(reloads)
    if ZONE and RUNS and running and ZONE != call("getDefaultZone"):
        call("setDefaultZone", ZONE)
    elif ZONE and ZONE != stored.default:
        require("firewall-offline-cmd", "--set-default-zone=" + ZONE)
    if RUNS and not running:
        require("systemctl", "start", "firewalld.service")
        require("firewall-cmd", "--state")  # the unit is up before the rules are
    if boots != BOOTS:
        require("systemctl", "enable" if BOOTS else "disable", "--quiet", "firewalld.service")


def refresh() -> None:
    if running:
        reload_on_request()


serve({"get": get, "set": change, "refresh": refresh})
