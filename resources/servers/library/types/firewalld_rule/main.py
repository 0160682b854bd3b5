"""The type firewalld_rule. It changes the running and the permanent configuration one by one, so it needs no reload.

An undo passes as running and permanent the parts that each of them had."""
import os
from ipaddress import ip_network

from parts import join, list_entries, list_objects, make_entries, make_parts, parse, spell
from planned import foresee, list_steps, read_planned
from sharing import leave_to_get
from system import prop, refuse, require
from zones import IS_RUNNING, PATH, Layer, call, check_name, check_state, find_flush, read_layer, read_unit, serve

ZONE, IS_PRESENT, IS_UNDO = prop("zone"), prop("ensure") == "present", prop("permanent") is not None
METHODS = {"services": "Service", "ports": "Port", "sources": "Source", "rules_str": "RichRule"}
OPTIONS = {"services": "service", "ports": "port", "sources": "source", "rules_str": "rich-rule"}


def list_items(name: str) -> list:
    return (prop(name) or "").splitlines()


def read_sources() -> list:
    try:
        return [str(ip_network(source, strict=False)) for source in list_items("source")]
    except ValueError as error:
        return refuse(f"cannot read source: {error}")


def read_declared() -> set:
    ports = [port if "/" in port else f"{port}/{prop('protocol')}" for port in list_items("port")]
    named = [("service", name) for name in list_items("service")] + [("port", port) for port in ports]
    if prop("service") is None and prop("port") is None:
        return {part for source in read_sources() for part in make_parts(ZONE, "source", source)}
    sources = [""] if prop("source") is None else read_sources()
    return {part for kind, name in named for source in sources for part in make_parts(ZONE, kind, name, source)}


def read_parts(layer: Layer, zone: str) -> set:
    return {part for _, _, parts in list_entries(zone, layer[zone]) for part in parts}


class Side:
    """The permanent or the running configuration: what it has of the rule, and what it has to gain and to lose."""

    def __init__(self, is_running: bool) -> None:
        self.layer, self.name = read_layer(is_running), "running" if is_running else "permanent"
        # A source belongs to one zone.
        rivals = {part._replace(zone=zone) for part in declared if part.kind == "source" and (IS_PRESENT or IS_UNDO) for zone in self.layer.names}
        self.has = {part for zone in {part.zone for part in declared | rivals} for part in read_parts(self.layer, zone)} & (declared | rivals)
        wanted = parse(list_items(self.name)) if IS_UNDO else declared if IS_PRESENT else spared
        self.gains = wanted - self.has if IS_PRESENT or IS_UNDO else set()
        self.losses = self.has - wanted


declared = read_declared()
spared = parse(os.environ.get("SETTLE_SPARE", "").splitlines())


def list_sides() -> list:
    return [Side(False)] + ([Side(True)] if IS_RUNNING else [])


def guard(side: Side) -> None:
    """Refuses to close ssh. In a plan, the earlier rules have not been applied yet."""
    from admission import refuse_lockout
    before, after = read_planned(side.layer.is_running), read_planned(side.layer.is_running)
    foresee(after, side.gains, side.losses)
    refuse_lockout(before, after, "" if side.layer.is_running else " at the next boot")


def find_need_to_reload(sides: list) -> str:
    """The daemon reads a new file of a zone or a service only in a reload, and cannot change rules that the kernel has lost."""
    gains = sides[-1].gains
    if not IS_RUNNING or not (gains or sides[-1].losses):
        return ""
    services = {part.name for part in gains if part.kind == "service"}
    unknown = [f"zone {zone}" for zone in {part.zone for part in gains} - set(sides[-1].layer.names)]
    unknown += [f"service {name}" for name in services - set(call("listServices") if services else [])]
    return f"the daemon does not know the {min(unknown)} yet" if unknown else find_flush()


