# Save this file as trusted/ed25519.py, beside issuer.public and outside the project.
# Replace broker.example.net. See "settle help choria".
"""Serves only the feature ed25519: it configures a server whose token settle signs."""
import json
import sys
from pathlib import Path

issuer = Path(__file__).with_name("issuer.public").read_text().strip()
request = json.load(sys.stdin)
directory = request["ed25519_pubkey"]["directory"]
json.dump({
    "configuration": {
        "identity": request["identity"],
        "plugin.choria.middleware_hosts": "nats://broker.example.net:4222",
        "plugin.choria.server.provision": "false",
        "plugin.security.provider": "choria",
        "plugin.security.choria.seed_file": f"{directory}/server.seed",
        "plugin.security.choria.token_file": f"{directory}/server.jwt",
        "plugin.security.issuer.names": "choria",
        "plugin.security.issuer.choria.public": issuer,
    },
    "action_policies": {"rpcutil.policy": "policy default deny\nallow\t*\tping\t*\t*\n"},
}, sys.stdout)
