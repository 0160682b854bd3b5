"""The type selinux_boolean. Its object is the local setting, which a boolean with the wanted default does not need."""
import re

import selinux
import semanage
from store import IS_ON, IS_PRESENT, list_records, serve
from system import prop, read, refuse, require, suggest

NAME = selinux.selinux_boolean_sub(prop("name"))  # a policy keeps the former names of its booleans
GATES = r"ssh|login|^secure_mode|_home_dirs$|nis_enabled|ypbind|kerberos|polyinstantiation"


def list_values(function: object) -> dict:
    return dict(list_records(function, lambda record: (semanage.semanage_bool_get_name(record), "true" if semanage.semanage_bool_get_value(record) else "false")))


def read_running() -> "str | None":
    return {"1": "true", "0": "false"}.get(read("/sys/fs/selinux/booleans/" + NAME)[:1]) if IS_ON else None


def read_stored() -> str:
    """Returns the value at boot, which takes the whole policy."""
    known = list_values(semanage.semanage_bool_list)
    if NAME not in known:
        refuse(f'the policy has no boolean "{NAME}": ' + suggest(NAME, list(known), "getsebool -a lists them"), "boolean " + NAME)
    return known[NAME]


def get() -> None:
    local, running = list_values(semanage.semanage_bool_list_local).get(NAME), read_running()
    stored = local or (read_stored() if IS_PRESENT else None)
    exists = local is not None or IS_PRESENT and stored == prop("value")
    print(f"@object={NAME}\nensure=" + (f"present\nvalue={stored}" if exists else "absent"))
    if re.search(GATES, NAME):
        print("@gate=")
    if running:
        print("@former=running=" + running)
    if IS_PRESENT and running and stored == prop("value") and running != (prop("running") or stored):
        print(f"@drift=the kernel has {running}")
    if NAME == "secure_mode_policyload" and prop("value") == "true":
        print("@lasting=it forbids any further change of the policy")


def change() -> None:
    if not IS_PRESENT:
        import seobject
        seobject.booleanRecords().delete(NAME)
    stored = read_stored()
    if IS_PRESENT and stored != prop("value"):
        stored = prop("value")
        require("setsebool", "-P", NAME, stored)
    # The kernel keeps its value when it loads a policy. An undo knows the value that it had.
    wanted = prop("running") or stored
    if read_running() not in (None, wanted):
        require("setsebool", NAME, wanted)


serve(get, change)
