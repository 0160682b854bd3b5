"""The type ufw: the switch and the default policies."""
import os
import sys

from firewall import POLICIES, list_versions, prop, read_rules, read_settings, refuse_lockout, run, ufw

CHAINS = {"incoming": "INPUT", "outgoing": "OUTPUT", "routed": "FORWARD"}
settings = read_settings()
current = {name: POLICIES.get(settings.get(f"DEFAULT_{chain}_POLICY", "").upper(), "") for name, chain in CHAINS.items()}
current.update(enabled=str(settings.get("ENABLED", "").lower() == "yes").lower(), logging=settings.get("LOGLEVEL", "low").lower())
changed = [name for name in current if prop(name) not in (None, current[name])]


def is_loaded():
    """Another program may have flushed the rules, or the service may be stopped."""
    return os.system("iptables --wait --check INPUT --jump ufw-before-input 2>/dev/null") == 0


def get():
    print("ensure=present\n@same=name")
    for name, value in current.items():
        print(f"{name}={value}")
    if prop("enabled") == "false":
        return
    filters = current["enabled"] == "true" and is_loaded()
    if current["enabled"] == "true" and not filters:
        print("@drift=the kernel does not have its rules")
    if changed or not filters:
        rules = {version: read_rules(version)[1] for version in list_versions(settings)}
        before = (rules, current["incoming"]) if filters else ({version: [] for version in rules}, "allow")
        refuse_lockout(before, (rules, prop("incoming") or current["incoming"]))


def attach():
    """ufw jumps to its chains only when it creates them, so it does not repair iptables --flush."""
    for program in "iptables", "ip6tables":
        for chain in CHAINS.values():
            for stage in "before-logging", "before", "after", "after-logging", "reject", "track":
                jump = (chain, "--jump", f"ufw{'6' if program == 'ip6tables' else ''}-{stage}-{chain.lower()}")
                if not run(program, "--wait", "--check", *jump)[0]:
                    run(program, "--wait", "--append", *jump)


def change():
    # A change of a policy loads the rules again, so a firewall that is to be off goes off first.
    stalled = current["enabled"] == "true" and not is_loaded()
    if prop("enabled") == "false" or stalled:
        ufw("disable")
    for name in changed:
        if name in CHAINS:
            ufw("default", prop(name), name)
        elif name == "logging":
            ufw("logging", prop(name))
    if prop("enabled") == "true" and ("enabled" in changed or stalled):
        ufw("--force", "enable")
        if not is_loaded():
            attach()


get() if sys.argv[1] == "get" else change()
