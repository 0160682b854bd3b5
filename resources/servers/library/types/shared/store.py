"""Reads the policy store of SELinux through libsemanage. The program semanage first loads the whole policy, which only a change needs."""
import sys
from typing import Callable

import selinux
import semanage
from system import prop, refuse, suggest

IS_PRESENT = prop("ensure") == "present"
IS_ON = selinux.is_selinux_enabled() > 0


def list_records(function: Callable, read: Callable) -> list:
    """Returns what read makes of each record that a function of libsemanage lists."""
    handle = semanage.semanage_handle_create()
    if semanage.semanage_is_managed(handle) <= 0 or semanage.semanage_connect(handle) < 0:
        if not IS_PRESENT and not IS_ON:
            return []
        refuse("SELinux has no policy on this machine: install the package selinux-policy-targeted, or on Debian selinux-policy-default", "policy")
    code, records = function(handle)
    if code < 0:
        sys.exit("cannot read the policy store of SELinux")
    found = [read(record) for record in records]
    semanage.semanage_disconnect(handle)
    return found


def resolve_type(name: str, kind: str, *attributes: str) -> str:
    """Returns the type for which a name or an alias stands. It has to have one of the attributes."""
    import sepolicy
    known = [str(member) for attribute in attributes for found in sepolicy.info(sepolicy.ATTRIBUTE, attribute) for member in found["types"]]
    real = name if name in known else sepolicy.get_real_type_name(name)
    if real not in known:
        refuse(f'the policy has no {kind} type "{name}": ' + suggest(name, known, "install the package that brings it"), "type " + name)
    return real


def serve(get: Callable, change: Callable) -> None:
    """Runs the verb. semanage reports each mistake as a ValueError or an OSError."""
    try:
        get() if sys.argv[1] == "get" else change()
    except (ValueError, OSError) as error:
        sys.exit(str(error))
