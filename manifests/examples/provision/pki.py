# Save this file as trusted/pki.py, beside ca.pem and ca.key and outside the project.
# It needs OpenSSL 3. Replace broker.example.net. See "settle help choria".
"""Serves only the feature pki: it signs a server's certificate request."""
import json
import subprocess
import sys
from pathlib import Path

here = Path(__file__).parent
request = json.load(sys.stdin)
identity, ssldir = request["identity"], request["csr"]["ssldir"]
certificate = subprocess.check_output([
    "openssl", "req", "-in", "/dev/stdin", "-days", "90", "-config", "/dev/null",
    "-CA", here / "ca.pem", "-CAkey", here / "ca.key", "-copy_extensions", "none",
    "-addext", "basicConstraints=critical,CA:FALSE",
    "-addext", "extendedKeyUsage=serverAuth,clientAuth",
    "-addext", f"subjectAltName=DNS:{identity}",
], input=request["csr"]["csr"], text=True)
with open(here / "signed.log", "a") as log:
    print(identity, file=log)
json.dump({
    "certificate": certificate,
    "ca": (here / "ca.pem").read_text(),
    "ssldir": ssldir,
    "configuration": {
        "identity": identity,
        "plugin.choria.middleware_hosts": "nats://broker.example.net:4222",
        "plugin.choria.server.provision": "false",
        "plugin.security.provider": "file",
        "plugin.security.file.ca": f"{ssldir}/ca.pem",
        "plugin.security.file.certificate": f"{ssldir}/certificate.pem",
        "plugin.security.file.key": f"{ssldir}/private.pem",
    },
    "action_policies": {"rpcutil.policy": "policy default deny\nallow\t*\tping\t*\t*\n"},
}, sys.stdout)
