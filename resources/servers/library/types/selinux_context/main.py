"""The type selinux_context. Its object is the local rule. Of the local rules that match a path, the last one counts."""
import os
import pwd
import re
import warnings
from typing import NamedTuple

import selinux
import semanage
from labels import KINDS, find_stem, read_types, restorecon
from store import IS_ON, IS_PRESENT, list_records, resolve_type, serve
from system import prop, read, refuse

TARGET, KIND = prop("target"), prop("kind")
STEM = find_stem(TARGET)
RELABELS = IS_ON and prop("relabel") == "true"
VITAL = ["/", "/etc", "/etc/passwd", "/etc/shadow", "/etc/pam.d/sshd", "/etc/ssh/sshd_config", "/etc/ssh/ssh_host_ed25519_key", "/etc/selinux/config", "/usr", "/usr/bin/bash",
         "/usr/bin/sudo", "/usr/sbin/sshd", "/usr/lib", "/usr/lib64", "/usr/lib/systemd/systemd", "/var", "/var/lib", "/var/log", "/run", "/dev", "/tmp", "/home"]


class Rule(NamedTuple):
    target: str
    kind: str
    setype: str

    def hides(self, other: "Rule") -> bool:
        """Returns whether the rule is the wider one, and takes paths from the other if it comes later."""
        stem = find_stem(other.target)
        if len(stem) <= len(find_stem(self.target)) or "any" not in (self.kind, other.kind) and self.kind != other.kind:
            return False
        try:
            return stem != other.target and all(re.fullmatch(self.target, path) for path in (stem, stem + "/x"))  # a plain path always wins
        except re.error:  # PCRE knows more than Python
            return False


def read_rule(record: object) -> Rule:
    context = semanage.semanage_fcontext_get_con(record)
    kind = list(KINDS)[semanage.semanage_fcontext_get_type(record)]
    return Rule(semanage.semanage_fcontext_get_expr(record), kind, semanage.semanage_context_get_type(context) if context else "<<none>>")


def find_rule(rules: list) -> "Rule | None":
    return next((rule for rule in rules if rule[:2] == (TARGET, KIND)), None)


def list_hiding(rules: list, mine: Rule) -> list:
    return [rule for rule in rules[rules.index(mine):] if rule.hides(mine) and rule.setype != mine.setype]


def list_vital() -> list:
    """Returns the paths of the rule that a boot or a login needs."""
    homes = [user.pw_dir for user in pwd.getpwall() if os.path.exists(user.pw_dir + "/.ssh/authorized_keys")]
    keys = [home + "/.ssh/authorized_keys" for home in homes]
    return [path for path in VITAL + keys if re.fullmatch(TARGET, path) and (KIND == "any" or os.path.exists(path) and KINDS[KIND][1](os.stat(path).st_mode))]


def check_target() -> None:
    """Refuses a rule that SELinux would never apply."""
    warnings.simplefilter("error", FutureWarning)  # Python reads [[:digit:]] otherwise than PCRE
    try:
        re.compile(TARGET)
    except (re.error, FutureWarning) as error:
        refuse(f"cannot read the target as a regular expression: {str(error).lower()}")
    for line in (read(selinux.selinux_file_context_subs_path()) + "\n" + read(selinux.selinux_file_context_subs_dist_path())).splitlines():
        words = line.split()
        if IS_PRESENT and len(words) == 2 and re.match(re.escape(words[0]) + r"(/|\(/|$)", TARGET):
            refuse(f"the policy labels {words[0]} like {words[1]}: write the target as {words[1]}{TARGET[len(words[0]):]}")
    directory = STEM if TARGET[len(STEM):].startswith("(/") else os.path.dirname(STEM)
    if IS_PRESENT and os.path.realpath(directory) != os.path.normpath(directory):
        print(f"@note={directory} leads to {os.path.realpath(directory)}, and SELinux labels a file by its real path")


def guard_logins(wanted: "str | None") -> None:
    vital = list_vital()
    if vital:
        print("@gate=")
    harmed = [path for path in vital if wanted != "ssh_home_t" or path in VITAL]
    if harmed and IS_PRESENT and prop("force") != "true":
        refuse(f"the rule also matches {harmed[0]}, which a boot or a login needs with its own label: make the target narrower, or set force: true")


def report_change(wanted: "str | None") -> None:
    guard_logins(wanted)
    if RELABELS and restorecon(list(read_types(TARGET, KIND)), "-n"):
        print("@lasting=its files have labels that the previous policy would not give back")


def get() -> None:
    check_target()
    rules = list_records(semanage.semanage_fcontext_list_local, read_rule)
    found, wanted = find_rule(rules), prop("setype")
    if IS_PRESENT and not (found and found.setype == wanted):
        wanted = resolve_type(wanted, "file", "file_type", "device_node")
    if not found:
        print("ensure=absent")
        return report_change(wanted) if IS_PRESENT else None
    if found.setype == "<<none>>":
        print("@lasting=the previous rule had no type")
    if not IS_PRESENT or found.setype != wanted:
        print(f"ensure=present\nsetype={found.setype}")
        return report_change(wanted)
    print("ensure=present\n@same=setype")
    drifts = [f"the later rule for {rule.target} hides it" for rule in list_hiding(rules, found)[:1]]
    if RELABELS and restorecon([path for path, setype in read_types(TARGET, KIND).items() if setype != wanted], "-n"):
        drifts.append("files have another label")
    if drifts:
        print("\n".join("@drift=" + text for text in drifts))
        guard_logins(wanted)


def store(rules: list, found: "Rule | None") -> None:
    """Writes the rule in one transaction, and moves the narrower ones after it."""
    import seobject
    contexts, letter = seobject.fcontextRecords(), KINDS[KIND][0]
    if not IS_PRESENT:
        return contexts.delete(TARGET, letter)
    contexts.start()
    in_policy = semanage.semanage_fcontext_exists(contexts.sh, make_key(contexts.sh, TARGET, KIND))[1]
    if found or in_policy:
        contexts.modify(TARGET, prop("setype"), letter, "", "")
    else:
        contexts.add(TARGET, prop("setype"), letter)
    mine = Rule(TARGET, KIND, prop("setype"))
    if not found or list_hiding(rules, found):
        for rule in [mine] + [rule for rule in rules if mine.hides(rule)]:
            key = make_key(contexts.sh, rule.target, rule.kind)
            record = semanage.semanage_fcontext_query_local(contexts.sh, key)[1]
            semanage.semanage_fcontext_del_local(contexts.sh, key)
            semanage.semanage_fcontext_modify_local(contexts.sh, key, record)
    contexts.finish()


def make_key(handle: object, target: str, kind: str) -> object:
    return semanage.semanage_fcontext_key_create(handle, target, list(KINDS).index(kind))[1]


def change() -> None:
    rules = list_records(semanage.semanage_fcontext_list_local, read_rule)
    found = find_rule(rules)
    changes = not (IS_PRESENT and found and found.setype == prop("setype"))
    if changes or list_hiding(rules, found):
        store(rules, found)
    if RELABELS:
        types = read_types(TARGET, KIND)
        former = found.setype if found and changes else None
        lines = restorecon([path for path in types if types[path] == former], "-F") + restorecon([path for path in types if types[path] != former])
        print("\n".join(lines[:20] + [f"and {len(lines) - 20} more"] * (len(lines) > 20)))


serve(get, change)
