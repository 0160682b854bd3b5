#!/usr/bin/python3 -I
"""The alerts for fail2ban, which logins.sh passes on.

The first argument names the question. On a fault, the script prints what to do, and exits 1.
"""

from __future__ import annotations

import ipaddress
import os
import subprocess
import sys

STRANGER = "192.0.2.1"


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, errors="replace")


def ask_jail(setting: str) -> set[str]:
    """Returns the words of a setting of the running jail sshd.

    If the jail does not run, it ends the script with exit code 0, because the check fail2ban tells of that.
    """
    answer = run("fail2ban-client", "get", "sshd", setting)
    if answer.returncode != 0:
        sys.exit(0)
    return set(answer.stdout.replace(",", " ").split())


def test_configuration() -> None:
    answer = run("fail2ban-client", "--test")
    if answer.returncode != 0:
        errors = [line.partition("ERROR")[2].strip() for line in answer.stderr.splitlines() if "ERROR" in line]
        reason = errors[0] if errors else "see fail2ban-client --test"
        sys.exit(f"fail2ban cannot use a jail: {reason}")


def test_log_level() -> None:
    # sshd -T needs a port if a block matches LocalPort. No block names this port.
    settings = run("/usr/sbin/sshd", "-T", "-C", "lport=1").stdout.lower().splitlines()
    for level in ("silent", "quiet", "fatal", "error"):
        if f"loglevel {level}" in settings:
            sys.exit("sshd logs no failed login for fail2ban; raise its LogLevel to INFO")


def test_filter() -> None:
    # An edited filter outlasts an upgrade, after which sshd may log under another name.
    daemon = "sshd-session" if os.path.exists("/usr/lib/openssh/sshd-session") else "sshd"
    failed_login = f"Jan 1 00:00:00 host {daemon}[1]: Invalid user a from {STRANGER} port 1"
    found = run("fail2ban-regex", "-o", "ip", failed_login, "sshd").stdout.split()
    if STRANGER not in found:
        sys.exit("fail2ban does not recognise a failed login; see the files sshd.* in /etc/fail2ban/filter.d")


def test_bans() -> None:
    """Fails when the firewall lacks an address that fail2ban has banned."""
    if "iptables-multiport" not in ask_jail("actions"):
        return  # another action keeps its bans elsewhere
    missing = ask_jail("banip")
    for program, prefix in (("/usr/sbin/iptables", "/32"), ("/usr/sbin/ip6tables", "/128")):
        rules = run(program, "-w", "-S", "f2b-sshd").stdout
        missing -= {word.removesuffix(prefix) for word in rules.split()}
    if missing:
        missing &= ask_jail("banip")  # a ban may have ended meanwhile
    if missing:
        sys.exit(f"fail2ban could not ban {min(missing)}; see /var/log/fail2ban.log, and restart fail2ban")


def test_never_ban(addresses: list[str]) -> None:
    spared = ask_jail("ignoreip")
    for address in addresses:
        network = ipaddress.ip_network(address, strict=False)
        if network.prefixlen == 0:
            continue  # jail.j2 leaves it out
        spellings = {str(network), str(network.network_address)}
        if spared.isdisjoint(spellings):
            sys.exit(
                f"fail2ban would ban {address}; "
                "see grep -r ^ignoreip /etc/fail2ban, and delete the line that overrides baseline.local"
            )


def main(question: str, *arguments: str) -> None:
    if question == "jails":
        test_configuration()
        test_log_level()
        test_filter()
        test_bans()
    elif question == "never_ban":
        test_never_ban(list(arguments))
    else:
        sys.exit(f"unknown question: {question}")


if __name__ == "__main__":
    main(*sys.argv[1:])