def report_state(sides: list) -> None:
    stored, running = sides[0], sides[-1]  # a daemon that is off would start with the permanent configuration
    exists = declared <= stored.has if IS_PRESENT and not IS_UNDO else IS_PRESENT or any(side.gains or side.losses for side in sides)
    lines = ["ensure=" + ("present" if exists else "absent"), "@gate=", "@former=permanent=", "@former=running="]
    lines += ["@object=" + name for name in list_objects(declared - spared, not IS_PRESENT)]
    lines += ["@found=" + name for name in list_objects(declared & stored.has, False) if IS_PRESENT]
    lines += [f"@former={name}={text}" for name, side in (("permanent", stored), ("running", running)) for text in spell(side.has)]
    for side in sides if exists and IS_PRESENT else []:
        lines += [f"@drift=the {side.name} configuration lacks {text.partition(' ')[2]}" for text in spell(side.gains)]
        lines += [f"@drift=the {side.name} configuration has {part.kind} {part.name} in the zone {part.zone}" for part in join(side.losses)]
    if IS_PRESENT and not exists:
        lines += [f"@note={part.name} leaves the zone {part.zone}" for part in sorted(stored.losses | running.losses)]
    print("\n".join(lines))


def note_unused(layer: Layer) -> None:
    """The zone public is only the usual default."""
    if ZONE == "public" != layer.default and all(part.kind != "source" for part in declared) and not (layer[ZONE].get("interfaces") or layer[ZONE].get("sources")):
        print(f"@note=no packet reaches the zone public, because the default zone is {layer.default}: write zone: {layer.default}")


def get() -> None:
    check_state()
    if IS_PRESENT:
        check_name("zone", ZONE)
        for name in list_items("service"):
            check_name("service", name)
    sides = list_sides()
    if any(side.gains or side.losses for side in sides):
        leave_to_get()
    report_state(sides)
    if IS_PRESENT:
        note_unused(sides[-1].layer)
    reloads = find_need_to_reload(sides)
    if reloads:
        from reload import check_reload
        check_reload(reloads)
    for side in reversed(sides):
        may_close = side.losses or any(part.kind == "source" for part in side.gains)
        if may_close and (IS_RUNNING or read_unit() == "enabled"):
            guard(side)
    for sign, parts in ("-", sides[0].losses | sides[-1].losses), ("+", sides[0].gains | sides[-1].gains):
        for text in spell(parts):
            print(f"@leaves={sign}{text}")


def change_online(side: Side) -> None:
    """The daemon takes a part of a range out by itself, so the other ports stay open meanwhile."""
    steps = []
    for zone in sorted({part.zone for part in side.losses}):
        for key, value, parts in list_entries(zone, side.layer[zone]):
            if parts & side.losses:
                steps += [("remove", *entry) for entry in (make_entries(parts & side.losses) if key == "ports" else [(zone, key, value)])]
    steps += [("add", *entry) for entry in make_entries(side.gains)]
    for verb, zone, key, value in steps:
        arguments = value if key == "ports" else (value,)
        if side.layer.is_running:
            timeout = (0,) if verb == "add" and key != "sources" else ()
            call(f"zone.{verb}{METHODS[key]}", zone, *arguments, *timeout)
        else:
            call(f"config.zone.{verb}{METHODS[key]}", *arguments, path=call("config.getZoneByName", zone, path=PATH + "/config"))


def change_offline(side: Side) -> None:
    calls = {}
    for verb, zone, key, value in list_steps(side.layer, side.gains, side.losses):
        option = "remove-service-from-zone" if (verb, key) == ("remove", "services") else f"{verb}-{OPTIONS[key]}"
        calls.setdefault((zone, option), []).append(f"--{option}={'/'.join(value) if key == 'ports' else value}")
    for (zone, _), options in calls.items():  # the program takes one kind of option at a time
        require("firewall-offline-cmd", "--zone=" + zone, *options)


def change() -> None:
    sides = list_sides()
    reloads = find_need_to_reload(sides)
    if reloads:
        from reload import reload
        reload(reloads)
        sides = list_sides()
    for side in reversed(sides):  # what the kernel refuses is not stored
        (change_online if IS_RUNNING else change_offline)(side)


serve({"get": get, "set": change, "remove": change})
