"""The type selinux_port. Its object is the local entry, which comes before those of the policy."""
import semanage
from store import IS_PRESENT, list_records, resolve_type, serve
from system import prop, refuse

SSH = "ssh_port_t"
PROTOCOL = prop("protocol")
LOW, HIGH = (int(prop("port").split("-")[end]) for end in (0, -1))


def spell(low: int, high: int) -> str:
    return f"{low}/{PROTOCOL}" if low == high else f"{low}-{high}/{PROTOCOL}"


def read_entry(record: object) -> tuple:
    protocol = semanage.semanage_port_get_proto_str(semanage.semanage_port_get_proto(record))
    setype = semanage.semanage_context_get_type(semanage.semanage_port_get_con(record))
    return protocol, (semanage.semanage_port_get_low(record), semanage.semanage_port_get_high(record)), setype


def list_overlaps(function: object) -> dict:
    """Returns the types of the ranges that share a port with the declared one."""
    entries = list_records(function, read_entry)
    return {(low, high): setype for protocol, (low, high), setype in entries if protocol == PROTOCOL and low <= HIGH and LOW <= high}


def find_type(entries: dict, port: int) -> "str | None":
    ranges = [(high - low, setype) for (low, high), setype in entries.items() if low <= port <= high]
    return min(ranges)[1] if ranges else None


def guard_sshd(entries: dict) -> None:
    """sshd keeps the port that it has, so a wrong type would show only at its next start."""
    if SSH not in entries.values():
        return
    print("@gate=")
    if prop("force") == "true" or PROTOCOL != "tcp" or not IS_PRESENT and (LOW, HIGH) == (22, 22):  # there the policy says the same
        return
    from sshd import find_sshd
    for port in sorted({port for _, port in find_sshd() if LOW <= port <= HIGH and find_type(entries, port) == SSH}):
        refuse(f"sshd listens on port {port}, and could not start again without the type {SSH}: move sshd first, or set force: true")


def get() -> None:
    local = list_overlaps(semanage.semanage_port_list_local)
    found, wanted = local.get((LOW, HIGH)), prop("setype")
    print("@object=" + spell(LOW, HIGH))
    if not IS_PRESENT:
        print(f"ensure=present\nsetype={found}" if found else "ensure=absent")
        return guard_sshd(local) if found else None
    if wanted == SSH:
        print("@gate=")
    if found == wanted:
        return print(f"ensure=present\nsetype={found}")
    entries = local or list_overlaps(semanage.semanage_port_list)
    if not local and entries.get((LOW, HIGH), find_type(entries, LOW) if LOW == HIGH else None) == wanted:
        return print(f"ensure=present\nsetype={wanted}")
    wanted = resolve_type(wanted, "port", "port_type")
    if entries.get((LOW, HIGH)) == wanted:
        return print("ensure=present\n@same=setype")
    print(f"ensure=present\nsetype={found}" if found else "ensure=absent")
    for ports in set(local) - {(LOW, HIGH)}:
        refuse(f"the local entry for {spell(*ports)} overlaps it, which SELinux does not allow: declare that entry with ensure: absent first")
    if wanted != SSH:
        guard_sshd(entries)
    if not found and (LOW, HIGH) in entries:
        print(f"@note=the policy gives {spell(LOW, HIGH)} the type {entries[LOW, HIGH]}, and programs that need that type lose the port")


def change() -> None:
    exists = (LOW, HIGH) in list_overlaps(semanage.semanage_port_list)
    import seobject
    ports = seobject.portRecords()
    if not IS_PRESENT:
        ports.delete(prop("port"), PROTOCOL)
    else:
        (ports.modify if exists else ports.add)(prop("port"), PROTOCOL, "", prop("setype"))


serve(get, change)
