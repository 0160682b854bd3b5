"""The type ufw: the switch and the default policies."""
import os
import sys

from firewall import IPTABLES, POLICIES, RULES, list_versions, read_rules, read_settings, ufw
from lockout import note_lockout, refuse_lockout
from order import take_plan
from system import prop, read, run

CHAINS = {"incoming": "INPUT", "outgoing": "OUTPUT", "routed": "FORWARD"}
PREFIXES = {4: "ufw", 6: "ufw6"}
settings = read_settings()
current = {name: POLICIES.get(settings.get(f"DEFAULT_{chain}_POLICY", "").upper(), "") for name, chain in CHAINS.items()}
current.update(enabled=str(settings.get("ENABLED", "").lower() == "yes").lower(), logging=settings.get("LOGLEVEL", "low").lower())
changed = [name for name in current if prop(name) not in (None, current[name])]


def start_listing(program: str) -> int:
    """Starts iptables, and returns the pipe with its rules. The module subprocess takes longer to load than this to run."""
    reading, writing = os.pipe()
    if os.fork() == 0:
        try:
            os.dup2(writing, 1)
            os.execvp(program, [program, "--wait", "--list-rules"])
        finally:
            os._exit(1)
    os.close(writing)
    return reading


def list_faults() -> list:
    """Returns how the kernel lets more pass than the files say. Another program may have flushed it, or the service may be stopped."""
    faults = []
    for version, pipe in [(version, start_listing(IPTABLES[version])) for version in list_versions(settings)]:
        kernel, stored, prefix = "\n" + read(pipe), read(RULES[version]), PREFIXES[version]
        if version == 6 and not kernel.strip():  # ufw goes on without ip6tables too
            continue
        for name, chain in CHAINS.items():
            if name == "routed" and prop(name) is None:  # container engines manage this chain
                continue
            appended = f"\n-A {prefix}-user-{chain.lower()} "
            if f"\n-A {chain} -j {prefix}-before-{chain.lower()}\n" not in kernel or kernel.count(appended) < stored.count(appended):
                faults.append(f"the kernel does not have its rules for IPv{version}")
            elif current[name] == "deny" and f"\n-P {chain} DROP\n" not in kernel:
                faults.append(f"the kernel's policy for {chain} is ACCEPT for IPv{version}")
    return sorted(set(faults))


def read_unit() -> str:
    """Returns "disabled" or "masked" if systemd does not start the firewall at boot."""
    if not os.path.isdir("/run/systemd/system") or os.path.islink("/etc/systemd/system/multi-user.target.wants/ufw.service") and not os.path.islink("/etc/systemd/system/ufw.service"):
        return ""
    state = run("systemctl", "is-enabled", "ufw.service")[1].strip()
    return state if state in ("disabled", "masked") else ""


def get() -> None:
    print("ensure=present\n@same=name\n@gate=")
    for name, value in current.items():
        print(f"{name}={value}")
    if prop("enabled") == "false":
        return
    faults = list_faults() if current["enabled"] == "true" else []
    for fault in faults:
        print("@drift=" + fault)
    unit = read_unit()
    if unit == "disabled":
        print("@drift=it does not start at boot")
    elif unit == "masked":
        print("@unmet=ufw.service is masked, so it does not start the firewall at boot: run systemctl unmask ufw")
    filters = current["enabled"] == "true" and not faults
    rules = {version: take_plan(version, read_rules(version)[1]) for version in list_versions(settings)}
    if filters and prop("force") != "true":
        note_lockout((rules, current["incoming"]))
    if changed or not filters:
        before = (rules, current["incoming"]) if filters else ({version: [] for version in rules}, "allow")
        refuse_lockout(before, (rules, prop("incoming") or current["incoming"]), filters)


def attach() -> None:
    """ufw jumps to its chains only when it creates them, so it does not repair iptables --flush."""
    for version, program in IPTABLES.items():
        for chain in CHAINS.values():
            for stage in "before-logging", "before", "after", "after-logging", "reject", "track":
                jump = (chain, "--jump", f"{PREFIXES[version]}-{stage}-{chain.lower()}")
                if not run(program, "--wait", "--check", *jump)[0]:
                    run(program, "--wait", "--append", *jump)


def change() -> None:
    # A change of a policy loads the rules again, so a firewall that is to be off goes off first.
    stalled = current["enabled"] == "true" and list_faults()
    if prop("enabled") == "false" or stalled:
        ufw("disable")
    for name in changed:
        if name in CHAINS:
            ufw("default", prop(name), name)
            current[name] = prop(name)
        elif name == "logging":
            ufw("logging", prop(name))
    if prop("enabled") == "false":
        return
    if "enabled" in changed or stalled:
        ufw("--force", "enable")
    if list_faults():
        attach()
    if read_unit() == "disabled":
        succeeded, output = run("systemctl", "enable", "--quiet", "ufw.service")
        if not succeeded:
            sys.exit(output.strip())


get() if sys.argv[1] == "get" else change()
