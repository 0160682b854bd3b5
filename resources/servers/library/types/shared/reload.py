"""Reloads firewalld, and finds what that drops: what another program or an admin has added only to the running configuration."""
from typing import Iterator

from admission import refuse_lockout
from system import refuse, require
from zones import PATH, Layer, call, find_flush

CONFIG = PATH + "/config"


def list_extras(where: str, running: dict, stored: dict) -> Iterator[str]:
    for key, value in running.items():
        if isinstance(value, list):
            yield from (f"{'/'.join(item) if isinstance(item, tuple) else item} in {where}" for item in value if item not in stored.get(key, []))
        elif key in ("masquerade", "forward", "icmp_block_inversion") and bool(value) != bool(stored.get(key)):
            yield f"the setting {key} of {where}"


def list_managed() -> list:
    """Returns the interfaces whose zone NetworkManager restores."""
    from firewall.core.fw_nm import nm_get_bus_name, nm_get_interfaces
    return nm_get_interfaces() if nm_get_bus_name() else []


def list_losses(running: Layer, stored: Layer) -> Iterator[str]:
    for name in running.names:
        interfaces = running[name].get("interfaces", [])
        kept = interfaces if name == running.default or not interfaces else stored[name].get("interfaces", []) + list_managed()
        if name in stored.names:  # else its file was removed
            yield from list_extras("the zone " + name, running[name], {**stored[name], "interfaces": kept})
    for name in set(call("policy.getPolicies")) & set(call("config.getPolicyNames", path=CONFIG)):
        settings = call("config.policy.getSettings", path=call("config.getPolicyByName", name, path=CONFIG))
        yield from list_extras("the policy " + name, call("policy.getPolicySettings", name), settings)
    for name in set(call("ipset.getIPSets")) & set(call("config.getIPSetNames", path=CONFIG)):
        entries = call("config.ipset.getEntries", path=call("config.getIPSetByName", name, path=CONFIG))
        yield from list_extras("the ipset " + name, {"entries": call("ipset.getEntries", name)}, {"entries": entries})
    for method in "getAllChains", "getAllRules", "getAllPassthroughs":
        permanent = call("config.direct." + method, path=CONFIG)
        yield from ("a direct rule" for entry in call("direct." + method) if entry not in permanent)


def check_reload(why: str) -> None:
    running, stored = Layer(True), Layer(False)
    for loss in list_losses(running, stored):
        refuse(f"{why}, and a reload would drop {loss}, which is not permanent: make it permanent to keep it, or run firewall-cmd --reload to drop it")
    refuse_lockout(running, stored, " with the reload")


def reload(why: str) -> None:
    check_reload(why)
    load_files()


def reload_on_request() -> None:
    """Only names the losses: a rule that has left a file looks like one that was never permanent."""
    running, stored = Layer(True), Layer(False)
    refuse_lockout(running, stored, " with the reload")
    losses = list(list_losses(running, stored))
    load_files()
    if losses:
        more = f" and {len(losses) - 5} more" if len(losses) > 5 else ""
        print(f"@note=the reload has dropped what the files lack: {', '.join(losses[:5])}{more}")


def load_files() -> None:
    if find_flush():  # a reload fails on the missing table
        require("systemctl", "restart", "firewalld.service")
        require("firewall-cmd", "--state")
    else:
        call("reload")
