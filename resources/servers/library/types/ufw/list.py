"""Lists the firewall, unless it is as its package or the image left it."""
import json
import re
from hashlib import md5

from firewall import POLICIES, is_new, read_settings
from system import read, run

DEFAULTS, SWITCH = "/etc/default/ufw", "/etc/ufw/ufw.conf"
SHIPPED = {"incoming": ("INPUT", "DROP"), "outgoing": ("OUTPUT", "ACCEPT"), "routed": ("FORWARD", "DROP")}
settings, original, properties = read_settings(), read(DEFAULTS), {}
for name, (chain, shipped) in SHIPPED.items():
    key = f"DEFAULT_{chain}_POLICY"
    original = re.sub(f"(?m)^{key}=.*", f'{key}="{shipped}"', original)
    if settings.get(key, shipped).upper() != shipped:
        properties[name] = POLICIES.get(settings[key].upper())
if settings.get("LOGLEVEL", "low").lower() != "low":
    properties["logging"] = settings["LOGLEVEL"].lower()

# Another edit, such as IPV6=no, needs the file itself.
has_only_policies = md5(original.encode(errors="surrogateescape")).hexdigest() in run("dpkg-query", "-Wf", "${Conffiles}", "ufw")[1]
print(json.dumps({"paths": [SWITCH, DEFAULTS] if has_only_policies else [SWITCH]}))
is_enabled = settings.get("ENABLED", "").lower() == "yes"
if (is_enabled or properties) and is_new(DEFAULTS, SWITCH):
    print(json.dumps({"name": "firewall", "properties": {"enabled": is_enabled, **properties}, "packages": ["ufw"]}))
