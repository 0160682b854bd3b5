"""Predicts the zones of firewalld after changes to their rules."""
import os

from parts import Part, list_entries, make_entries, parse
from zones import Layer


def list_steps(layer: Layer, gains: set[Part], losses: set[Part]) -> list[tuple[str, str, str, object]]:
    """Returns the verb, the zone, the key and the value of each entry that goes or comes. The rest of a range comes again."""
    steps, rest = [], set()
    for zone in sorted({part.zone for part in losses}):
        for key, value, parts in list_entries(zone, layer[zone]):
            if parts & losses:
                steps.append(("remove", zone, key, value))
                rest |= parts - losses
    return steps + [("add", *entry) for entry in make_entries(gains | rest)]


def foresee(layer: Layer, gains: set[Part], losses: set[Part]) -> None:
    for verb, zone, key, value in list_steps(layer, gains, losses):
        others = [other for other in layer[zone].get(key, []) if other != value]
        layer[zone][key] = others + [value] * (verb == "add")


def read_planned(is_running: bool) -> Layer:
    """Returns the running or the permanent configuration, with the changes of the earlier rules of a plan."""
    layer = Layer(is_running)
    for line in os.environ.get("SETTLE_AHEAD", "").splitlines():
        parts = parse([line[1:]])
        if line[0] == "+":
            foresee(layer, parts, set())
        else:
            foresee(layer, set(), parts)
    return layer
