#!/usr/bin/env python3
"""A helper in Python: the role is a fact, policies follow from it.

It serves the feature pki, for which it signs with work/ca.key, and the feature
ed25519, once you have set ISSUER. It defers a server with neither, because
Choria does not start without credentials.

Whatever goes wrong is an answer too: the server is left alone and asked about
again. Standard output is for the answer; what is printed elsewhere is logged.
"""
import json
import subprocess
import sys
from pathlib import Path

BROKER = "nats://broker.example.net:4222"
ISSUER = "0" * 64  # for ed25519: replace it with the public key from "choria jwt keys"


def sign(csr: str, identity: str) -> str:
    return subprocess.check_output([
        "openssl", "req", "-in", "/dev/stdin", "-config", "/dev/null", "-copy_extensions", "none", "-days", "90",
        "-CA", "work/ca.pem", "-CAkey", "work/ca.key", "-addext", f"subjectAltName=DNS:{identity}",
    ], input=csr, text=True)


def decide(request):
    identity = request["identity"]
    if not identity.endswith(".example.net"):
        return {"defer": True, "msg": f"{identity} has an unknown domain"}
    if identity.startswith("old"):
        return {"shutdown": True, "msg": f"{identity} was decommissioned"}
    facts = json.loads(request["inventory"])["facts"]  # JSON inside JSON
    configuration = {
        "identity": identity,
        "loglevel": "warn",
        "plugin.choria.middleware_hosts": BROKER,
        "plugin.choria.server.provision": "false",
    }
    # settle removes the policies of earlier replies that are not in this map. Without the key, they would stay.
    answer = {"configuration": configuration, "action_policies": {}}
    if facts.get("role") == "web":
        answer["action_policies"] = {"rpcutil.policy": "policy default deny\nallow\t*\tping\t*\t*\n"}
    if request["csr"]:
        ssldir = request["csr"]["ssldir"]
        configuration["plugin.security.provider"] = "file"
        configuration["plugin.security.file.ca"] = f"{ssldir}/ca.pem"
        configuration["plugin.security.file.certificate"] = f"{ssldir}/certificate.pem"
        configuration["plugin.security.file.key"] = f"{ssldir}/private.pem"
        answer["certificate"] = sign(request["csr"]["csr"], identity)
        answer["ca"] = Path("work/ca.pem").read_text()
        answer["ssldir"] = ssldir
    elif request["ed25519_pubkey"]:
        directory = request["ed25519_pubkey"]["directory"]
        configuration["plugin.security.provider"] = "choria"
        configuration["plugin.security.choria.seed_file"] = f"{directory}/server.seed"
        configuration["plugin.security.choria.token_file"] = f"{directory}/server.jwt"
        configuration["plugin.security.issuer.names"] = "choria"
        configuration["plugin.security.issuer.choria.public"] = ISSUER
        answer["server_claims"] = {"permissions": {"submission": True, "streams": True}}
    else:
        return {"defer": True, "msg": "this helper needs the feature pki or ed25519"}
    return answer


try:
    reply = decide(json.load(sys.stdin))
except Exception as e:  # any error: incomplete input must not get a configuration
    print(f"deferred: {e!r}", file=sys.stderr)
    reply = {"defer": True, "msg": f"{type(e).__name__} in the helper"}
json.dump(reply, sys.stdout)
